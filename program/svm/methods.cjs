'use strict';
// The JSON-RPC methods that clients of the vault call. Commitments show the
// state after the newest slot that is over, and finalized that of as many slots
// before as the machine's finality takes.

const { zstdCompressSync } = require('zlib');
const base58 = require('./base58.cjs');
const wire = require('./wire.cjs');
const { RpcError, invalid, textOf } = require('./errors.cjs');
const { feeOf, priceOf } = require('./fees.cjs');
const { BLOCKHASH_AGE } = require('./machine.cjs');
const { MINT, TOKENS, TOKEN, accountParsed, amountJSON, isOf } = require('./parsed.cjs');
const { blockJSON, transactionJSON } = require('./transactions.cjs');

const MAX_SIGNATURES = 1000; // of one getSignaturesForAddress
const MAX_STATUSES = 256; // of one getSignatureStatuses
const MAX_ACCOUNTS = 100; // of one getMultipleAccounts
const MAX_PRICED = 128; // accounts of one getRecentPrioritizationFees
const VERSION = '2.3.0';

const PREFLIGHT_FAILED = -32002;
const SIGNATURE_FAILED = -32003;
const MIN_CONTEXT_SLOT = -32016;
const UNKNOWN_BOUND = -32020;

function key(text) {
  const bytes = typeof text === 'string' ? base58.decode(text) : null;
  if (bytes === null || bytes.length !== 32) throw invalid('not a key');
  return bytes;
}

function signatureOf(text) {
  if (typeof text !== 'string' || base58.decode(text)?.length !== 64) throw invalid('not a signature');
  return text;
}

function atLeastConfirmed(config) {
  if (config.commitment === 'processed') throw invalid('Method does not support commitment below `confirmed`');
}

function natural(n) {
  if (!Number.isSafeInteger(n) || n < 0) throw invalid('not a natural number');
  return n;
}

function bytesOf(text, encoding) {
  if (typeof text !== 'string') throw invalid('not a string');
  if (encoding === 'base64') return Buffer.from(text, 'base64');
  const bytes = base58.decode(text);
  if (bytes === null) throw invalid('not base58');
  return bytes;
}

function parse(bytes, read = wire.parse) {
  try {
    return read(bytes);
  } catch (e) {
    if (e instanceof wire.ParseError) throw invalid(e.message);
    throw e;
  }
}

// accountJSON is an account as getAccountInfo shows it.
function accountJSON(machine, a, config = {}) {
  if (a === null) return null;
  const encoding = config.encoding ?? 'base64';
  const slice = config.dataSlice ? a.data.subarray(config.dataSlice.offset, config.dataSlice.offset + config.dataSlice.length) : a.data;
  const encoded = {
    base64: () => [slice.toString('base64'), 'base64'],
    'base64+zstd': () => [zstdCompressSync(slice).toString('base64'), 'base64+zstd'],
    base58: () => [base58.encode(slice), 'base58'],
    jsonParsed: () => accountParsed(a, (mint) => machine.account(mint)?.data[44] ?? 0) ?? [slice.toString('base64'), 'base64'],
  };
  if (!Object.hasOwn(encoded, encoding)) throw invalid(`encoding ${encoding} is not supported`);
  const data = encoded[encoding]();
  return { lamports: Number(a.lamports), owner: base58.encode(a.owner), executable: a.executable, rentEpoch: 0, space: a.data.length, data };
}

function matches(filters, data) {
  return filters.every((f) => {
    if (f.dataSize !== undefined) return data.length === f.dataSize;
    const want = bytesOf(f.memcmp.bytes, f.memcmp.encoding ?? 'base58');
    return data.subarray(f.memcmp.offset, f.memcmp.offset + want.length).equals(want);
  });
}

