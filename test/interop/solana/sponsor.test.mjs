// The example sponsor and the JavaScript client on the Solana VM, with transactions as Solana's own libraries encode them.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import * as kit from '@solana/kit';
import * as token from '@solana/spl-token';
import * as web3 from '@solana/web3.js';

import { createMemoryStore, createParadoxClient, createWalletSigner, systemClock } from '../../../clients/js/packages/client/dist/index.js';
import * as core from '../../../clients/js/packages/core/dist/index.js';
import { deadline, launch, startNetwork } from '../../../clients/js/test/network.js';

const bounded = { timeout: 2 * deadline };
const pathOf = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const notSponsored = { code: core.PARADOX_ERROR__SIGNER__NOT_SPONSORED };
const keypairOf = (file) => web3.Keypair.fromSecretKey(Uint8Array.from(JSON.parse(readFileSync(file, 'utf8'))));
const vm = mkdtempSync(join(tmpdir(), 'paradox-vm-'));
let net, connection, client, sponsor, mint;
let late = 0; // how far the client's clock is ahead, in milliseconds

before(async () => {
  // This VM has --control in place of a testnet's journal, so that a test can change the rent.
  symlinkSync(pathOf('program/svm/node_modules'), join(vm, 'node_modules'));
  writeFileSync(join(vm, 'server.cjs'), `
    process.argv.splice(process.argv.indexOf('--journal'), 2, '--control');
    require(${JSON.stringify(pathOf('program/svm/server.cjs'))});`);
  net = await startNetwork(['--chain', 'svm', '--svm-dir', vm, '--members', '1', '--observers', '0']);
  connection = new web3.Connection(net.file.rpc[0], 'confirmed');
  client = createParadoxClient({ nodes: net.nodes, network: net.file, store: createMemoryStore(), clock: { ...systemClock, now: () => Date.now() + late } });
  sponsor = await net.fundedWallet('sponsor');
  ({ mint } = core.mintOf(client.network, 'TUSD'));
}, bounded);
afterEach(() => { late = 0; });
after(() => net?.stop(), bounded);
after(() => rmSync(vm, { recursive: true }));

/** Polls the chain until a condition holds. */
async function until (holds) {
  while (!(await holds())) await systemClock.sleep(50);
}

const lamportsOf = async ({ address }) => BigInt(await connection.getBalance(new web3.PublicKey(address)));
const fundsOf = async ({ address }) => (await client.vaultWallet(address)).mints.find((m) => m.mint === mint);
const blockhashOf = (bytes) => web3.VersionedTransaction.deserialize(bytes).message.recentBlockhash;
const untilExpired = (bytes) => until(async () => !(await connection.isBlockhashValid(blockhashOf(bytes), { commitment: 'processed' })).value);

async function land (bytes) {
  const signature = await connection.sendRawTransaction(bytes, { skipPreflight: true });
  await until(async () => /confirmed|finalized/.test((await connection.getSignatureStatus(signature)).value?.confirmationStatus));
  return (await connection.getSignatureStatus(signature)).value.err;
}

/** Makes a wallet with tokens and an entry that the sponsor has paid for, and without a lamport unless it keeps them. */
async function playerOf (name, { keepsSol = false } = {}) {
  const { file, signer } = await net.fundedWallet(name);
  const keypair = keypairOf(file);
  if (!keepsSol) {
    const all = web3.SystemProgram.transfer({ fromPubkey: keypair.publicKey, toPubkey: keypairOf(sponsor.file).publicKey, lamports: await lamportsOf(signer) - 5000n });
    const transaction = new web3.Transaction({ feePayer: keypair.publicKey, ...(await connection.getLatestBlockhash()) }).add(all);
    transaction.sign(keypair);
    assert.equal(await land(transaction.serialize()), null);
  }
  await client.openEntry({ signer, mint, feePayer: sponsor.signer });
  return { signer, keypair };
}

