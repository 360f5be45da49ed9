// Loaded into the game's server. The node shows a new player's entry before it counts it: it refuses every second gift
// once with no_entry, and gives that reason at the first look at the others.
const { fetch } = globalThis;

const noEntry = { code: 'no_entry', detail: 'the payee has no entry' };
const giftAmount = Buffer.from('1a00989680', 'hex'); // 10,000,000 in CBOR
const gifts = new Set();
const unlooked = new Set();

globalThis.fetch = async (url, init) => {
  const response = await fetch(url, init);
  const { pathname } = new URL(url);

  if (pathname === '/api/intents' && Buffer.from(init.body).includes(giftAmount)) {
    const [{ id }] = (await response.clone().json()).results;
    if (gifts.has(id)) return response;

    gifts.add(id);
    if (gifts.size % 2 === 0) return Response.json({ results: [{ id, field: 'to', ...noEntry }] }, { status: 422 });
    unlooked.add(id);
  } else if (unlooked.delete(pathname.split('/').at(-1))) {
    const { id, intent, received } = await response.json();
    console.error(`lagging: ${id} waits for an entry`);
    return Response.json({ id, state: 'pending', intent, received, pending: noEntry });
  }
  return response;
};
