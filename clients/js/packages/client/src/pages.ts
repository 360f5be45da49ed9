import { fresher } from './behind.js';
import type { Answer } from './json.js';
import type { Nodes } from './nodes.js';

// The most pages of a list that are read: a node that leads in circles is not followed for ever.
const mostPages = 50;

/** Yields the pages of a list, at most `most`. `first` and `only` are as in a question. With `fresh`, it passes over a node that is behind. */
export async function* pages(
  nodes: Nodes, path: string, query: URLSearchParams, signal?: AbortSignal, { most = mostPages, first = '', only = '', fresh = false } = {},
): AsyncGenerator<Answer, void, void> {
  query.set('limit', '200');
  for (let k = 0; k < most; k++) {
    const question = { path: `${path}?${query}`, first, only, signal };
    const told = await nodes.ask(question, (a) => a);
    const page = fresh ? await fresher(nodes, told, question) : told;
    yield page;
    const next = page.textOr('next', '');
    if (next === '') {
      return;
    }
    query.set('after', next);
  }
}
