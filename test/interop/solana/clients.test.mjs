// What Solana's JavaScript libraries ask of a cluster, asked of the model (`paradox testnet chain` of bin/paradox, or of the binary in PARADOX)
// and of the Solana VM.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import * as kit from '@solana/kit';
import * as token from '@solana/spl-token';
import * as web3 from '@solana/web3.js';

const binary = process.env.PARADOX ?? new URL('../../../bin/paradox', import.meta.url).pathname;
const home = mkdtempSync(join(tmpdir(), 'paradox-clients-'));
const server = new URL('../../../program/svm/server.cjs', import.meta.url).pathname;
const chains = {
  localnet: { command: binary, args: ['testnet', 'chain', '--home', home, '--listen', '127.0.0.1:0'], says: /answers at (http:\/\/[\d.:]+)/ },
  svm: { command: process.execPath, args: [server, '--slot-ms', '50'], says: /"url":"(http:\/\/[\d.:]+)"/ },
};
let url, connection;

// start runs a chain and gives its address.
function start({ command, args, says }) {
  const chain = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] });
  let said = '';
  const address = new Promise((resolve, reject) => {
    const hear = (part) => {
      said += part;
      const at = said.match(says);
      if (at) resolve(at[1]);
    };
    chain.stdout.on('data', hear);
    chain.stderr.on('data', hear);
    chain.on('error', reject);
    chain.on('exit', () => reject(new Error(`${command} ended: ${said}`)));
  });
  return { chain, address };
}

after(() => rmSync(home, { recursive: true, force: true }));

async function funded() {
  const who = web3.Keypair.generate();
  const signature = await connection.requestAirdrop(who.publicKey, 5e9);
  await connection.confirmTransaction({ signature, ...(await connection.getLatestBlockhash()) });
  return who;
}