function methods(machine) {
  const shown = (config) => {
    const contextSlot = machine.shown(config?.commitment);
    if (config?.minContextSlot > contextSlot) {
      throw new RpcError(MIN_CONTEXT_SLOT, 'Minimum context slot has not been reached', { contextSlot });
    }
    return contextSlot;
  };
  const context = (value, config) => ({ context: { apiVersion: VERSION, slot: shown(config) }, value });
  const account = (k, config) => machine.accountAt(key(k), config?.commitment);

  function tokenAccount(k, config) {
    const a = account(k, config);
    if (!isOf(TOKENS, a)) throw invalid('not a token account');
    const mint = machine.account(a.data.subarray(0, 32));
    return amountJSON(a.data.readBigUInt64LE(64), mint === null ? 0 : mint.data[44]);
  }

  function programAccounts(owner, config = {}) {
    return machine
      .programAccountsAt(key(owner), config.commitment)
      .filter((x) => matches(config.filters ?? [], x.account.data))
      .map((x) => ({ pubkey: base58.encode(x.key), account: accountJSON(machine, x.account, config) }));
  }

  function send(text, config = {}) {
    const t = parse(bytesOf(text, config.encoding ?? 'base58'));
    if (machine.isKnown(t.signatures[0])) {
      if (config.skipPreflight) return t.signatures[0];
      throw preflight({ err: 'AlreadyProcessed', logs: [], units: 0 });
    }
    if (!machine.isRecent(t.blockhash)) {
      if (config.skipPreflight) return t.signatures[0];
      throw preflight({ err: 'BlockhashNotFound', logs: [], units: 0 });
    }
    const trial = machine.simulate(t, true);
    if (trial.err === 'SignatureFailure') throw new RpcError(SIGNATURE_FAILED, 'Transaction signature verification failure');
    if (trial.err !== null && !config.skipPreflight) throw preflight(trial);
    machine.waiting.push(t);
    return t.signatures[0];
  }

  function preflight(trial) {
    const data = { err: trial.err, logs: trial.logs, unitsConsumed: trial.units, accounts: null, returnData: null, innerInstructions: null };
    return new RpcError(PREFLIGHT_FAILED, `Transaction simulation failed: ${textOf(trial.err)}`, data);
  }

  function simulate(text, config = {}) {
    const t = parse(bytesOf(text, config.encoding ?? 'base58'));
    if (!config.replaceRecentBlockhash && !machine.isRecent(t.blockhash)) {
      return context({ err: 'BlockhashNotFound', logs: [], unitsConsumed: 0, accounts: null, returnData: null });
    }
    const trial = machine.simulate(t, config.sigVerify === true);
    const wanted = config.accounts?.addresses ?? [];
    if (!Array.isArray(wanted) || wanted.length > MAX_ACCOUNTS) throw invalid(`at most ${MAX_ACCOUNTS} keys`);
    const after = (k) => (trial.accounts.has(k) ? trial.accounts.get(k) : machine.account(key(k)));
    const accounts = config.accounts ? wanted.map((k) => accountJSON(machine, trial.err === null ? after(k) : null, config.accounts)) : null;
    return context({ err: trial.err, logs: trial.logs, unitsConsumed: trial.units, accounts, returnData: null });
  }

  const status = (r) => (machine.shows(r, 'finalized') ? 'finalized' : 'confirmed');

  function statusOf(signature) {
    const r = machine.records.get(signatureOf(signature));
    if (r === undefined) return null;
    const confirmations = machine.shows(r, 'finalized') ? null : machine.shown('confirmed') - r.slot;
    return { slot: r.slot, confirmations, err: r.err, status: r.err === null ? { Ok: null } : { Err: r.err }, confirmationStatus: status(r) };
  }

  // bound returns the position of the transaction that `before` or `until` names. It need not name the
  // address, but must be known (Agave 4.2, rpc.rs, get_signatures_for_address).
  function bound(signature, config) {
    if (signature === undefined || signature === null) return undefined;
    const r = machine.records.get(signatureOf(signature));
    if (r !== undefined && machine.shows(r, config.commitment)) return r.order;
    throw new RpcError(UNKNOWN_BOUND, `Transaction ${signature} not found`);
  }

  function signaturesFor(address, config = {}) {
    key(address);
    atLeastConfirmed(config);
    const limit = natural(config.limit ?? MAX_SIGNATURES);
    if (limit === 0 || limit > MAX_SIGNATURES) throw invalid(`Invalid limit; max ${MAX_SIGNATURES}`);
    const before = bound(config.before, config) ?? Infinity;
    const until = bound(config.until, config) ?? -1;
    const listed = (r) => machine.shows(r, config.commitment) && r.order < before && r.order > until;
    const list = (machine.byAccount.get(address) ?? []).filter((s) => listed(machine.records.get(s))).reverse();
    return list.slice(0, limit).map((s) => {
      const r = machine.records.get(s);
      return { signature: s, slot: r.slot, err: r.err, memo: null, blockTime: machine.blockTimes.get(r.slot), confirmationStatus: status(r) };
    });
  }

  return {
    getHealth: () => 'ok',
    getVersion: () => ({ 'solana-core': VERSION, 'feature-set': 0 }),
    getGenesisHash: () => machine.genesis,
    getSlot: shown,
    getBlockHeight: shown,
    getBlockTime: (slot) => machine.blockTimes.get(slot) ?? null,
    getBlock: (slot, config) => blockJSON(machine, natural(slot), config),
    getTransactionCount: () => machine.count,
    getEpochInfo: (config) => ({ absoluteSlot: shown(config), blockHeight: shown(config), epoch: 0, slotIndex: shown(config), slotsInEpoch: 432000, transactionCount: machine.count }),
    getLatestBlockhash: (config) => context({ blockhash: machine.blockhash(shown(config) + 1), lastValidBlockHeight: shown(config) + BLOCKHASH_AGE }, config),
    isBlockhashValid: (hash) => context(machine.isRecent(hash)),
    getFeeForMessage: (text, config) => {
      const t = parse(bytesOf(text, 'base64'), wire.parseMessage);
      const known = machine.blockhashes.get(t.blockhash) <= shown(config) + 1;
      return context(known ? feeOf(t) : null, config);
    },
    getRecentPrioritizationFees: (list) => {
      const written = list ?? [];
      if (!Array.isArray(written) || written.length > MAX_PRICED) throw invalid(`at most ${MAX_PRICED} keys`);
      written.forEach(key);
      return machine.blocks.map((b) => priceOf(b, written)).filter((p) => p !== null);
    },
    getMinimumBalanceForRentExemption: (length) => Number(machine.rent(natural(length))),
    getBalance: (k, config) => context(Number(account(k, config)?.lamports ?? 0n), config),
    getAccountInfo: (k, config) => context(accountJSON(machine, account(k, config), config), config),
    getMultipleAccounts: (list, config) => {
      if (!Array.isArray(list) || list.length > MAX_ACCOUNTS) throw invalid(`at most ${MAX_ACCOUNTS} keys`);
      return context(
        list.map((k) => accountJSON(machine, account(k, config), config)),
        config,
      );
    },
    getTokenAccountBalance: (k, config) => context(tokenAccount(k, config), config),
    getTokenSupply: (k, config) => {
      const a = account(k, config);
      if (!isOf(MINT, a)) throw invalid('not a mint');
      return context(amountJSON(a.data.readBigUInt64LE(36), a.data[44]), config);
    },
    getTokenAccountsByOwner: (owner, filter, config = {}) => {
      const filters = [{ memcmp: { offset: 32, bytes: owner } }];
      let program = filter.programId ?? TOKEN;
      if (filter.mint !== undefined) {
        filters.push({ memcmp: { offset: 0, bytes: filter.mint } });
        const mint = account(filter.mint);
        if (isOf(MINT, mint)) program = base58.encode(mint.owner);
      }
      if (program === TOKEN) filters.push({ dataSize: TOKENS.size }); // extensions have any size
      return context(programAccounts(program, { ...config, filters }), config);
    },
    getProgramAccounts: (owner, config = {}) => (config.withContext ? context(programAccounts(owner, config), config) : programAccounts(owner, config)),
    requestAirdrop: (k, lamports) => machine.airdrop(base58.encode(key(k)), BigInt(natural(lamports))),
    sendTransaction: send,
    simulateTransaction: simulate,
    getSignatureStatuses: (list) => {
      if (!Array.isArray(list) || list.length > MAX_STATUSES) throw invalid(`at most ${MAX_STATUSES} signatures`);
      return context(list.map(statusOf));
    },
    getSignaturesForAddress: signaturesFor,
    getTransaction: (signature, config = {}) => {
      atLeastConfirmed(config);
      const r = machine.records.get(signatureOf(signature));
      if (r === undefined || r.t.airdrop || !machine.shows(r, config.commitment)) return null;
      return { slot: r.slot, blockTime: machine.blockTimes.get(r.slot), ...transactionJSON(r, config) };
    },
  };
}

