// Background work. The server asks for a task until that has changed the state, so every task must
// be safe to repeat.
import { setTimeout } from 'node:timers/promises';

const timeoutMs = 300_000;
const pauseMs = 2000;

/** @type {Set<string>} */
const running = new Set();

/**
 * Starts a task, unless one with the same id is running or has just ended.
 * @param {string} id
 * @param {(options: { signal: AbortSignal }) => Promise<void>} task
 */
export async function startTask(id, task) {
  if (running.has(id)) return;
  running.add(id);

  try {
    await task({ signal: AbortSignal.timeout(timeoutMs) });
  } catch (error) {
    console.error(`${id}: ${error}`);
  }

  await setTimeout(pauseMs);
  running.delete(id);
}
