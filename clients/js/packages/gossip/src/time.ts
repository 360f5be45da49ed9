/** Resolves after so many milliseconds, or rejects with the signal's reason. */
export function sleep(milliseconds: number, signal: AbortSignal): Promise<void> {
  let timer: ReturnType<typeof setTimeout>;
  const over = new Promise<void>((resolve) => { timer = setTimeout(resolve, milliseconds); });
  return until(over, signal).finally(() => clearTimeout(timer));
}

/** Gives what a promise gives, or rejects with the signal's reason if that comes first. */
export function until<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const stop = (): void => reject(signal.reason as Error);
    if (signal.aborted) {
      stop();
    }
    signal.addEventListener('abort', stop, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', stop));
  });
}

/** A signal that ends with any of the given ones; those that are undefined do not count. */
export function anySignal(...signals: readonly (AbortSignal | undefined)[]): AbortSignal {
  return AbortSignal.any(signals.filter((s) => s !== undefined));
}

/** Runs a task with a signal that ends with the given one, or after so many milliseconds while the task runs. */
export async function within<T>(
  milliseconds: number, signal: AbortSignal, task: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(new Error(`there was no answer within ${milliseconds} ms`)), milliseconds);
  try {
    return await task(anySignal(signal, late.signal));
  } finally {
    clearTimeout(timer);
  }
}
