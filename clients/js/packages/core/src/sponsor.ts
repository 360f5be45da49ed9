// What a sponsor checks before it pays for a wallet's transaction (docs/spec/sponsor.md).
import { compareBytes, hashFromBytes, keyBytes, readLittleEndian, signatureFromBytes, utf8Bytes } from './bytes.js';
import { PARADOX_ERROR__SIGNER__NOT_SPONSORED } from './codes.js';
import { ParadoxError } from './errors.js';
import type { NetworkFile } from './network.js';
import { verifySignature } from './signature.js';
import {
  assertions, associatedProgram, associatedTokenAccount, memoProgram, parseTransaction, priorityFeeOf, setUnitLimit, setUnitPrice,
  sets, token2022Program, tokenProgram,
} from './transaction.js';
import type { Instruction } from './transaction.js';
import type { Hash, Key, Signature } from './types.js';
import {
  instruction, itemTags, maxItemRent, maxTopUp, namedDepositSize, openingMemo, tags, transfers, vaultAddress, withdrawalMemo, wrappedSol,
} from './vault.js';

/** What a sponsor agrees to pay for. Amounts are in lamports, for one transaction. */
export interface SponsorPolicy {
  readonly sponsor: string;
  /** The only wallet that the sponsor pays for; by default any. */
  readonly wallet?: string | undefined;
  /** Bounds the compute limit times its price; by default 100,000, which is the most that clients offer. */
  readonly maxPriorityFee?: bigint | undefined;
  /** Bounds the rent that the wallet can keep, which is that of its token account or of an item; by default 0. */
  readonly maxGift?: bigint | undefined;
}

/** A transaction that a sponsor can sign. */
export interface Sponsorship {
  /** The wallet that has signed it. */
  readonly wallet: Key;
  /** The wallet's signature. Anyone can present a transaction again, so charge a budget once for each. */
  readonly signature: Signature;
  readonly blockhash: Hash;
  /** The most that it can take from the sponsor unless rent has risen, in lamports, and the part of it that the wallet can keep. */
  readonly cost: bigint;
  readonly gift: bigint;
}

// Solana's limit on the bytes of a transaction, and the limit of nodes on its instructions.
const maxBytes = 1232;
const maxInstructions = 16;
// The fee of two signatures, in lamports.
const signaturesFee = 10_000n;
// The size of an entry that begins a page, with the page's header.
const firstEntrySize = 156n;
// A new account of Token-2022 is smaller than this, with all extensions that a mint can require.
const tokenAccountSizes: Readonly<Record<string, bigint>> = { [tokenProgram]: 165n, [token2022Program]: 256n };
const delegate = 12;
// The index of the entry's payer among the accounts of a closing.
const closePayer = 4;

/** Returns the rent of an account at the highest price that Solana has asked, in lamports. */
const rentOf = (size: bigint): bigint => (128n + size) * 6_960n;

/**
 * Checks a transaction before its sponsor signs it. It must be signed by its wallet, consist of that wallet's moves with
 * this network's vault, and take nothing from the sponsor but a bounded fee and rent. Throws
 * PARADOX_ERROR__SIGNER__NOT_SPONSORED for any other.
 */
export function checkSponsored(file: NetworkFile, transaction: Uint8Array, policy: SponsorPolicy): Sponsorship {
  try {
    return check(file, transaction, policy);
  } catch (cause) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__NOT_SPONSORED, { sponsor: policy.sponsor, detail: (cause as Error).message }, { cause });
  }
}

function demand(holds: boolean, otherwise: string): asserts holds {
  if (!holds) {
    throw new Error(otherwise);
  }
}

function check(file: NetworkFile, transaction: Uint8Array, policy: SponsorPolicy): Sponsorship {
  const { maxPriorityFee = 100_000n, maxGift = 0n } = policy;
  demand(transaction.length <= maxBytes, `it has more than ${maxBytes} bytes`);
  const { keys, signers, signatures, message, blockhash, instructions } = parseTransaction(transaction);
  const [sponsor, wallet] = signers as [Key, Key];
  demand(signers.length === 2 && transaction[0] === 2 && sponsor === policy.sponsor, 'its signers are not the sponsor and one wallet');
  demand(instructions.length <= maxInstructions, `it has more than ${maxInstructions} instructions`);
  demand(new Set(keys).size === keys.length, 'it lists an account twice');
  demand(wallet === (policy.wallet ?? wallet), 'it is of another wallet');
  demand(verifySignature(wallet, message, signatures[1]!), 'its signature does not hold');
  const fee = priorityFeeOf(transaction);
  demand(fee <= maxPriorityFee, `its priority fee is above ${maxPriorityFee} lamports`);

  const rest = instructions.filter((i) => !sets(setUnitLimit, 4)(i) && !sets(setUnitPrice, 8)(i));
  const calls = rest.filter((i) => i.program === file.programId);
  const scope = { program: file.programId, vault: vaultAddress(file), sponsor, wallet, calls };
  let gift = 0n;
  for (const [k, i] of rest.entries()) {
    const given = giftOf(scope, i, rest[k + 1]);
    demand(given !== undefined, `a call of ${i.program} is not part of a move of this wallet, or uses the sponsor`);
    gift += given;
  }

  const entries = calls.filter((i) => i.data[0] === tags.open && i.accounts[0] !== wallet).length;
  demand(calls.length > 0, 'it does not call the vault');
  demand(entries <= 1, 'it opens more than one entry');
  demand(gift <= maxGift, `it gives away ${gift} lamports of rent, at most ${maxGift} are allowed`);
  const cost = signaturesFee + fee + BigInt(entries) * rentOf(firstEntrySize) + gift;
  return { wallet, signature: signatureFromBytes(signatures[1]!), blockhash: hashFromBytes(blockhash), cost, gift };
}

