'use strict';
// A chain of one: LiteSVM with slots, a window of blockhashes and a memory of
// what ran. Transactions wait for the next slot and run in the order in which
// they came. They are confirmed when the slot is over, and final so many slots
// later: until then the accounts are remembered as they were, so that accounts
// and transactions of a commitment always show the same point in time.

const crypto = require('crypto');
const { EventEmitter } = require('events');
const libc = process.platform === 'linux' ? '-gnu' : '';
const { Account, FailedTransactionMetadata, LiteSvm } = require(`litesvm-${process.platform}-${process.arch}${libc}`);
const base58 = require('./base58.cjs');
const wire = require('./wire.cjs');
const { accountKeys } = require('./transactions.cjs');

// Slots for which a transaction may name a blockhash.
const BLOCKHASH_AGE = 150;

// Lamports that make a byte exempt from rent. LiteSVM's default differs between its
// versions, and a journal replays only with the rent that it was written with.
const RENT_PER_BYTE = 6960n;

// Blocks whose priority fees are remembered.
const PRICED_BLOCKS = 150;

const CLOCK = 'SysvarC1ock11111111111111111111111111111111';

// Bytes of a lookup table ahead of its addresses.
const LOOKUP_HEADER = 56;

// Milliseconds by which the clock goes on with a slot that is ended by hand.
const SLOT_MS = 400;