// control has what a test needs beyond a cluster: accounts by fiat, time by
// hand, transactions without waiting. Served only when asked for.
function control(machine) {
  return {
    svmSetSlot: (slot, time) => machine.setSlot(natural(slot), time === undefined ? undefined : natural(time)),
    svmTick: () => machine.tick(),
    svmReset: () => machine.reset(),
    svmSetAccounts: (list) => {
      for (const a of list) {
        const lamports = a.lamports === undefined ? undefined : BigInt(a.lamports);
        machine.setAccount(key(a.key), { lamports, data: Buffer.from(a.data, 'base64'), owner: key(a.owner) });
      }
    },
    // The threshold as the sysvar has it: bits of a 64-bit float, as text.
    svmSetRent: (lamportsPerByte, thresholdBits) => {
      const rent = machine.svm.getRent();
      const bits = Buffer.alloc(8);
      bits.writeBigUInt64LE(BigInt(thresholdBits));
      rent.lamportsPerByteYear = BigInt(lamportsPerByte);
      rent.exemptionThreshold = bits.readDoubleLE(0);
      machine.svm.setRent(rent);
    },
    // Runs transactions in the running slot, then reads accounts.
    svmExecute: (transactions, read) => ({
      blockhash: machine.blockhash(),
      results: transactions.map((text) => {
        const t = parse(Buffer.from(text, 'base64'));
        const r = machine.run(t);
        if (r !== null) return { err: r.err, logs: r.logs, units: r.units, fee: r.fee, inner: r.inner };
        const trial = machine.simulate(t, true);
        return { err: trial.err ?? 'AlreadyProcessed', logs: trial.logs, units: trial.units, fee: 0, inner: [] };
      }),
      accounts: read.map((k) => accountJSON(machine, machine.account(key(k)))),
    }),
  };
}

module.exports = { methods, control, accountJSON, key };
