// Files that are whole or absent after a crash.
import { randomUUID } from 'node:crypto';
import { closeSync, fsync, openSync, writeFile } from 'node:fs';
import { link, rename, unlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';

/** Writes and syncs a draft, gives it its name, and syncs the directory. With `exclusive`, it fails with EEXIST if the name is taken. */
export async function writeDurably(path: string, data: string | Uint8Array, { exclusive = false } = {}): Promise<void> {
  const draft = `${path}.${randomUUID()}.tmp`;
  const discard = (): Promise<void> => unlink(draft).catch(() => undefined);
  try {
    await promisify(writeFile)(draft, data, { flag: 'wx', mode: 0o600, flush: true });
    await (exclusive ? link(draft, path).then(discard) : rename(draft, path));
  } catch (error) {
    await discard();
    throw error;
  }

  const folder = openSync(dirname(path), 'r');
  await promisify(fsync)(folder).finally(() => closeSync(folder));
}