// failure turns the machine's error into the JSON that Solana's RPC has for
// it. The binding numbers its variants, but prints them by name.
function failure(failed) {
  const text = /^FailedTransactionMetadata\(FailedTransactionMetadata \{ err: (.*?), meta: TransactionMetadata/s.exec(failed.toString());
  if (!text) throw new Error('the machine printed an error in an unknown form');
  const instruction = /^InstructionError\((\d+), (.*)\)$/s.exec(text[1]);
  if (!instruction) return variant(text[1]);
  return { InstructionError: [Number(instruction[1]), variant(instruction[2])] };
}

function variant(text) {
  const number = /^(\w+)\((\d+)\)$/.exec(text);
  if (number) return { [number[1]]: Number(number[2]) };
  const record = /^(\w+) \{ account_index: (\d+) \}$/.exec(text);
  if (record) return { [record[1]]: { account_index: Number(record[2]) } };
  return /^\w+$/.exec(text) ? text : { BorshIoError: text };
}

class Machine extends EventEmitter {
  constructor({ programs = [], genesis = crypto.randomBytes(32), slotMs = 0, finality = 0, journal = null, logBytes }) {
    super();
    this.programs = programs;
    this.logBytes = logBytes;
    this.genesis = base58.encode(genesis);
    this.slotMs = slotMs;
    this.finality = finality; // slots by which a slot that is over is not final yet
    this.journal = journal;
    this.reset();
  }

  // reset makes a new chain, or goes on with that of the journal.
  reset() {
    this.svm = new LiteSvm();
    const rent = this.svm.getRent();
    rent.lamportsPerByteYear = RENT_PER_BYTE;
    rent.exemptionThreshold = 1;
    this.svm.setRent(rent);
    this.svm.setTransactionHistory(0n); // ours is below, and has no bound
    this.svm.setBlockhashCheck(false); // knows the newest blockhash only
    this.svm.setSigverify(true);
    this.svm.withNativeMints();
    if (this.logBytes !== undefined) this.svm.setLogBytesLimit(BigInt(this.logBytes)); // what is over it is cut off
    for (const { id, code } of this.programs) this.svm.addProgram(id, code);
    this.begin = Date.now();
    this.slot = 0;
    this.count = 0;
    this.blockhashes = new Map(); // blockhash -> slot
    this.waiting = []; // parsed transactions of the next slot
    this.records = new Map(); // first signature -> record
    this.byAccount = new Map(); // key -> signatures, oldest first
    this.blockTimes = new Map();
    this.blocks = []; // the newest that have transactions, of this process
    this.past = []; // { slot, accounts } of what is not final: what accounts were before each slot
    // What the journal has is final: the chain goes on so many slots later.
    const first = this.journal === null ? 1 : this.replay() + this.finality;
    for (let slot = Math.max(1, first - BLOCKHASH_AGE); slot < first; slot++) this.blockhashes.set(this.blockhash(slot), slot);
    this.setSlot(first);
  }

  // timeOf is when a slot begins, in unix seconds: now, or where slots are
  // ended by hand as long after the first as Solana's slots take.
  timeOf(slot) {
    return Math.floor((this.slotMs > 0 ? Date.now() : this.begin + SLOT_MS * slot) / 1000);
  }

  // setSlot moves the clock and adds the slot's blockhash to the window.
  setSlot(slot, time = this.timeOf(slot)) {
    this.journal?.reserve(slot);
    if (this.finality > 0) this.remind(slot);
    this.setClock(slot, time);
    this.blockhashes.set(this.blockhash(), slot);
    for (const [hash, since] of this.blockhashes) {
      if (since + BLOCKHASH_AGE >= slot) break;
      this.blockhashes.delete(hash);
    }
  }

  // remind begins to remember accounts as they are before a slot.
  remind(slot) {
    this.past.push({ slot, accounts: new Map([[CLOCK, this.account(base58.decode(CLOCK))]]) });
    while (this.past[0].slot <= this.shown('finalized')) this.past.shift();
  }

  // shown is the newest slot that a commitment shows: Solana's default is
  // finalized.
  shown(commitment = 'finalized') {
    const over = this.slot - 1;
    return commitment === 'finalized' ? Math.max(0, over - this.finality) : over;
  }

  // shows tells whether a commitment shows a record. One of the running slot is
  // a test's, and needs no slot to end.
  shows(record, commitment) {
    return record.slot === this.slot || record.slot <= this.shown(commitment);
  }

  // accountAt is an account as a commitment shows it.
  accountAt(key, commitment) {
    const slot = this.shown(commitment);
    const id = base58.encode(key);
    const then = this.past.find((p) => p.slot > slot && p.accounts.has(id));
    return then === undefined ? this.account(key) : then.accounts.get(id);
  }

  // programAccountsAt are those of a program as a commitment shows them.
  programAccountsAt(owner, commitment) {
    if (this.past.length === 0) return this.programAccounts(owner);
    const slot = this.shown(commitment);
    const changed = this.past.filter((p) => p.slot > slot).flatMap((p) => [...p.accounts.keys()]);
    const keys = new Set([...this.programAccounts(owner).map((x) => base58.encode(x.key)), ...changed]);
    const all = [...keys].map((id) => ({ key: base58.decode(id), account: this.accountAt(base58.decode(id), commitment) }));
    return all.filter((x) => x.account !== null && x.account.owner.equals(owner));
  }

  setClock(slot, time) {
    this.slot = slot;
    this.svm.expireBlockhash(); // the machine's own, which only its faucet uses
    const clock = this.svm.getClock();
    clock.slot = BigInt(slot);
    clock.unixTimestamp = BigInt(time);
    this.svm.setClock(clock);
    this.blockTimes.set(slot, time);
  }

  // blockhash follows from genesis and slot, so that a chain that is computed
  // anew still knows those of before.
  blockhash(slot = this.slot) {
    return base58.encode(crypto.createHash('sha256').update(`paradox/svm/blockhash/${this.genesis}/${slot}`).digest());
  }

  // replay computes the chain of the journal anew and gives the slot to go on
  // with.
  replay() {
    this.svm.setSigverify(false); // they were verified when they were new
    for (const { slot, time, transactions } of this.journal.blocks()) {
      this.setClock(slot, time);
      for (const text of transactions) {
        const t = typeof text === 'string' ? wire.parse(Buffer.from(text, 'base64')) : this.drop(text.signature, text.to, BigInt(text.lamports));
        if (this.execute(t) === null) throw new Error(`transaction ${t.signatures[0]} of slot ${slot} does not run again`);
      }
    }
    this.svm.setSigverify(true);
    return this.journal.reserved + 1;
  }

  // tick ends the running slot: what waits is run, then the next begins.
  tick() {
    const now = this.waiting;
    this.waiting = [];
    const records = now.map((t) => this.execute(t)).filter((r) => r !== null);
    const ended = this.slot;
    this.journal?.add(
      ended,
      this.blockTimes.get(ended),
      records.map((r) => r.t),
    );
    if (records.length === 0) this.blockTimes.delete(ended); // one of those that Solana would have skipped
    else this.blocks.push({ slot: ended, records });
    while (this.blocks.length > 0 && this.blocks[0].slot + PRICED_BLOCKS <= ended) this.blocks.shift();
    this.setSlot(ended + 1);
    this.emit('slot', ended, records);
  }

  execute(t) {
    if (this.past.length > 0) this.keep(t);
    return t.airdrop === undefined ? this.run(t) : this.runAirdrop(t);
  }

  // keep remembers the accounts that a transaction may change.
  keep(t) {
    const { accounts } = this.past[this.past.length - 1];
    const loaded = this.loaded(t);
    for (const a of accountKeys({ t, loaded, keys: [...t.keys, ...loaded.writable, ...loaded.readonly] })) {
      if (a.writable && !accounts.has(a.pubkey)) accounts.set(a.pubkey, this.account(base58.decode(a.pubkey)));
    }
  }

  isRecent(hash) {
    return this.blockhashes.has(hash);
  }

  isKnown(signature) {
    return this.records.has(signature) || this.waiting.some((t) => t.signatures[0] === signature);
  }

  // run executes one transaction and remembers it if it paid its fee.
  run(t) {
    if (this.records.has(t.signatures[0])) return null;
    const loaded = this.loaded(t);
    const before = this.balances([...t.keys, ...loaded.writable, ...loaded.readonly]);
    const result = t.version === 'legacy' ? this.svm.sendLegacyTransaction(t.raw) : this.svm.sendVersionedTransaction(t.raw);
    const failed = result instanceof FailedTransactionMetadata;
    const meta = failed ? result.meta() : result;
    const err = failed ? failure(result) : null;
    // What is refused before it runs costs nothing and leaves no trace. One that leaves an account below its rent has run, and has paid.
    if (failed && err.InstructionError === undefined && this.balances(t.keys.slice(0, 1))[0] === before[0]) return null;
    return this.remember({ t, err, meta, before, loaded });
  }

  // loaded gives the accounts that a transaction names in lookup tables. What a
  // table does not have is left out: such a transaction does not run.
  loaded(t) {
    const read = (indexes) =>
      t.lookups.flatMap((l) => {
        const table = this.account(base58.decode(l.accountKey))?.data ?? Buffer.alloc(0);
        const at = l[indexes].map((i) => LOOKUP_HEADER + 32 * i).filter((from) => from + 32 <= table.length);
        return at.map((from) => base58.encode(table.subarray(from, from + 32)));
      });
    return { writable: read('writableIndexes'), readonly: read('readonlyIndexes') };
  }

  remember({ t, err, meta, before, loaded }) {
    const keys = [...t.keys, ...loaded.writable, ...loaded.readonly];
    const after = this.balances(keys);
    const record = {
      t,
      keys,
      loaded,
      err,
      slot: this.slot,
      signature: t.signatures[0],
      logs: meta.logs(),
      units: Number(meta.computeUnitsConsumed()),
      fee: t.airdrop ? 0 : fee(before, after),
      before,
      after,
      inner: inner(meta),
    };
    record.order = this.records.size;
    this.records.set(record.signature, record);
    this.count++;
    for (const key of keys) {
      if (!this.byAccount.has(key)) this.byAccount.set(key, []);
      this.byAccount.get(key).push(record.signature);
    }
    return record;
  }

  balances(keys) {
    return keys.map((k) => this.svm.getBalance(base58.decode(k)) ?? 0n);
  }

  // airdrop puts lamports on an account with the next slot.
  airdrop(key, lamports) {
    const signature = base58.encode(crypto.randomBytes(64));
    this.waiting.push(this.drop(signature, key, lamports));
    return signature;
  }

  drop(signature, key, lamports) {
    return {
      airdrop: lamports,
      raw: Buffer.alloc(0),
      signatures: [signature],
      version: 'legacy',
      header: { numRequiredSignatures: 1, numReadonlySignedAccounts: 0, numReadonlyUnsignedAccounts: 0 },
      keys: [key],
      lookups: [],
      blockhash: this.blockhash(),
      instructions: [],
    };
  }

  runAirdrop(t) {
    const before = this.balances(t.keys);
    const key = base58.decode(t.keys[0]);
    const result = this.svm.airdrop(key, t.airdrop);
    if (result === null || result instanceof FailedTransactionMetadata) return null;
    return this.remember({ t, err: null, meta: result, before, loaded: { writable: [], readonly: [] } });
  }

  // simulate runs without effect. The machine's slot is the one that a
  // transaction sent now would run in.
  simulate(t, verify) {
    this.svm.setSigverify(verify);
    try {
      const result = t.version === 'legacy' ? this.svm.simulateLegacyTransaction(t.raw) : this.svm.simulateVersionedTransaction(t.raw);
      const failed = result instanceof FailedTransactionMetadata;
      const meta = result.meta();
      const accounts = new Map(failed ? [] : result.postAccounts().map((a) => [base58.encode(a.address), plain(a.account())]));
      return { err: failed ? failure(result) : null, logs: meta.logs(), units: Number(meta.computeUnitsConsumed()), accounts };
    } finally {
      this.svm.setSigverify(true);
    }
  }

  account(key) {
    return plain(this.svm.getAccount(key));
  }

  setAccount(key, { lamports, data, owner }) {
    this.svm.setAccount(key, new Account(lamports ?? this.rent(data.length), data, owner, false, 0n));
  }

  rent(length) {
    return this.svm.minimumBalanceForRentExemption(BigInt(length));
  }

  programAccounts(owner) {
    return this.svm.getProgramAccounts(owner).map((x) => ({ key: Buffer.from(x.address), account: this.account(x.address) }));
  }
}

// fee returns what the machine charged, which the binding does not expose. A transaction
// only moves lamports among its accounts, so the fee is what they have lost together.
function fee(before, after) {
  return Number(before.reduce((lost, lamports, i) => lost + lamports - after[i], 0n));
}

// inner lists the instructions that each instruction called.
function inner(meta) {
  return meta.innerInstructions().flatMap((calls, index) => {
    if (calls.length === 0) return [];
    const instructions = calls.map((call) => {
      const i = call.instruction();
      return { programIdIndex: i.programIdIndex(), accounts: [...i.accounts()], data: base58.encode(i.data()), stackHeight: call.stackHeight() };
    });
    return [{ index, instructions }];
  });
}

// plain copies an account out of the VM. An empty one is null.
function plain(a) {
  if (!a || (a.lamports() === 0n && a.data().length === 0)) return null;
  return { lamports: a.lamports(), data: Buffer.from(a.data()), owner: Buffer.from(a.owner()), executable: a.executable() };
}

module.exports = { Machine, BLOCKHASH_AGE };
