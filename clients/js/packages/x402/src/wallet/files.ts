// Keeps the contents of results that a model cannot take as files. They are copies of what the database has.
import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';

import { unlessMissing, writeDurably } from '@phantom-paradox/client/internal';

// The tools that open a file go by its extension. None of these is one that a system runs.
const extensions = new Map(Object.entries({
  'image/png': 'png', 'image/jpeg': 'jpg', 'image/gif': 'gif', 'image/webp': 'webp', 'image/tiff': 'tiff',
  'audio/mpeg': 'mp3', 'audio/wav': 'wav', 'video/mp4': 'mp4',
  'application/pdf': 'pdf', 'application/zip': 'zip', 'application/json': 'json',
  'text/plain': 'txt', 'text/csv': 'csv',
}));

/** Files has one directory for each ticket. Only the user who runs the wallet can read them. */
export class Files {
  constructor(private readonly directory: string) {}

  /** Saves a block of a result under its number, unless it is there already, and returns the file's path. */
  async save(ticket: string, number: number, type: string, bytes: Uint8Array): Promise<string> {
    const directory = join(this.directory, ticket);
    const path = join(directory, `${number}.${extensions.get(type) ?? 'bin'}`);
    if ((await stat(path).catch(unlessMissing))?.size !== bytes.length) {
      await mkdir(directory, { recursive: true, mode: 0o700 });
      await writeDurably(path, bytes);
    }
    return path;
  }

  /** Deletes the files of each ticket whose result is deleted, whichever copy has done that. */
  async sweep(isKept: (ticket: string) => boolean): Promise<void> {
    for (const ticket of (await readdir(this.directory).catch(unlessMissing)) ?? []) {
      if (!isKept(ticket)) {
        await rm(join(this.directory, ticket), { recursive: true, force: true });
      }
    }
  }
}
