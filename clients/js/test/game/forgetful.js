// Loaded into the game's server. While the file `pruned` exists, the node cannot tell whether an expired intent has
// settled (the code `pruned` and the field `first` in docs/api.md).
import { existsSync } from 'node:fs';

const { fetch } = globalThis;

async function withoutHeights(response) {
  const answer = await response.json();
  if (answer.code === 'not_found') Object.assign(answer, { first: 2, missing: [{ first: 1, last: 1 }] });
  return new Response(JSON.stringify(answer, (key, value) => (key === 'code' && value === 'expired' ? 'pruned' : value)), { status: response.status });
}

globalThis.fetch = async (url, init) => {
  const response = await fetch(url, init);
  if (!response.ok && `${url}`.includes('/api/intents') && existsSync('pruned')) return withoutHeights(response);
  return response;
};
