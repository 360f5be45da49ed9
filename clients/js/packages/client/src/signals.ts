// Abort signals on every supported runtime. Safari has `AbortSignal.any` only from 17.4, and the signals of React Native
// have nothing but `aborted` and its event.

const namedError = (name: string, message: string): Error => Object.assign(new Error(message), { name });

/** Returns why a signal was aborted. */
export const reasonOf = ({ reason = namedError('AbortError', 'the call was aborted') }: AbortSignal): Error => reason as Error;

/** Throws the reason of a signal that is aborted. */
export function throwIfAborted(signal: AbortSignal | undefined): undefined {
  if (signal?.aborted) {
    throw reasonOf(signal);
  }
}

/** Returns a signal that is aborted after so many milliseconds. */
export function timeoutSignal(milliseconds: number): AbortSignal {
  if (typeof AbortSignal.timeout === 'function') {
    return AbortSignal.timeout(milliseconds);
  }

  const late = new AbortController();
  setTimeout(() => late.abort(namedError('TimeoutError', `no answer within ${milliseconds} ms`)), milliseconds);
  return late.signal;
}

/** Returns a signal that is aborted with the first of some others, as `AbortSignal.any` does on newer runtimes. */
export function anySignal(...signals: readonly (AbortSignal | undefined)[]): AbortSignal {
  const sources = signals.filter((signal) => !!signal);
  if (sources.length < 2) {
    return sources[0] ?? new AbortController().signal;
  }
  if (typeof AbortSignal.any === 'function') {
    return AbortSignal.any(sources);
  }

  const joined = new AbortController();
  const follow = (): void => {
    const first = sources.find(({ aborted }) => aborted);
    if (first !== undefined) {
      sources.forEach((source) => source.removeEventListener('abort', follow));
      joined.abort(reasonOf(first));
    }
  };
  sources.forEach((source) => source.addEventListener('abort', follow));
  follow();
  return joined.signal;
}

// A signal compares each new listener with all others, so the waits that share a signal share one listener too.
const listening = /* @__PURE__ */ new WeakMap<AbortSignal, { readonly stops: Set<() => void>; readonly onAbort: () => void }>();

/** Waits for a promise that others share, and gives up alone. */
export function abortable<T>(promise: Promise<T>, signal?: AbortSignal): Promise<T> {
  if (signal === undefined) {
    return promise;
  }
  throwIfAborted(signal);

  const { stops, onAbort } = listening.get(signal) ?? { stops: new Set<() => void>(), onAbort: (): void => stops.forEach((stop) => stop()) };
  listening.set(signal, { stops, onAbort });
  return new Promise((resolve, reject) => {
    const stop = (): void => reject(reasonOf(signal));
    if (stops.add(stop).size === 1) {
      signal.addEventListener('abort', onAbort, { once: true });
    }
    promise.then(resolve, reject).finally(() => stops.delete(stop) && stops.size === 0 && signal.removeEventListener('abort', onAbort));
  });
}
