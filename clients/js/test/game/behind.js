// Loaded into the game's server. The node is behind at the first look at a cup in an auction: it names the earlier owner.
import { readFileSync } from 'node:fs';

const { fetch } = globalThis;

let hasLagged = false;

globalThis.fetch = async (url, init) => {
  const response = await fetch(url, init);
  if (hasLagged || !/\/api\/items\/.*cup-1\?limit=1$/.test(url) || !response.ok) return response;
  if (JSON.parse(readFileSync('game.json', 'utf8')).auctions.length === 0) return response;

  hasLagged = true;
  console.error('behind: the cup has its earlier owner');
  const { history, ...item } = await response.json();
  const owner = history[0].from;
  return Response.json({ ...item, owner, history: [{ owner, time: history[0].time - 60 }] });
};
