// Time limits that a loaded machine cannot exceed. Importing this file puts all timers of the process, the client's own
// included, on a stopwatch that runs only while nothing is at work. A call therefore uses up its limit only by waiting
// for a timer, for a frozen node or for a connection that the program holds.

// The stopwatch advances by one tick at a time, however long the process has had to wait for a processor.
const tick = 20;

const timers = new Set();
const workers = [() => process.getActiveResourcesInfo().some((kind) => kind.startsWith('FSReq'))];
let now = 0;

/** Stops the stopwatch whenever a function returns true. */
export const pauseWhile = (isAtWork) => workers.push(isAtWork);

class Timer {
  constructor(fire, delay) {
    this.fire = fire;
    this.delay = delay;
    this.refresh();
  }

  refresh() {
    this.at = now + this.delay;
    timers.add(this);
    return this;
  }

  ref() { return this; }

  unref() { return this; }
}

const { clearTimeout } = globalThis;
globalThis.setTimeout = (fire, delay = 0, ...args) => new Timer(() => fire(...args), delay);
globalThis.clearTimeout = (timer) => timers.delete(timer) || clearTimeout(timer);

AbortSignal.timeout = (milliseconds) => {
  const limit = new AbortController();
  setTimeout(() => limit.abort(new DOMException('the time is over', 'TimeoutError')), milliseconds);
  return limit.signal;
};

setInterval(() => {
  if (workers.some((isAtWork) => isAtWork())) return;

  now += tick;
  for (const timer of [...timers].filter(({ at }) => at <= now).sort((a, b) => a.at - b.at)) {
    if (timers.delete(timer)) timer.fire();
  }
}, tick);

let requests = 0;
pauseWhile(() => requests > 0);

/** Fetches from a healthy node, which takes no time. Only an event stream is returned before its end. */
export async function fetchAtOnce(url, init) {
  requests++;
  try {
    const response = await fetch(url, init);
    if (!response.headers.get('content-type')?.includes('event-stream')) await response.clone().arrayBuffer();
    return response;
  } finally {
    requests--;
  }
}

/** Makes calls in a row, each with a signal for its limit in seconds. It gives up on a call that ignores the signal. */
export async function within(limit, calls) {
  const result = { waits: [] };
  for (const call of calls) {
    const began = now;
    const signal = AbortSignal.timeout(1000 * limit);
    const late = new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));

    await Promise.race([call(signal), late]).catch((error) => {
      result.error = String(error);
      result.isLate ||= signal.aborted;
    });
    result.waits.push((now - began) / 1000);
  }
  return result;
}