interface Scope {
  readonly program: Key;
  readonly vault: Key;
  readonly sponsor: Key;
  readonly wallet: Key;
  /** The transaction's calls of the vault. */
  readonly calls: readonly Instruction[];
}

/**
 * Returns the rent that an instruction moves from the sponsor to another key, or undefined if it is not allowed. The
 * sponsor's signature counts for every instruction that names it, so it may stand only where its cost is known.
 */
function giftOf(scope: Scope, i: Instruction, next: Instruction | undefined): bigint | undefined {
  const { program, sponsor, wallet, calls } = scope;
  if (i.program === program) {
    return isMove(scope, i) ? 0n : undefined;
  }
  if (i.program === assertions) {
    // Lighthouse's instructions 2 to 15 only read; 0 makes its payer fund an account
    // (github.com/Jac0xb/lighthouse, programs/lighthouse/src/instruction.rs at 50e6362).
    return i.data[0]! >= 2 && i.data[0]! <= 15 ? 0n : undefined;
  }
  if (i.accounts.includes(sponsor, 1)) {
    return undefined;
  }

  const pays = i.accounts[0] === sponsor;
  if ([[], [0], [1]].some((data) => instruction(associatedProgram, data)(i))) {
    // The token program tells the account's size, so it must be a known one.
    const size = tokenAccountSizes[i.accounts[5] ?? ''];
    const used = i.accounts[2] === wallet && calls.some((call) => call.accounts.includes(i.accounts[1]!));
    return size === undefined || !used ? undefined : pays ? rentOf(size) : 0n;
  }
  if (pays) {
    const tag = next?.program === program ? next.data[0] : undefined;
    const needed = tag === tags.close ? transfers(maxTopUp, sponsor, next?.accounts[closePayer])(i) : tag === itemTags.deposit && transfers(maxItemRent, sponsor, wallet)(i);
    return needed ? readLittleEndian(i.data, 4, 8) : undefined;
  }
  return isExtra(wallet, i) ? 0n : undefined;
}

/** Reports whether a call of the vault is a move of the wallet. */
function isMove({ vault, sponsor, wallet }: Scope, { accounts, data }: Instruction): boolean {
  const tag = data[0]!;
  const forWallet = compareBytes(data.subarray(-32), keyBytes(wallet)) === 0;
  if (accounts[1] !== vault) {
    return false;
  }
  if (tag === tags.open) {
    return forWallet && !accounts.includes(sponsor, 1);
  }

  const namesOwner = tag === itemTags.deposit || (tag === tags.deposit && data.length === namedDepositSize);
  const spares = !accounts.includes(sponsor) || (tag === tags.close && accounts.indexOf(sponsor) === closePayer);
  const known = [...Object.values(tags), ...Object.values(itemTags), delegate].includes(tag);
  return known && spares && accounts[0] === wallet && (forWallet || !namesOwner);
}

/** Reports whether an instruction is one that clients and wallets add to a move, and that costs nothing. */
function isExtra(wallet: Key, i: Instruction): boolean {
  const wrapped = associatedTokenAccount(wallet, wrappedSol);
  return [
    sets(1, 4), sets(4, 4), // the size of the heap and of the loaded accounts
    instruction(memoProgram, utf8Bytes(openingMemo)), instruction(memoProgram, utf8Bytes(withdrawalMemo)),
    instruction(token2022Program, [30, 0]), instruction(token2022Program, [30, 1]), // require memos, and waive them
    instruction(tokenProgram, [17], wrapped), instruction(tokenProgram, [9], wrapped), // sync native, and close
    transfers(2n ** 64n, wallet, wrapped),
  ].some((matches) => matches(i));
}
