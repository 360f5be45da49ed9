// Polling. The wallet page relies on it and holds no connection open: a browser has only six to a
// host for all of its tabs, and separate requests also survive restarts and proxies.

/** The pause after a task has failed, in milliseconds. */
const retryPause = 3000;

/**
 * Runs a task repeatedly while the tab is visible, never twice at once, and again when the tab comes back.
 * @param {() => Promise<number | undefined>} task returns the pause in milliseconds, or nothing to rest until woken.
 * @param {(error: unknown) => void} [failed]
 * @returns {() => void} a function that runs the task as soon as possible.
 */
export function poll(task, failed) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let running = false;
  let again = false;

  async function run() {
    clearTimeout(timer);
    again = running;
    if (running || document.hidden) return;

    running = true;
    const pause = await task().catch((error) => {
      failed?.(error);
      return retryPause;
    });
    running = false;
    if (again || pause !== undefined) timer = setTimeout(run, again ? 0 : pause);
  }

  document.addEventListener("visibilitychange", run);
  return run;
}
