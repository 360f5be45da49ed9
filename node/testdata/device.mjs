// A device of sequence_devices_test.go. It reads its configuration and then orders, and writes a reply to each, all as lines of JSON.
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

const bundle = readFileSync(new URL('../api/web/paradox.js', import.meta.url), 'base64');
const { createKeypairSigner, createParadoxClient } = await import(`data:text/javascript;base64,${bundle}`);

const orderTimeout = 120_000;
const bidError = 2050;
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const config = JSON.parse((await lines.next()).value);

const signerOf = (secret) => createKeypairSigner(new Uint8Array(Buffer.from(secret, 'base64').subarray(0, 32)));
const signer = signerOf(config.wallet);
const { mint } = config.file.mints[0];

// The store outlasts a restart.
const records = new Map();
const store = {
  get: async (reference) => records.get(reference),
  set: async (record) => records.set(record.reference, record),
  delete: async (reference) => records.delete(reference),
  list: async () => [...records.values()],
};

const reports = [];
const onNotice = ({ displaced }) => displaced && reports.push({ id: displaced.id, successor: displaced.successor });

const trueTime = Date.now;
const start = () => createParadoxClient({ network: JSON.stringify(config.file), nodes: [config.node], store, onNotice, pollInterval: 100 });
let client = start();

function obey (order) {
  const { id, lifetime, reference = crypto.randomUUID(), link, bids = [] } = order;
  Date.now = () => trueTime() - 1000 * order.behind;
  const amount = BigInt(order.amount);
  const key = signerOf(order.key ?? config.key);
  const options = { signal: AbortSignal.timeout(orderTimeout) };
  const bidder = { signer: order.byKey ? key : signer, from: signer.address };
  const goods = order.quantity ? { item: config.file.mints[1].mint, quantity: BigInt(order.quantity) } : { item: config.item };
  const shares = order.share && { [config.file.fee_owner]: BigInt(order.share) };
  const sold = (sale) => ({ id: sale?.id, link: sale?.bid.link });

  return {
    lot: () => client.openLot({ signer, item: config.item, mint, least: amount, duration: lifetime, page: '' }, options),
    bid: () => client.bid({ ...bidder, ...(link ? { lot: link } : { item: config.item, mint }), amount, bids, page: '' }, options),
    withdraw: () => client.withdrawBid({ ...bidder, bid: link }, options).then(sold),
    accept: () => client.acceptBid({ signer, bid: link }, options).then(sold),
    close: () => client.closeLot({ signer, lot: link, bids }, options).then(({ sale }) => sold(sale)),
    'bid status': () => client.bidStatus(link, options).then(({ state }) => ({ link: state })),
    open: () => client.openSession({ signer, key: key.address, mint, maxVolume: amount, actions: ['buy', 'cancel', 'pay'], lifetime }, options),
    revoke: () => client.revokeSession({ signer, key: key.address }, options),
    pay: () => client.pay({ signer: key, from: signer.address, to: config.shop, mint, amount, shares, reference }, options),
    spend: () => client.pay({ signer, to: config.shop, mint, amount, reference }, options),
    standing: () => client.standingPrices({ wallet: signer.address, kind: link, item: config.item, mint, amount }, options)
      .then((prices) => ({ link: prices.map((p) => `${p.kind} ${p.amount};`).join('') })),
    ask: () => client.ask({ signer, ...goods, mint, amount, shares, reference }, options),
    'spend together': () => Promise.all(Array.from({ length: order.amount }, (_, k) => obey({ ...order, do: 'spend', amount: k + 1 }))),
    status: () => client.status(id, options),
    'end offer': () => client.cancel({ signer, intent: id }, options),
    reprice: () => client.changePrice({ signer, ask: id, amount }, options),
    buy: () => client.buy({ signer, ask: id, mint, amount }, options),
    cancel: () => client.cancel({ signer, intent: id }, options),
    usable: () => client.waitForSession(id, options),
    confirmed: () => client.waitFor(id, 'confirmed', options),
    settled: () => client.waitFor(id, 'settled', options),
    restart: () => {
      client = start();
      return client.resume(options);
    },
  }[order.do]();
}

for await (const line of lines) {
  const reply = await obey(JSON.parse(line)).then(
    ({ id, link, state }) => ({ id, link, state }),
    ({ code, context, message }) => {
      const reason = code === bidError ? context.detail : context?.id && context.code;
      return reason ? { code: reason } : { error: message };
    },
  );
  console.log(JSON.stringify({ ...reply, displaced: reports.splice(0) }));
}
