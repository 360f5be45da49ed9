// Keeps a process off the directory of a file store while another one uses it that does not share its locks. The file
// `claim` names the process that uses the directory, and that process touches the file each second.
import { readFileSync } from 'node:fs';
import { stat, utimes } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { threadId } from 'node:worker_threads';

import { systemClock } from './clock.js';
import { wrong } from './config.js';
import { unlessMissing, writeDurably } from './files.js';
import { readLockScope } from './guard.js';

// How often a writer touches the file, how long its claim lasts without that, and how often a newcomer looks at it, in
// milliseconds.
const heartbeat = 1_000;
const lease = 5_000;
const pollInterval = 100;

/** The process that a claim names. */
export interface Writer {
  /** The process and its host, in words. */
  readonly title: string;
  readonly pid: number;
  readonly host: string | undefined;
  /** It is the same for processes that share locks. A process without locks has none. */
  readonly scope: string | undefined;
}

function parseWriter(text: string): Writer {
  const [title = '', scope] = text.split('\n');
  const [, pid, host] = /^process ([1-9]\d*)\.\d+ on (.*)$/.exec(title) ?? [];
  return { title, pid: Number(pid), host, scope };
}

/** Reports whether a process of this host has ended. The ids of another container say nothing here. */
function hasEnded({ pid, host, scope }: Writer): boolean {
  try {
    return scope === undefined && host === hostname() && !process.kill(pid, 0); // Signal 0 only tests for the process.
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH';
  }
}

/** Returns the process that a claim's file names. Each write reads it, and the thread pool would cost ten times as much. */
export function readWriter(path: string): Writer | undefined {
  try {
    const text = readFileSync(path, 'utf8');
    return text ? parseWriter(text) : undefined;
  } catch (error) {
    return unlessMissing(error as NodeJS.ErrnoException);
  }
}

/** Reports whether the process of a claim still runs. It watches the file until that changes, or until its lease is over. */
export async function isAlive(path: string, writer: Writer): Promise<boolean> {
  const touchedAt = async (): Promise<number | undefined> => {
    const stats = await stat(path).catch(unlessMissing);
    return stats?.isFile() ? stats.mtimeMs : undefined;
  };
  const first = await touchedAt() ?? 0;

  // The clock of another host can differ, so only the age of a file that is far older counts.
  const wait = hasEnded(writer) || Date.now() - first > 12 * lease ? 0 : lease;
  for (let waited = 0; waited < wait; waited += pollInterval) {
    await systemClock.sleep(pollInterval);
    if ((await touchedAt() ?? first) !== first) {
      return true;
    }
  }
  return false;
}

/** A WriterClaim is the claim of this process on one directory. */
export class WriterClaim {
  private readonly path: string;
  private readonly title = `process ${process.pid}.${threadId} on ${hostname()}`;
  private readonly scope = readLockScope();
  private timer: NodeJS.Timeout | undefined;
  private checking: Promise<void> | undefined;
  /** Set for good once another process has taken over, because running calls have not seen its records. */
  private loss: Error | undefined;

  constructor(private readonly directory: string) {
    this.path = join(directory, 'claim');
  }

  /** Claims the directory, or confirms the claim. It throws if a process with other locks uses the directory. */
  check(): Promise<void> {
    this.checking ??= this.claim().finally(() => {
      this.checking = undefined;
    });
    return this.checking;
  }

  private async claim(): Promise<void> {
    if (this.loss !== undefined) {
      throw this.loss;
    }

    const renew = (): Promise<void> => this.touch().catch(() => undefined);
    const last = readWriter(this.path);
    if (last !== undefined && !this.isOwn(last)) {
      this.loss = this.timer && this.busyError(last);
      if (this.loss !== undefined || (await isAlive(this.path, last))) {
        throw this.busyError(last);
      }
    }

    if (last === undefined || !this.isOwn(last)) {
      await writeDurably(this.path, this.scope === undefined ? this.title : `${this.title}\n${this.scope}`);
    } else if (this.timer === undefined) {
      await renew();
    }
    this.timer ??= setInterval(() => void renew(), heartbeat).unref();
  }

  /** Reports whether the file stands for this process, or for one with the same locks. */
  private isOwn({ title, scope }: Writer): boolean {
    return scope === this.scope && (scope !== undefined || title === this.title);
  }

  /** Renews the lease. After a failure it runs out, and `check` finds the process that has taken over. */
  private async touch(): Promise<void> {
    const last = readWriter(this.path);
    if (last !== undefined && this.isOwn(last)) {
      await utimes(this.path, new Date(), new Date());
    }
  }

  private busyError({ title }: Writer): Error {
    const problem = `${title} uses the directory ${this.directory}, and no lock keeps it from paying the same reference`;
    return wrong('store', `${problem}; stop it before you start this one, or let both share createPostgresStore`);
  }
}
