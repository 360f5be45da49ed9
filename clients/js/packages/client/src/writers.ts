// Notices a second process on the directory of a file store. The file `writer` names the last one that has paid from it.
import { readFile, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { threadId } from 'node:worker_threads';

function isRunning(writer: string): boolean {
  const [, pid, host] = /^process ([1-9]\d*)\.\d+ on (.*)$/.exec(writer) ?? [];
  try {
    return host === hostname() && process.kill(Number(pid), 0); // Signal 0 only tests whether it exists.
  } catch {
    return false;
  }
}

/** Returns a function that names this process as a directory's writer, and warns once if it is not the only one. */
export function watchWriters(directory: string): () => Promise<void> {
  const path = join(directory, 'writer');
  const own = `process ${process.pid}.${threadId} on ${hostname()}`;
  let hasClaimed = false;
  let hasWarned = false;

  return async () => {
    const wasOwn = hasClaimed;
    const last = await readFile(path, 'utf8').catch(() => '');
    if (last !== own && last !== '' && !hasWarned && (wasOwn || isRunning(last))) {
      hasWarned = true;
      const remedy = 'stop one of them, or let them share createPostgresStore';
      const harm = 'a reference can be paid twice unless both run in one network namespace of Linux';
      process.emitWarning(`${last} also writes the outbox ${directory}, so ${harm}; ${remedy}`, 'ParadoxWarning');
    }

    // A failure here must not stop a payment.
    hasClaimed = last === own || await writeFile(path, own, { mode: 0o600 }).then(() => true, () => false);
  };
}
