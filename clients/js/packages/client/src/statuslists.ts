// Joins the concurrent requests for statuses at one node into lists (docs/api.md, POST /api/statuses).
import { PARADOX_ERROR__CLIENT__NODE_PROBLEM, isParadoxError } from '@phantom-paradox/core';
import type { IntentId } from '@phantom-paradox/core';

import type { Settings } from './config.js';
import { few } from './crowd.js';
import { problem } from './exchange.js';
import type { Question } from './exchange.js';
import { Answer } from './json.js';
import { abortable } from './signals.js';

// The most ids in a list, and how many of them a node counts as one request.
const maxIds = 500;
const idsPerRequest = 100;

// The pause after each counted request, in milliseconds. It leaves 30 of an address's 50 requests a second to submissions.
const requestPause = 50;

// How long after the last list a short one leaves if all of its callers are patient, in milliseconds.
const patientPause = 250;

// The HTTP statuses of a node without the route. A peer gets 403.
const lackingStatuses = [403, 404, 405];

// After how many milliseconds such a node is asked for a list again, since it may have been upgraded.
const lackingRest = 60_000;

interface Lookup {
  readonly id: IntentId;
  readonly question: Question;
  readonly since: number;
  readonly resolve: (answer: Promise<Answer>) => void;
}

/** Returns what the node would have answered about the id of one entry. The caller verifies it like any other status. */
async function expand(list: Answer, value: unknown, path: string): Promise<Answer> {
  const entry = new Answer(list.node, path, value);
  if (entry.has('problem')) {
    const status = entry.object('problem').number('status');
    if (status !== 404) {
      throw problem(list.node, { status, retryAfter: null }, entry.raw('problem'));
    }
    return new Answer(list.node, path, entry.raw('problem'), list.isBehind);
  }

  const shared = (name: string): Answer => new Answer(list.node, path, list.list(`${name}s`)[entry.number(name)]);
  const own = entry.object('status');
  const status = { ...own.members };
  if (entry.has('height')) {
    const [accepted, height] = [own.object('accepted'), shared('height')];
    status['accepted'] = { ...accepted.members, proof: { ...accepted.object('proof').members, ...height.object('proof').members } };
    status['settled'] = height.raw('settled');
  }
  if (entry.has('slice')) {
    status['confirmed'] = { ...own.object('confirmed').members, ...shared('slice').members };
  }
  return new Answer(list.node, path, status, list.isBehind);
}

/** StatusLists has the lookups that wait for one node. A few at a time go alone, and at once. */
export class StatusLists {
  private queue: Lookup[] = [];
  private singles = 0;
  private callers = 0;
  // It ends the request for a list when the last caller has given up.
  private left: AbortController | undefined;
  private isRunning = false;
  private lackingUntil = 0;

  /** `send` makes one request to the node. */
  constructor(private readonly settings: Settings, private readonly send: (question: Question) => Promise<Answer>) {}

  get lacksRoute(): boolean {
    return this.settings.clock.now() < this.lackingUntil;
  }

  /** Reports whether a question would become part of a list. */
  joins({ statusOf, isPatient = false }: Question): boolean {
    return statusOf !== undefined && (isPatient || this.singles >= few);
  }

  /** Answers a question, alone or from a list. */
  ask(question: Question): Promise<Answer> {
    const { statusOf: id, signal } = question;
    if (id === undefined) {
      return this.send(question);
    }
    if (!this.joins(question)) {
      this.singles++;
      return this.send(question).finally(() => this.singles--);
    }

    const answer = new Promise<Answer>((resolve) => this.queue.push({ id, question, since: this.settings.clock.now(), resolve }));
    answer.catch(() => undefined); // The caller may have given up by then.
    if (!this.isRunning) {
      void this.run();
    }
    const result = abortable(answer, signal);
    this.callers++;
    return result.finally(() => --this.callers === 0 && this.left?.abort());
  }

  private async run(): Promise<void> {
    const { clock } = this.settings;
    this.isRunning = true;
    await clock.sleep(0); // The waits that are woken together have all arrived by then.

    while (this.queue.length > 0) {
      this.queue = this.queue.filter(({ question }) => !question.signal?.aborted);
      const began = clock.now();
      const requests = await (this.lacksRoute ? this.askSingly() : this.askTogether());

      const pause = (milliseconds: number): Promise<void> => clock.sleep(Math.min(milliseconds, Math.max(0, began + milliseconds - clock.now())));
      await pause(requests * requestPause);
      if (this.queue.length < idsPerRequest && this.queue.every(({ question }) => question.isPatient)) {
        await pause(Math.min(patientPause, this.settings.pollInterval));
      }
    }
    this.isRunning = false;
  }

  /** Asks for the oldest lookups one by one, and returns their number. A cancel or a revoke must end at any node. */
  private async askSingly(): Promise<number> {
    const lookups = this.queue.splice(0, few);
    const results = await Promise.allSettled(lookups.map(({ question, resolve }) => {
      const answer = this.send(question);
      resolve(answer);
      return answer;
    }));

    const failure = results.find((result, k) => result.status === 'rejected' && !lookups[k]!.question.signal?.aborted);
    if (failure?.status === 'rejected') {
      this.failAll(failure.reason);
    }
    return lookups.length;
  }

  /** Sends one list, and returns how many requests the node counts for it. */
  private async askTogether(): Promise<number> {
    const { clock, answerTimeout } = this.settings;
    const ids = this.queue.slice(0, maxIds).map(({ id }) => id);
    if (ids.length === 0) {
      return 0;
    }

    const { signal } = this.left = new AbortController();
    try {
      const body = new TextEncoder().encode(JSON.stringify({ ids }));
      const list = await this.send({ path: '/api/statuses', body, contentType: 'application/json', signal });
      const entries = list.list('statuses');
      if (entries.length === 0 || entries.length > ids.length) {
        throw list.wrong(`1 to ${ids.length} statuses are wanted`);
      }
      this.queue.splice(0, entries.length).forEach(({ question, resolve }, k) => resolve(expand(list, entries[k], question.path)));

      // A node may cut a list short, but must not keep the other nodes from being asked in that way.
      if (entries.length < ids.length && clock.now() > this.queue[0]!.since + answerTimeout) {
        throw list.wrong(`it has left a status out for ${answerTimeout} ms`);
      }
    } catch (error) {
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && lackingStatuses.includes(error.context.status)) {
        this.lackingUntil = clock.now() + lackingRest;
      } else if (!signal.aborted) {
        this.failAll(error);
      }
    }
    return Math.ceil(ids.length / idsPerRequest);
  }

  /** Gives the node's failure to all lookups, so that each goes on to the next node without a timeout of its own. */
  private failAll(error: unknown): void {
    this.queue.splice(0).forEach(({ resolve }) => resolve(Promise.reject(error as Error)));
  }
}