for (const name of Object.keys(chains)) {
  describe(name, () => {
    let chain;
    before(async () => {
      const started = start(chains[name]);
      chain = started.chain;
      url = await started.address;
      connection = new web3.Connection(url, 'confirmed');
    });

    after(async () => {
      const ended = new Promise((resolve) => chain.once('exit', resolve));
      chain.kill('SIGINT');
      await ended;
    });

    // Confirmation comes over the WebSocket, which web3.js looks for on the port above.
    test('web3.js sends, confirms and reads a transfer', async () => {
      const [from, to] = [await funded(), web3.Keypair.generate().publicKey];
      const pay = web3.SystemProgram.transfer({ fromPubkey: from.publicKey, toPubkey: to, lamports: 1e9 });
      const signature = await web3.sendAndConfirmTransaction(connection, new web3.Transaction().add(pay), [from]);
      assert.equal(await connection.getBalance(to), 1e9);
      const seen = await connection.getTransaction(signature, { maxSupportedTransactionVersion: 0 });
      assert.equal(seen.meta.err, null);
      assert.equal(seen.transaction.message.getAccountKeys().get(0).toBase58(), from.publicKey.toBase58());
    });

    test('web3.js simulates a version-0 transaction, and must ask for that version to read it', async () => {
      const from = await funded();
      const { blockhash } = await connection.getLatestBlockhash();
      const pay = web3.SystemProgram.transfer({ fromPubkey: from.publicKey, toPubkey: web3.Keypair.generate().publicKey, lamports: 1e9 });
      const message = new web3.TransactionMessage({ payerKey: from.publicKey, recentBlockhash: blockhash, instructions: [pay] }).compileToV0Message();
      const tx = new web3.VersionedTransaction(message);
      tx.sign([from]);
      const { value } = await connection.simulateTransaction(tx);
      assert.equal(value.err, null);
      assert.ok(value.unitsConsumed > 0);
      const signature = await connection.sendTransaction(tx);
      await connection.confirmTransaction({ signature, ...(await connection.getLatestBlockhash()) });
      await assert.rejects(connection.getTransaction(signature), /version/);
      assert.equal((await connection.getTransaction(signature, { maxSupportedTransactionVersion: 0 })).version, 0);
    });

    test('spl-token makes a mint, mints and transfers, and jsonParsed shows it', async () => {
      const [owner, other] = [await funded(), web3.Keypair.generate().publicKey];
      const mint = await token.createMint(connection, owner, owner.publicKey, null, 6);
      const from = await token.getOrCreateAssociatedTokenAccount(connection, owner, mint, owner.publicKey);
      const to = await token.getOrCreateAssociatedTokenAccount(connection, owner, mint, other);
      await token.mintTo(connection, owner, mint, from.address, owner, 5_000_000);
      await token.transfer(connection, owner, from.address, to.address, owner, 2_000_000);
      assert.equal((await token.getAccount(connection, to.address)).amount, 2_000_000n);
      assert.equal((await token.getMint(connection, mint)).supply, 5_000_000n);
      const { value } = await connection.getParsedTokenAccountsByOwner(other, { mint });
      assert.equal(value[0].account.data.parsed.info.tokenAmount.uiAmountString, '2');
    });

    test('spl-token approves a delegate, who takes no more than that, and revokes', async () => {
      const [owner, delegate] = [await funded(), await funded()];
      const mint = await token.createMint(connection, owner, owner.publicKey, null, 6);
      const from = await token.getOrCreateAssociatedTokenAccount(connection, owner, mint, owner.publicKey);
      const to = await token.getOrCreateAssociatedTokenAccount(connection, owner, mint, delegate.publicKey);
      await token.mintTo(connection, owner, mint, from.address, owner, 100);
      await token.approve(connection, owner, from.address, delegate.publicKey, owner, 60);
      await token.transfer(connection, delegate, from.address, to.address, delegate, 20);
      const left = await token.getAccount(connection, from.address);
      assert.deepEqual([left.delegate?.toBase58(), left.delegatedAmount], [delegate.publicKey.toBase58(), 40n]);

      const program = token.TOKEN_PROGRAM_ID.toBase58();
      await assert.rejects(token.transfer(connection, delegate, from.address, to.address, delegate, 41), (error) => {
        assert.match(error.message, /Error processing Instruction 0: custom program error: 0x1/);
        assert.ok(error.logs.includes(`Program ${program} failed: custom program error: 0x1`), error.logs.join('\n'));
        return true;
      });
      await token.revoke(connection, owner, from.address, owner);
      await assert.rejects(token.transfer(connection, delegate, from.address, to.address, delegate, 1), /0x4/);
    });

    test('spl-token wraps SOL, counts what comes later, and unwraps it', async () => {
      const owner = await funded();
      const wrapped = await token.createWrappedNativeAccount(connection, owner, owner.publicKey, 1e9);
      assert.equal((await token.getAccount(connection, wrapped)).amount, 1_000_000_000n);
      assert.equal((await token.getMint(connection, token.NATIVE_MINT)).decimals, 9);
      const more = web3.SystemProgram.transfer({ fromPubkey: owner.publicKey, toPubkey: wrapped, lamports: 5e8 });
      await web3.sendAndConfirmTransaction(connection, new web3.Transaction().add(more, token.createSyncNativeInstruction(wrapped)), [owner]);
      const { value } = await connection.getParsedAccountInfo(wrapped);
      assert.deepEqual([value.data.parsed.info.isNative, value.data.parsed.info.tokenAmount.uiAmountString], [true, '1.5']);

      const before = await connection.getBalance(owner.publicKey);
      await token.closeAccount(connection, owner, wrapped, owner.publicKey, owner);
      assert.ok((await connection.getBalance(owner.publicKey)) > before + 1.5e9);
      assert.equal(await connection.getAccountInfo(wrapped), null);
    });

    test('web3.js reads a transaction in words, and a block in each detail', async () => {
      const [from, to] = [await funded(), web3.Keypair.generate().publicKey];
      const pay = web3.SystemProgram.transfer({ fromPubkey: from.publicKey, toPubkey: to, lamports: 1e9 });
      const signature = await web3.sendAndConfirmTransaction(connection, new web3.Transaction().add(pay), [from]);
      const seen = await connection.getParsedTransaction(signature, { maxSupportedTransactionVersion: 0 });
      const [instruction] = seen.transaction.message.instructions;
      assert.deepEqual([instruction.program, instruction.parsed.type, instruction.parsed.info.lamports], ['system', 'transfer', 1e9]);
      assert.equal(seen.transaction.message.accountKeys[0].signer, true);

      const block = (transactionDetails) => connection.getBlock(seen.slot, { transactionDetails, maxSupportedTransactionVersion: 0, commitment: 'confirmed' });
      const accounts = await block('accounts');
      assert.ok(accounts.transactions.some((t) => t.transaction.accountKeys.some((k) => k.pubkey.toString() === to.toBase58())));
      assert.ok((await block('full')).transactions.some((t) => t.transaction.signatures[0] === signature));
      assert.equal((await block('none')).transactions, undefined);
    });

    test('an instruction that the localnet lacks is named', { skip: name !== 'localnet' }, async () => {
      const owner = await funded();
      await assert.rejects(token.createMultisig(connection, owner, [owner.publicKey], 1), (error) => {
        assert.match(error.message, /custom program error: 0xc/);
        assert.match(error.logs.join(' '), /the localnet has no Token instruction 2/);
        return true;
      });
    });

    test('kit reads an account as base64+zstd, and hears of slots', async () => {
      const who = await funded();
      const rpc = kit.createSolanaRpc(url);
      const address = kit.address(who.publicKey.toBase58());
      assert.equal((await rpc.getBalance(address).send()).value, 5_000_000_000n);
      const { value } = await rpc.getAccountInfo(address, { encoding: 'base64+zstd' }).send();
      assert.equal(value.data[1], 'base64+zstd');
      const above = new URL(url);
      above.port = String(Number(above.port) + 1);
      const stop = new AbortController();
      const slots = await kit.createSolanaRpcSubscriptions(`ws://${above.host}`).slotNotifications().subscribe({ abortSignal: stop.signal });
      for await (const { slot } of slots) {
        assert.ok(slot > 0n);
        break;
      }
      stop.abort();
    });
  });
}
