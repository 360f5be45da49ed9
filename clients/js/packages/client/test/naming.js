// A node that tells wishes apart by their names, as node/api/wishes.go does.
import { json } from './fake.js';

/** Returns a fetch that reaches a ledger, and the names that it has got. */
export function namingNode (ledger) {
  const names = [];
  const firstNames = new Map();
  const fetch = async (input, init = {}) => {
    const { pathname, search } = new URL(input);
    const answer = await ledger.handle(pathname + search, init);
    const [, name] = /wishes=(\w+)/.exec(init.headers?.['content-type']) ?? [];
    if (name === undefined || !answer.ok) return answer;

    const { results: [result] } = await answer.json();
    names.push(name);
    if (!firstNames.has(result.id)) firstNames.set(result.id, name);
    return json({ results: [{ ...result, foreign: firstNames.get(result.id) !== name }] });
  };
  return { fetch, names };
}
