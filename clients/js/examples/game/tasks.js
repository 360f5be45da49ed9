// Background work. The server asks for a task until that has changed the state, so every task must
// be safe to repeat.
import { setMaxListeners } from 'node:events';
import { setTimeout } from 'node:timers/promises';

const timeoutMs = 300_000;
const defaultPauseMs = 2000;

/** @type {Set<string>} */
const running = new Set();

/**
 * Starts a task, unless one with the same id is running or has just ended.
 * @param {string} id
 * @param {(options: { signal: AbortSignal }) => Promise<void>} task
 */
export async function startTask(id, task, pauseMs = defaultPauseMs) {
  if (running.has(id)) return;
  running.add(id);

  const signal = AbortSignal.timeout(timeoutMs);
  setMaxListeners(Infinity, signal); // A batch of calls shares it.

  try {
    await task({ signal });
  } catch (error) {
    console.error(`${id}: ${error}`);
    pauseMs = defaultPauseMs;
  }

  await setTimeout(pauseMs);
  running.delete(id);
}