/** Returns the vault's instructions in a node's draft. */
async function instructionsOf ({ signer }, move, amount) {
  const body = JSON.stringify({ move, wallet: signer.address, mint, amount });
  const url = `${net.nodes[0]}/api/vault/drafts?max_priority_fee=0&fee_payer=${sponsor.signer.address}`;
  const { transaction } = await (await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).json();
  return web3.Transaction.from(Buffer.from(transaction, 'base64')).instructions;
}

// Each encodes instructions with the sponsor as fee payer, and signs them as the wallet.
const libraries = {
  'web3.js, legacy': async (keypair, instructions) => {
    const transaction = new web3.Transaction({ feePayer: new web3.PublicKey(sponsor.signer.address), ...(await connection.getLatestBlockhash()) });
    transaction.add(...instructions).partialSign(keypair);
    return transaction.serialize({ requireAllSignatures: false });
  },
  'web3.js, version 0': async (keypair, instructions, tables) => {
    const { blockhash: recentBlockhash } = await connection.getLatestBlockhash();
    const message = new web3.TransactionMessage({ payerKey: new web3.PublicKey(sponsor.signer.address), recentBlockhash, instructions });
    const transaction = new web3.VersionedTransaction(message.compileToV0Message(tables));
    transaction.sign([keypair]);
    return transaction.serialize();
  },
  'kit, version 0': async (keypair, instructions) => {
    const roleOf = ({ pubkey, isSigner, isWritable }) => ({ address: `${pubkey}`, role: 2 * isSigner + isWritable });
    const lifetime = await connection.getLatestBlockhash();
    const message = kit.pipe(
      kit.createTransactionMessage({ version: 0 }),
      (m) => kit.setTransactionMessageFeePayer(sponsor.signer.address, m),
      (m) => kit.setTransactionMessageLifetimeUsingBlockhash(lifetime, m),
      (m) => kit.appendTransactionMessageInstructions(instructions.map((i) => ({ programAddress: `${i.programId}`, accounts: i.keys.map(roleOf), data: i.data })), m),
    );
    const signed = await kit.partiallySignTransaction([await kit.createKeyPairFromBytes(keypair.secretKey)], kit.compileTransaction(message));
    return Uint8Array.from(kit.getTransactionEncoder().encode(signed));
  },
};

test('the sponsor loses what its check says, however a library encodes the transaction', bounded, async (t) => {
  const player = await playerOf('encoder');
  const budget = [web3.ComputeBudgetProgram.setComputeUnitPrice({ microLamports: 333_333 }), web3.ComputeBudgetProgram.setComputeUnitLimit({ units: 200_000 })];
  const check = (bytes) => core.checkSponsored(net.file, bytes, { sponsor: sponsor.signer.address });
  const deposit = await instructionsOf(player, 'deposit', '5');

  for (const [name, encode] of Object.entries(libraries)) {
    await t.test(name, async () => {
      const failing = web3.ComputeBudgetProgram.setComputeUnitLimit({ units: 600 });
      for (const [head, fails] of [[budget, false], [[budget[0], failing], true]]) {
        const [bytes, had] = [await encode(player.keypair, [...head, ...deposit]), await lamportsOf(sponsor.signer)];
        const { cost } = check(bytes);
        assert.equal(await land(await sponsor.signer.signTransaction(bytes)) !== null, fails);
        assert.equal(had - await lamportsOf(sponsor.signer), cost);
      }

      const payer = new web3.PublicKey(sponsor.signer.address);
      const accountOf = (owner) => token.getAssociatedTokenAddressSync(new web3.PublicKey(mint), owner);
      for (const theft of [
        web3.SystemProgram.transfer({ fromPubkey: payer, toPubkey: player.keypair.publicKey, lamports: 1e6 }),
        token.createTransferInstruction(accountOf(payer), accountOf(player.keypair.publicKey), payer, 1),
        token.createAssociatedTokenAccountInstruction(payer, accountOf(player.keypair.publicKey), player.keypair.publicKey, new web3.PublicKey(mint)),
      ]) {
        const bytes = await encode(player.keypair, [theft, ...deposit]);
        assert.throws(() => check(bytes), notSponsored);
      }
    });
  }

  const table = new web3.AddressLookupTableAccount({ key: web3.PublicKey.unique(), state: { addresses: deposit[0].keys.map((k) => k.pubkey) } });
  const looked = await libraries['web3.js, version 0'](player.keypair, deposit, [table]);
  assert.throws(() => check(looked), notSponsored);
  assert.deepEqual([(await fundsOf(player.signer)).entry.holds, await lamportsOf(player.signer)], [15n, 0n]);
});

