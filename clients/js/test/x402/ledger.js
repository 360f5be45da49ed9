// Compares what both sides have recorded with what the network has taken.
import assert from 'node:assert/strict';

/** Returns the proven payments of the stage's wallet, the oldest first. `id` and `amount` are texts, also in `shares`. */
export async function ledgerOf ({ net, wallet }) {
  const [rows, shares] = [new Map(), new Map()];
  const note = (row) => (row.leg === 'share' ? shares.set(`${row.id} ${row.counterparty}`, row) : rows.set(row.id, row));
  for (let after = ''; after !== undefined;) {
    const response = await fetch(`${net.nodes[0]}/api/wallets/${wallet.signer.address}/history?kind=pay&limit=100${after && `&after=${encodeURIComponent(after)}`}`);
    assert.equal(response.status, 200, 'want a page of the history');
    const page = await response.json();
    [...page.unsettled ?? [], ...page.history].filter((row) => row.confirmed || row.state === 'accepted' || row.state === 'settled').forEach(note);
    after = page.next || undefined;
  }

  const sharesOf = ({ id }) => [...shares.values()].filter((row) => row.id === id).map(({ counterparty: to, amount }) => ({ to, amount }));
  return [...rows.values()].sort((a, b) => a.nonce - b.nonce).map((row) => ({ ...row, shares: sharesOf(row) }));
}

/** Returns what each payee has received of a payment, the seller first. */
export const partsOf = ({ amount, shares }) => [amount, ...shares.map((share) => share.amount)].map(Number);

/** Asserts that the seller's hook has heard of each payment, with its terms. */
export function assertBooked ({ books, wallet }, payments) {
  const sales = new Map(books.map((sale) => [sale.id, sale]));
  const payer = wallet.signer.address;
  for (const { id, amount, shares, mint, signer = payer } of payments) {
    const { method, url, ...got } = sales.get(id) ?? {};
    assert.deepEqual({ shares: [], ...got }, { id, payer, signer, mint, amount, shares }, "want the payment in the seller's books");
    // Next calls the loopback address localhost.
    assert.match(`${method} ${url}`, /^(GET http:\/\/(127\.0\.0\.1|localhost):\d+\/(json|upto|split)\?|tools\/call mcp:\/\/tool\/(exact|upto|split)$)/);
  }
}
