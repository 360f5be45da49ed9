// A history that lacks a payment is one node's word, so a decision to pay reads those of two nodes.
import type { Settings } from './config.js';
import { slowError } from './nodes.js';
import type { Nodes } from './nodes.js';
import { isSilence } from './reports.js';
import { abortable, anySignal, throwIfAborted, timeoutSignal } from './signals.js';

// For how many times `answerTimeout` a call waits for a second history.
const historyWait = 6;

/** A call that reads histories, and the time at which it began. */
export interface HistoryReader {
  readonly settings: Settings;
  readonly nodes: Nodes;
  readonly began: number;
}

/** Reads one node's history. It reports whether it has found what is sought, and throws if the history leaves a doubt. */
type SearchAt = (node: string | undefined, signal: AbortSignal) => Promise<boolean>;

/** Searches until one node shows what is sought, or two histories are complete. Otherwise the first node that answers decides. */
export async function searchHistories(reader: HistoryReader, searchAt: SearchAt, signal?: AbortSignal): Promise<void> {
  const enough = new AbortController();
  const ends = anySignal(enough.signal, signal);
  let complete = 0;
  const search = async (node: string | undefined): Promise<void> => {
    if ((await searchAt(node, ends)) || ++complete === 2) {
      enough.abort();
    }
  };

  const doubt = await searchInTurns(reader, search, ends).catch((error: unknown) => error);
  const suffices = enough.signal.aborted;
  enough.abort();
  throwIfAborted(signal);
  if (doubt !== undefined && !suffices) {
    throw doubt;
  }
}

/** Searches node after node until that is `enough`. It returns the doubt of the first node that answers, or that others are slow. */
async function searchInTurns({ settings, nodes, began }: HistoryReader, search: (node?: string) => Promise<void>, enough: AbortSignal): Promise<unknown> {
  const endsWithin = (turns: number, searching: Promise<unknown>): Promise<boolean> =>
    abortable(searching, timeoutSignal(Math.ceil(turns * settings.answerTimeout))).then(() => true, () => false);
  const since = settings.clock.now();
  const [preferred, ...others] = nodes.alive(began);

  // A history may never end, so the next node does not wait long for its turn.
  const searches = new Map<string | undefined, Promise<unknown>>();
  for (const node of [preferred, ...others]) {
    if (!enough.aborted) {
      searches.set(node, search(node).catch((error: unknown) => error));
      await endsWithin(1, searches.get(node)!);
    }
  }

  let doubt: unknown;
  let witness: string | undefined;
  for (const [node, searching] of searches) {
    witness = node;
    doubt = await searching;
    if (!isSilence(doubt) && nodes.order().includes(node!)) {
      break;
    }
  }
  return doubt ?? ((await endsWithin(historyWait, Promise.all(searches.values()))) ? nodes.slowBeside(witness, since, enough) : slowError(others));
}