test('a wallet may add its own priority fee to a sponsored draft', bounded, async () => {
  const { signer, keypair } = await playerOf('adder');
  const price = web3.ComputeBudgetProgram.setComputeUnitPrice({ microLamports: 1000 });
  const signTransaction = async (bytes) => {
    const transaction = web3.Transaction.from(bytes);
    transaction.instructions.unshift(price);
    transaction.partialSign(keypair);
    return transaction.serialize({ requireAllSignatures: false });
  };
  await client.deposit({ signer: { ...signer, signTransaction }, mint, amount: 7n, feePayer: sponsor.signer, maxPriorityFee: 0n });
  assert.equal((await fundsOf(signer)).entry.holds, 7n);
});

test('a wallet that retries after a refusal deposits once, whether or not the sponsor sends what it refused', bounded, async () => {
  const { signer } = await playerOf('retrier');
  for (const [sends, want] of [[true, 1n], [false, 2n]]) {
    const signTransaction = async (bytes) => {
      if (sends) assert.equal(await land(await sponsor.signer.signTransaction(bytes)), null);
      throw new Error('no budget');
    };
    const deposit = (feePayer) => client.deposit({ signer, mint, amount: 1n, feePayer });
    await deposit({ address: sponsor.signer.address, signTransaction }).catch((error) => {
      assert.equal(error.code, notSponsored.code, error.message);
      return deposit(sponsor.signer);
    });
    assert.equal((await fundsOf(signer)).entry.holds, want);
  }
});

test('a person whose draft expires at the prompt signs a new one, and deposits once', bounded, async () => {
  const { signer } = await playerOf('dawdler', { keepsSol: true });
  for (const [feePayer, want] of [[undefined, 1n], [sponsor.signer, 2n]]) {
    let prompts = 0;
    const signTransaction = async (bytes) => {
      if (++prompts === 1) {
        await untilExpired(bytes);
        late += 40_000;
      }
      return signer.signTransaction(bytes);
    };
    await client.deposit({ signer: { ...signer, signTransaction }, mint, amount: 1n, feePayer });
    assert.deepEqual([prompts, (await fundsOf(signer)).entry.holds], [2, want]);
  }
});

test("a draft leaves 30,000 compute units for a wallet's assertions", bounded, async () => {
  const { signer } = await net.fundedWallet('guarded');
  const spare = [];
  const signTransaction = async (bytes) => {
    const { value } = await connection.simulateTransaction(web3.VersionedTransaction.deserialize(bytes));
    const { units } = web3.ComputeBudgetInstruction.decodeSetComputeUnitLimit(web3.Transaction.from(bytes).instructions[0]);
    spare.push(units - value.unitsConsumed);
    return signer.signTransaction(bytes);
  };
  await client.deposit({ signer: { ...signer, signTransaction }, mint, amount: 1n });
  assert.deepEqual(spare.map((units) => Math.min(units, 30_000)), [30_000, 30_000]);
});

