// Files that are whole or absent after a crash.
import { randomUUID } from 'node:crypto';
import { closeSync, fsync, openSync, renameSync, writeFileSync } from 'node:fs';
import { link, unlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout } from 'node:timers/promises';

// Windows refuses a file that a reader or a virus scanner has open, so a step is repeated for up to five seconds.
const busyTries = 250;
const busyPauseMs = 20;

const onWindows = (): boolean => process.platform === 'win32';

/** Ignores that a file is missing, and throws any other error. */
export function unlessMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') {
    throw error;
  }
}

async function whenFree<T>(step: () => T | Promise<T>): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await step();
    } catch (error) {
      const busy = ['EPERM', 'EACCES', 'EBUSY'].includes((error as NodeJS.ErrnoException).code ?? '');
      if (!onWindows() || !busy || tries === busyTries) {
        throw error;
      }
    }
    await setTimeout(busyPauseMs);
  }
}

/** Writes an open file, syncs it and closes it. Only the wait for the disk is worth a task in the thread pool. */
async function flush(file: number, data?: string | Uint8Array): Promise<void> {
  try {
    if (data !== undefined) {
      writeFileSync(file, data);
    }
    await new Promise<void>((resolve, reject) => fsync(file, (error) => (error ? reject(error) : resolve())));
  } finally {
    closeSync(file);
  }
}

/** Writes and syncs a draft, gives it its name, and syncs that name. With `exclusive`, it fails with EEXIST if the name is taken. */
export async function writeDurably(path: string, data: string | Uint8Array, { exclusive = false } = {}): Promise<void> {
  const draft = `${path}.${randomUUID()}.tmp`;
  const discard = (): Promise<void> => unlink(draft).catch(() => undefined);
  try {
    await flush(openSync(draft, 'wx', 0o600), data);
    await whenFree(() => (exclusive ? link(draft, path).then(discard) : renameSync(draft, path)));
  } catch (error) {
    await discard();
    throw error;
  }

  // Windows flushes only what is open for writing, and the flush of a file includes its metadata.
  await (onWindows() ? flush(await whenFree(() => openSync(path, 'r+'))) : syncDirectory(dirname(path)));
}

/** Makes the changes to a directory's names durable. Windows cannot flush a directory. */
export async function syncDirectory(path: string): Promise<void> {
  if (!onWindows()) {
    await flush(openSync(path, 'r'));
  }
}
