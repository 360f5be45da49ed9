// Keeps the processes of one Linux host apart on the directory of a file store. A lock is an abstract socket, which
// the kernel frees when its process dies. Where there are none, or none to spare, a call runs without one.
import { createHash } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Server } from 'node:net';

import { systemClock } from './clock.js';
import { unavailableError } from './unavailable.js';
import type { Guard } from './turns.js';

// Versions of Node.js pad a shorter name differently, so each has the full length of a socket's address.
const nameLength = 108;
// The shortest and the longest pause between two tries for a lock, and the longest wait for another process, in milliseconds.
const firstPause = 5;
const longestPause = 200;
const maxWait = 120_000;
// How long a call waits for a spare socket while no other call frees one, in milliseconds. It outlasts a frozen node.
const maxStandstill = 30_000;
// How long a claim lasts, in milliseconds. Other processes have learned from the store or the nodes by then.
const claimTime = 10_000;

/** Returns a sixteenth of Linux's limit on open files, and 0 on other systems. */
function readSocketLimit(): number {
  try {
    return process.platform === 'linux' ? Number(/open files +(\d+)/.exec(readFileSync('/proc/self/limits', 'utf8'))![1]) / 16 : 0;
  } catch {
    return 0;
  }
}

/** Returns a text that is the same for the processes that share these locks, and nothing where there are none. */
export function readLockScope(): string | undefined {
  try {
    return readSocketLimit() > 0 ? `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()} ${readlinkSync('/proc/self/ns/net')}` : undefined;
  } catch {
    return undefined;
  }
}

const newServer = (): Server => createServer((socket) => socket.destroy()).unref();

/** Binds the socket of a name. */
function bind(name: string, server: Server = newServer()): Promise<Server | 'taken' | 'failed'> {
  const path = `\0paradox ${createHash('sha256').update(name).digest('hex')}`.padEnd(nameLength, '.');
  return new Promise<Server | 'taken' | 'failed'>((resolve) => {
    server.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'EADDRINUSE' ? 'taken' : 'failed'));
    server.listen({ path, exclusive: true }, () => resolve(server)); // The workers of a cluster would share it otherwise.
  }).catch(() => 'failed');
}

/** Sockets has the locks or the claims of one kind, of which a process holds at most `limit`. */
class Sockets {
  private readonly limit = readSocketLimit();
  private readonly claims = new Map<string, Server>();
  private locks = 0;
  private freedAt = 0;

  async run<T>(name: string, task: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    const lock = this.limit > 0 ? await this.lock(name, signal) : undefined;
    try {
      return await task();
    } finally {
      if (lock !== undefined) {
        lock.close();
        this.locks--;
        this.freedAt = performance.now();
      }
    }
  }

  /** Runs a synchronous task under a lock. No other code runs meanwhile, so none can prolong the lock. */
  async runBriefly<T>(name: string, task: () => T): Promise<T> {
    if (this.limit === 0) {
      return task();
    }

    for (let waited = 0; waited < maxWait; waited += firstPause) {
      const server = newServer();
      const bound = bind(name, server);
      if (server.listening || (await bound) !== 'taken') { // Node.js binds at once, and reports a failure later.
        try {
          return task();
        } finally {
          server.close();
        }
      }
      await systemClock.sleep(firstPause);
    }
    throw unavailableError(`another process has been using the store for more than ${maxWait / 1000} seconds`);
  }

  /** Waits for a lock, and returns nothing if none can be had. It tries once even if the signal is aborted. */
  private async lock(name: string, signal?: AbortSignal): Promise<Server | undefined> {
    const began = performance.now();
    for (let pause = firstPause, waited = 0; waited < maxWait; pause = Math.min(2 * pause, longestPause)) {
      const isAtStandstill = performance.now() > Math.max(began, this.freedAt) + maxStandstill;
      if (this.locks < this.limit || isAtStandstill) {
        this.locks++;
        const bound = await bind(name);
        if (typeof bound === 'object' && this.locks <= Math.ceil(this.limit)) {
          return bound;
        }

        // Beyond the limit, the socket only shows that no other process has the lock.
        this.locks--;
        if (bound !== 'taken') {
          return void (bound === 'failed' || bound.close());
        }
        waited += pause;
      }
      await systemClock.sleep(pause, signal);
    }
    throw unavailableError(`another process has been working on this call for more than ${maxWait / 1000} seconds`);
  }

  async claim(name: string): Promise<boolean> {
    const bound = this.limit === 0 || this.claims.has(name) ? 'failed' : await bind(name);
    if (typeof bound === 'object') {
      this.claims.set(name, bound);
      setTimeout(() => this.release(name), claimTime).unref();
    }
    if (this.claims.size > this.limit) {
      this.release(this.claims.keys().next().value!);
    }
    return bound !== 'taken';
  }

  private release(name: string): void {
    this.claims.get(name)?.close();
    this.claims.delete(name);
  }
}

const kinds = new Map<string, Sockets>();

/** Returns the sockets for a name, whose first word is its kind. A charge holds one lock while it waits for one of another kind. */
function socketsFor(name: string): Sockets {
  const kind = name.split(' ', 1)[0]!;
  return kinds.get(kind) ?? kinds.set(kind, new Sockets()).get(kind)!;
}

/** Runs a synchronous task under the lock that the guard of a directory has for a name. */
export const runBriefly = <T>(directory: string, name: string, task: () => T): Promise<T> =>
  socketsFor(name).runBriefly(`${directory}\0${name}`, task);

/** Returns the guard of a directory, which must be given by its real path. `check` runs before each task. */
export const guardOf = (directory: string, check: () => Promise<void>): Guard => ({
  run: (name, task, signal) => socketsFor(name).run(`${directory}\0${name}`, () => check().then(task), signal),
  claim: (name) => socketsFor(name).claim(`${directory}\0${name}`),
});