test('a wallet that sends by itself opens its entry and deposits', bounded, async () => {
  const { signer: key } = await net.fundedWallet('sender');
  const signAndSendTransaction = async ({ transaction, options }) =>
    [{ signature: core.signatureBytes(await connection.sendRawTransaction(await key.signTransaction(transaction), options)) }];
  const features = { 'solana:signMessage': {}, 'solana:signAndSendTransaction': { signAndSendTransaction } };
  const signer = createWalletSigner({ name: 'Phone', features }, { address: key.address, features: Object.keys(features) });
  await client.deposit({ signer, mint, amount: 3n });
  assert.equal((await fundsOf(signer)).entry.holds, 3n);
});

let examples = 0;

/** Starts the example sponsor. `ask` returns 'signed' or its refusal. */
async function exampleOf (t, settings) {
  const env = { ...process.env, NETWORK: join(net.home, 'network.json'), KEY: sponsor.file, SPENT: join(net.directory, `spent${++examples}.json`), PORT: '0', ...settings };
  let server;
  const restart = async () => {
    await server?.stop();
    server = await launch(process.execPath, 'port: ', { env }, pathOf('clients/js/examples/sponsor/sponsor.js'));
  };
  const url = () => `http://127.0.0.1:${/port: (\d+)/.exec(server.said)[1]}`;
  const ask = async (body, { headers } = {}) => {
    const response = await fetch(url(), { method: 'POST', body, headers });
    return response.ok ? 'signed' : response.text();
  };
  await restart();
  t.after(() => server.stop());
  return { ask, restart, url, env };
}

let units = 100_000;
const signedBy = ({ keypair }, move) => libraries['web3.js, legacy'](keypair, [web3.ComputeBudgetProgram.setComputeUnitLimit({ units: units++ }), ...move]);

/** Waits until no transaction that exists now can land, by the finalised blocks. */
async function untilAllExpired () {
  const { lastValidBlockHeight } = await connection.getLatestBlockhash('processed');
  await until(async () => await connection.getBlockHeight('finalized') > lastValidBlockHeight);
}

