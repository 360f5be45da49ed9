// What a history has is believed even if its node is behind, and what it lacks proves nothing (docs/reference/history.md).
import { problem } from './exchange.js';
import type { Question } from './exchange.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';

/** Returns the error of a search that has found nothing at a node that is behind. It is that of a node which is catching up. */
export function behindError(node: string): Error {
  const detail = 'the node lacks the latest settled heights, so newer payments may be missing.';
  return problem(node, { status: 503, retryAfter: null }, { code: 'not_ready', detail, remedy: 'Wait, or ask another node.' });
}

/**
 * Returns another node's unmarked page in the place of a marked one, or else that one. The marked node then rests, unless the other
 * has deleted heights. `passed` gets the nodes whose marked pages may have rows that the result lacks.
 */
export async function fresher(nodes: Nodes, page: Answer, question: Question, passed: Set<string>): Promise<Answer> {
  const unmarked = (other: Answer): Answer => {
    if (other.isBehind) {
      passed.add(other.node);
      throw behindError(other.node);
    }
    return other;
  };

  const fresh = page.isBehind && !question.only ? await nodes.secondOpinion({ ...question, first: page.node }, unmarked) : undefined;
  if (fresh?.has('first')) {
    passed.add(page.node);
  } else if (fresh !== undefined) {
    nodes.failed(page.node, behindError(page.node));
  }
  return fresh ?? page;
}

/** The question whose answer `lagsAt` reads. */
export const lagQuestion: Question = { path: '/api/status', accept: [403, 404] };

/** Returns a reader of whether a node has yet to follow the chain up to a time, in Unix seconds. */
export const lagsAt = (time: bigint) => (a: Answer): boolean => {
  const reached = a.has('chain') ? a.object('chain').raw('time') : undefined;
  return typeof reached === 'number' && reached > 0 && reached < time;
};

/** Asks each node whether it lags at a time. */
export function askLags(
  nodes: Nodes, time: bigint, signal?: AbortSignal,
): Promise<{ node: string; answer: boolean }[]> {
  return nodes.askAll({ ...lagQuestion, signal }, lagsAt(time));
}
