// A node's event stream for the status page. A browser has six connections to a host for all of its tabs,
// so only one visible tab opens the stream. The others poll.

/** The pause before a refused stream is opened again, in milliseconds. */
const reopenPause = 2000;

/**
 * Holds the stream open whenever this tab is visible and no other tab has it. A page that is served by
 * plain HTTP from another machine has no locks, and never opens it.
 * @param {string} url
 * @param {(source: EventSource) => void} listen is called with each new connection.
 * @returns {() => boolean} a function that reports whether the stream is open.
 */
export function shareStream(url, listen) {
  /** @type {EventSource | undefined} */
  let source;
  let visible = new AbortController();

  /** @param {AbortSignal} signal */
  function open(signal) {
    if (signal.aborted) return;
    const opened = (source = new EventSource(url));
    // The browser reconnects after a lost connection, but not after an error such as a proxy's 502.
    opened.addEventListener("error", () => {
      if (opened.readyState === EventSource.CLOSED) setTimeout(open, reopenPause, signal);
    });
    listen(opened);
  }

  function follow() {
    visible.abort();
    source?.close();
    if (document.hidden) return;

    const { signal } = (visible = new AbortController());
    const hold = () =>
      new Promise((release) => {
        if (signal.aborted) release(undefined);
        signal.addEventListener("abort", release);
        open(signal);
      });
    navigator.locks?.request("paradox:events", { signal }, hold).catch(() => {}); // the tab was hidden first
  }

  document.addEventListener("visibilitychange", follow);
  follow();
  return () => source?.readyState === EventSource.OPEN;
}