test('the example charges what has landed or still can, also against replays and across a restart', bounded, async (t) => {
  const [ann, ben] = [await playerOf('ann'), await playerOf('ben')];
  const [anns, bens] = [await instructionsOf(ann, 'deposit', '1'), await instructionsOf(ben, 'deposit', '1')];
  const { ask, restart } = await exampleOf(t, { PER_WALLET: '20000', TOTAL: '30000' });

  assert.match(await ask(Buffer.from(await signedBy(ann, anns)).fill(0, 65, 129)), /signature does not hold/);
  assert.match(await ask(new Uint8Array(1233)), /at most 1,232 bytes/);
  const [first, old] = [await signedBy(ann, anns), await signedBy(ann, anns)];
  assert.deepEqual(await Promise.all([first, first, first].map(ask)), ['signed', 'signed', 'signed']);
  assert.equal(await land(await sponsor.signer.signTransaction(first)), null);
  assert.equal(await ask(await signedBy(ann, anns)), 'signed'); // It is never sent.
  assert.match(await ask(await signedBy(ann, anns)), /wallet's budget is used up/);

  await Promise.all([restart(), untilAllExpired()]);
  assert.match(await ask(old), /has expired/);
  assert.equal(await ask(await signedBy(ann, anns)), 'signed');
  assert.match(await ask(await signedBy(ann, anns)), /wallet's budget is used up/);
  assert.equal(await ask(await signedBy(ben, bens)), 'signed');
  assert.match(await ask(await signedBy(ben, bens)), /sponsor's budget is used up/);
});

test('the example grants one token account to a wallet for which its game vouches', bounded, async (t) => {
  const { ask, restart, url, env } = await exampleOf(t, { GRANT_SECRET: 'secret', PER_WALLET: '100000000' });
  const keypair = web3.Keypair.fromSeed(new Uint8Array(32).fill(9));
  const player = { keypair, signer: core.createKeypairSigner(keypair.secretKey) };
  const wallet = player.signer.address;
  await client.openEntry({ signer: player.signer, mint, feePayer: sponsor.signer });

  const account = token.getAssociatedTokenAddressSync(new web3.PublicKey(mint), keypair.publicKey);
  const payer = new web3.PublicKey(sponsor.signer.address);
  await client.ensureCanPay({ signer: sponsor.signer, mint, amount: 5n });
  await client.waitFor(await client.pay({ signer: sponsor.signer, to: wallet, mint, amount: 5n, reference: crypto.randomUUID() }), 'settled');
  async function withdrawal (amount) {
    await client.requestWithdrawal({ signer: player.signer, mint, amount, feePayer: sponsor.signer });
    await until(() => fundsOf(player.signer).then(({ withdrawal: w }) => w?.ready && w.amount === amount));
    return instructionsOf(player, 'withdraw');
  }
  const vouched = { headers: { 'x-grant': `${wallet} secret` } };
  const quote = async (options) => (await fetch(`${url()}?wallet=${wallet}&mint=${mint}`, options)).text();

  const first = await withdrawal(2n);
  for (const grant of ['', `${wallet} guess`, `${payer} secret`]) {
    const options = { headers: { 'x-grant': grant } };
    assert.match(await ask(await signedBy(player, first), options), /at most 0 are allowed|another wallet/, grant);
    assert.match(await quote(options), /only players/, grant);
  }
  assert.equal(await quote(vouched), '');

  // Of two at once, one is signed. It is never sent, so the grant comes back.
  const answers = await Promise.all([1, 2].map(async () => ask(await signedBy(player, first), vouched)));
  assert.match(answers.sort().join(), /^signed,the wallet has had its one token account/);
  await untilAllExpired();
  const granted = await signedBy(player, first);
  assert.equal(await ask(granted, vouched), 'signed');
  assert.equal(await land(await sponsor.signer.signTransaction(granted)), null);

  // The player keeps the rent, and asks again: at once, and when the charge has left the day's budget.
  const closing = await signedBy(player, [
    token.createBurnInstruction(account, new web3.PublicKey(mint), keypair.publicKey, 2),
    token.createCloseAccountInstruction(account, keypair.publicKey, keypair.publicKey),
  ]);
  assert.equal(await land(await sponsor.signer.signTransaction(closing)), null);
  const second = await withdrawal(1n);
  assert.match(await ask(await signedBy(player, second), vouched), /one token account/);

  writeFileSync(env.SPENT, readFileSync(env.SPENT, 'utf8').replace(/"time":\d+/g, '"time":1'));
  await restart();
  assert.equal(await ask(await signedBy(player, await instructionsOf(player, 'cancel'))), 'signed');
  await restart();
  assert.match(await ask(await signedBy(player, second), vouched), /one token account/);
  assert.match(await quote(vouched), /one token account/);
});

test('the example does not pay what a page lacks after rent has fallen and risen', bounded, async (t) => {
  const { ask } = await exampleOf(t, { PER_WALLET: '100000000' });
  const setRent = async (lamportsPerByte) => {
    const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'svmSetRent', params: [lamportsPerByte, `${0x3ff0000000000000n}`] }); // a threshold of 1.0
    assert.equal((await (await fetch(net.file.rpc[0], { method: 'POST', headers: { 'content-type': 'application/json' }, body })).json()).error, undefined);
  };
  const [late, ...early] = [1, 2, 3, 4].map((k) => web3.Keypair.fromSeed(new Uint8Array(32).fill(k)))
    .map((keypair) => ({ keypair, signer: core.createKeypairSigner(keypair.secretKey) }));
  const opening = async () => signedBy(late, await instructionsOf(late, 'open'));

  assert.equal(await ask(await opening()), 'signed');
  await setRent(696);
  await Promise.all(early.map(({ signer }) => client.openEntry({ signer, mint, feePayer: sponsor.signer })));
  await setRent(6960);
  assert.match(await ask(await opening()), /would take \d+ lamports, at most 1986640/);
});
