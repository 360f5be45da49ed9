// Finds the records of a directory by tags, without listing it. docs/spec/outbox-index.md has the design, which Go's outbox shares.
import { mkdirSync, readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

import { unlessMissing } from '../files.js';
import { Lock } from '../lock.js';
import { activeTag, tagsOf } from '../lookup.js';
import { parseRecord } from '../outbox.js';
import { Recent } from '../recent.js';
import { Buckets, DamagedIndex, bucketCount } from './buckets.js';
import { inodeOf, readSeal, readStamp, showsChanges, writeSeal, writeStamp } from './seal.js';
import type { Seal } from './seal.js';
import { Watch, isLocal, nextTurn } from './watch.js';

// So many removed files are never a reason to build the index again.
const minWaste = 1024;
// So many files are read before other tasks get a turn.
const maxReads = 256;

/** Reports whether a file's name is that of a record, or of a copy that a user has made. */
export const isRecordName = (name: string): boolean => /^[0-9a-f]{64}[^/\\]*\.json$/.test(name);

// A damaged record can have any value for an id.
const plain = (tag: string): string => String(tag).replace(/\s/g, '_');

/** What a process knows of a directory. */
interface View {
  readonly seal: Seal;
  readonly buckets: Buckets;
  readonly watch: Watch;
  /** The latest lines of the buckets. A payment writes its record several times. */
  readonly lines: Recent<string, true>;
  /** The seal's stamp is one that no change can leave as it is. */
  isExact: boolean;
  /** A change that has replaced the seal's stamp is known. */
  isExplained: boolean;
}

/** A DirectoryIndex is the index of one directory. It is a cache, which is built again whenever it may lack a change. */
export class DirectoryIndex {
  private readonly folder: string;
  private readonly lock = new Lock();
  // It is missing while the index is outdated.
  private view: View | undefined;
  // The names that this process is writing, and those that it has written since the last update.
  private readonly writing: string[] = [];
  private readonly written = new Set<string>();
  // Set by the first lookup. Until then, a write keeps a stored index current, but builds none.
  private isWanted = false;
  // Set for good once a watch has missed a change, as in some sandboxes.
  private hasDeafWatch = false;
  // The update that has not begun yet. Concurrent calls share it.
  private nextUpdate: Promise<View | undefined> | undefined;

  /** `isClaimed` reports whether this process is the directory's writer, which matters where there is no watch. */
  constructor(private readonly directory: string, private readonly isClaimed = (): boolean => true) {
    this.folder = join(directory, 'index');
  }

  /** Returns the names of the files that have, or have had, any of some tags. */
  async find(tags: readonly string[]): Promise<string[]> {
    const lookUp = (view: View | undefined): string[] => view === undefined ? [] : [...new Set([
      ...(tags.includes(activeTag) ? view.seal.active : []),
      ...view.buckets.find(tags.filter((tag) => tag !== activeTag).map(plain)).filter(isRecordName),
    ])];

    this.isWanted = true;
    try {
      return lookUp(await this.update());
    } catch (error) {
      if (!(error instanceof DamagedIndex)) {
        throw error;
      }
      return lookUp(await this.lock.run('', () => this.build()));
    }
  }

  /** Notes the tags of a file that was read. One that was damaged or restored in place has changed no stamp. */
  confirm(name: string, tags: readonly string[]): void {
    if (this.view?.seal.active.has(name) === !tags.includes(activeTag) && !/\s/.test(name)) {
      this.written.add(name);
    }
  }

  /** Runs a task that writes or deletes a file. Even one that fails may have done so. */
  async change(name: string, task: () => Promise<void>): Promise<void> {
    // The next lookup reports what keeps the index from being updated.
    await (this.writing.length === 0 && this.update().catch(() => undefined));
    this.writing.push(name);
    try {
      await task();
    } finally {
      this.writing.splice(this.writing.indexOf(name), 1);
      this.written.add(name);
      await this.update().catch(() => undefined);
    }
  }

  /** Forgets what this process has seen of the directory, since a watch may have missed the writer before it. */
  reset(): Promise<void> {
    return this.lock.run('', async () => this.discard());
  }

  /** Returns a view that has all earlier changes, or nothing if there is no directory or nobody wants one. */
  private update(): Promise<View | undefined> {
    return this.nextUpdate ??= this.lock.run('', async () => {
      this.nextUpdate = undefined;
      try {
        return await this.catchUp();
      } catch (error) {
        this.discard();
        throw error;
      }
    });
  }

  private async catchUp(): Promise<View | undefined> {
    const { view } = this;
    const stamp = readStamp(this.directory);
    if (view === undefined || inodeOf(stamp) !== inodeOf(view.seal.stamp)) {
      return this.open();
    }

    const hasNews = (): boolean => view.watch.hasNews || view.isExplained || this.written.size > 0;
    if (stamp === view.seal.stamp && !hasNews() && (view.isExact || !view.watch.isWorking)) {
      return view;
    }

    await (hasNews() || view.watch.drain());
    const isKnown = stamp === view.seal.stamp || hasNews() || this.writing.length > 0;
    if (!isKnown || !(await this.refresh(view))) {
      return this.open();
    }
    return view.seal.removed > minWaste + view.seal.added / 4 ? this.build() : view;
  }

  /** Takes over the stored index, or else builds it. */
  private async open(): Promise<View | undefined> {
    const watch = this.beginWatch();
    const stamp = readStamp(this.directory);
    const seal = this.maySeal(watch) ? readSeal(this.folder, stamp) : undefined;
    if (seal === undefined) {
      watch.close();
      return stamp !== '' && this.isWanted ? this.build() : undefined;
    }
    return this.view = { seal, buckets: new Buckets(seal.sums, this.folder), watch, lines: new Recent(), isExact: true, isExplained: false };
  }

  /** Reads all files. The changes during that are taken in like later ones. */
  private async build(): Promise<View> {
    const watch = this.beginWatch();
    const seal: Seal = { stamp: '', sums: new Array<number>(2 * bucketCount).fill(0), active: new Set(), added: 0, removed: 0 };
    const view: View = { seal, buckets: new Buckets(seal.sums), watch, lines: new Recent(), isExact: false, isExplained: false };

    try {
      const isStorable = this.maySeal(watch) && this.prepareFolder();
      this.stamp(view);
      await this.readInto(view, await readdir(this.directory));
      if (isStorable) {
        attempt(() => view.buckets.store(this.folder));
      }

      // Without a watch, a change during the listing must leave the stamp outdated.
      if (!watch.isWorking) {
        this.storeSeal(view);
      } else if (!(await this.refresh(view))) {
        seal.stamp = ''; // This lookup has the listing, and the next one begins again.
      }
    } catch (error) {
      watch.close();
      throw error;
    }
    return this.view = view;
  }

  /** Stamps the directory, takes in all changes before that, and stores the seal. It reports false if some may be lost. */
  private async refresh(view: View): Promise<boolean> {
    const { seal, watch } = view;
    await watch.drain();
    const earlierEvents = watch.total;
    if (!watch.hasOverflowed) { // Otherwise the seal of another process may still serve.
      this.stamp(view);
      await watch.drain();
    }
    if (watch.hasOverflowed) {
      return false;
    }
    if (watch.isWorking && view.isExact && watch.total === earlierEvents) { // It has not even reported the stamp.
      this.hasDeafWatch = earlierEvents === 0; // Otherwise its directory was deleted, and a new one has the inode.
      return false;
    }

    const names = new Set([...watch.take(), ...this.written, ...this.writing]);
    this.written.clear();
    view.isExplained = watch.isWorking && readStamp(this.directory) !== seal.stamp;
    await this.readInto(view, [...names]);

    // Another writer takes the claim before its first record, so the stamp has hidden none if the claim is still ours.
    if (watch.isWorking || attempt(this.isClaimed)) {
      this.storeSeal(view);
    }
    return true;
  }

  private stamp(view: View): void {
    const exact = writeStamp(this.directory);
    view.seal.stamp = exact ?? readStamp(this.directory);
    view.isExact = exact !== undefined;
  }

  private storeSeal({ seal, buckets, isExact }: View): void {
    if (isExact && buckets.isStored) {
      attempt(() => writeSeal(this.folder, seal));
    }
  }

  private async readInto({ seal, buckets, lines }: View, files: readonly string[]): Promise<void> {
    for (const [k, name] of files.filter(isRecordName).entries()) {
      await (k % maxReads === maxReads - 1 && nextTurn());
      const tags = this.readTags(name);
      seal.removed += Number(tags.length === 0);
      seal.active[tags.includes(activeTag) ? 'add' : 'delete'](name);

      for (const tag of tags.filter((t) => t !== activeTag && !lines.has(`${t} ${name}`))) {
        buckets.add(tag, name);
        seal.added++;
        if (files.length < maxReads) {
          lines.set(`${tag} ${name}`, true);
        }
      }
    }
  }

  /** Returns the tags of a file, and none if it is gone. A name that would not fit into a line is active. */
  private readTags(name: string): string[] {
    const path = join(this.directory, name);
    try {
      const tags = tagsOf(parseRecord(readFileSync(path, 'utf8'), path)).map(plain);
      return /\s/.test(name) ? [activeTag] : tags;
    } catch (error) {
      return unlessMissing(error as NodeJS.ErrnoException) ?? [];
    }
  }

  /** Makes the index's folder, and reports whether a seal can be trusted in this directory. */
  private prepareFolder(): boolean {
    return attempt(() => {
      mkdirSync(this.folder, { recursive: true, mode: 0o700 });
      return showsChanges(this.directory);
    }) ?? false;
  }

  /** Reports whether this process would know of another one's write during its own. Only Linux allows a second writer. */
  private maySeal(watch: Watch): boolean {
    return process.platform !== 'linux' || (watch.isWorking && attempt(() => isLocal(this.directory)) === true);
  }

  /** Discards the view, and returns the watch of the next one. */
  private beginWatch(): Watch {
    this.discard();
    const watch = new Watch(this.directory, (name) => name === 'writer');
    if (this.hasDeafWatch) {
      watch.close();
    }
    return watch;
  }

  private discard(): void {
    this.view?.watch.close();
    this.view = undefined;
    this.written.clear(); // The next view reads them, or has a seal that was made afterwards.
  }
}

/** Runs a task that writes the index. If it fails, the next process only takes longer. */
function attempt<T>(task: () => T): T | undefined {
  try {
    return task();
  } catch {
    return undefined;
  }
}
