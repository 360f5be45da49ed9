import { markIfMainnetOnly } from './clusters.js';
import { throwIfAborted } from './signals.js';

import {
  PARADOX_ERROR__SIGNER__ALTERED_MESSAGE, PARADOX_ERROR__SIGNER__FEATURE_MISSING, PARADOX_ERROR__SIGNER__PROGRAM_ACCOUNT, PARADOX_ERROR__SIGNER__REFUSED,
  PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN, PARADOX_ERROR__SIGNER__WRONG_KEY, ParadoxError, isOnCurve, isParadoxError, keyBytes, parseKey,
  messageToSign, signatureFromBytes, verifySignature,
} from '@phantom-paradox/core';
import type { Key, Signature, Signer } from '@phantom-paradox/core';

/** An account of a Wallet Standard wallet. */
export interface WalletAccount {
  readonly address: string;
  readonly features: readonly string[];
  readonly chains?: readonly string[];
}

/** A Wallet Standard wallet, as far as it is needed here. */
export interface StandardWallet {
  readonly name: string;
  readonly icon?: string;
  readonly accounts: readonly WalletAccount[];
  readonly features: Readonly<Record<string, unknown>>;
}

interface SignMessage {
  signMessage(...inputs: readonly { account: WalletAccount; message: Uint8Array }[]): Promise<readonly { signedMessage: Uint8Array; signature: Uint8Array }[]>;
}

interface Connect {
  connect(options?: { silent?: boolean }): Promise<{ accounts: readonly WalletAccount[] }>;
}

interface SignOffchainMessage {
  readonly supportedMessageVersions?: readonly number[];
  signOffchainMessage(...inputs: readonly { messageVersion: 1; account: WalletAccount; message: string; requiredSigners: readonly Uint8Array[] }[]): Promise<
    readonly { signedOffchainMessage: Uint8Array; signature: Uint8Array }[]
  >;
}

interface SignTransaction {
  signTransaction(...inputs: readonly { account: WalletAccount; transaction: Uint8Array; chain?: string }[]): Promise<readonly { signedTransaction: Uint8Array }[]>;
}

interface SignAndSend {
  signAndSendTransaction(...inputs: readonly { account: WalletAccount; transaction: Uint8Array; chain: string; options: object }[]): Promise<
    readonly { signature: Uint8Array }[]
  >;
}

interface SignInFeature {
  signIn(...inputs: readonly Readonly<Record<string, string>>[]): Promise<readonly { account: WalletAccount; signedMessage: Uint8Array; signature: Uint8Array }[]>;
}

/** What a node gives an operator to sign: a text, and the input from which a wallet with `solana:signIn` makes the same text. */
export interface SignInRequest {
  readonly text: string;
  readonly input: Readonly<Record<string, string>>;
}

/** A signed sign-in text, as nodes take it. */
export interface SignedIn {
  readonly key: Key;
  readonly text: string;
  readonly sig: Signature;
}

const signIn = 'solana:signIn';
const signMessage = 'solana:signMessage';
const signTransaction = 'solana:signTransaction';
const signAndSend = 'solana:signAndSendTransaction';
const signOffchainMessage = 'solana:signOffchainMessage';

// The first byte of an off-chain message. No text in UTF-8 has it.
const offchainLead = 0xff;

/**
 * Calls `found` with each Wallet Standard wallet of the page, those that register later included. The result ends that.
 */
export function watchWallets(found: (wallet: StandardWallet) => void, target: EventTarget = globalThis as unknown as EventTarget): () => void {
  const api = Object.freeze({
    register: (...wallets: readonly StandardWallet[]) => {
      wallets.forEach(found);
      return () => undefined;
    },
  });
  const register = (event: Event): void => (event as CustomEvent<(api: unknown) => void>).detail(api);
  target.addEventListener('wallet-standard:register-wallet', register);
  target.dispatchEvent(new CustomEvent('wallet-standard:app-ready', { detail: api }));
  return () => target.removeEventListener('wallet-standard:register-wallet', register);
}

/** Reports whether a wallet can sign intents: their text, or Solana's off-chain message around it. */
export function canSignIntents(wallet: StandardWallet): boolean {
  return 'standard:connect' in wallet.features && (signMessage in wallet.features || signsOffchain(wallet));
}

function signsOffchain(wallet: StandardWallet): boolean {
  const found = wallet.features[signOffchainMessage] as SignOffchainMessage | undefined;
  return found?.supportedMessageVersions?.includes(1) ?? false;
}

function feature<F>(wallet: StandardWallet, name: string): F {
  const f = wallet.features[name];
  if (f === undefined) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__FEATURE_MISSING, { wallet: wallet.name, feature: name });
  }
  return f as F;
}

/**
 * Connects a wallet and gives a signer of its first account. Nothing that the wallet returns is believed: a signature counts
 * only if it holds over the text.
 */
export async function connectWallet(wallet: StandardWallet): Promise<Signer> {
  const { accounts } = await feature<Connect>(wallet, 'standard:connect').connect();
  const account = accounts[0];
  if (account === undefined) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: wallet.name });
  }
  return createWalletSigner(wallet, account);
}

/**
 * A signer of an account of a connected wallet. It signs the text as it is where the account can, and Solana's off-chain message
 * around it where the account, such as a hardware key's, has only that or refuses the text. An address of a program has no key, whatever its wallet
 * offers, and throws PARADOX_ERROR__SIGNER__PROGRAM_ACCOUNT. A wallet that signs only transactions can deposit and withdraw, and its intents throw
 * PARADOX_ERROR__SIGNER__FEATURE_MISSING.
 */
export function createWalletSigner(wallet: StandardWallet, account: WalletAccount): Signer {
  if (!isOnCurve(parseKey(account.address))) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__PROGRAM_ACCOUNT, { wallet: wallet.name, account: account.address });
  }
  if (!signsOffchain(wallet) && !(signTransaction in wallet.features) && !(signAndSend in wallet.features)) {
    feature(wallet, signMessage); // It throws for a wallet that signs nothing.
  }
  return Object.freeze({
    ...messageSigner(wallet, account),
    ...(signTransaction in wallet.features && { signTransaction: markIfMainnetOnly(wallet.name, transactionSigner(wallet, account)) }),
    ...(signAndSend in wallet.features && { signAndSendTransaction: transactionSender(wallet, account) }),
  });
}

/** Reports whether a wallet can sign in: by `solana:signIn`, or as it signs intents. */
export function canSignIn(wallet: StandardWallet): boolean {
  return 'standard:connect' in wallet.features && (signIn in wallet.features || canSignIntents(wallet));
}

/**
 * Connects a wallet and has it sign what `ask` gets from a node for its first account. A wallet with `solana:signIn` makes the text itself, and compares its
 * domain with the page's. Other wallets sign the text as they sign intents. `offchain` asks for the off-chain message at once, where the wallet has it:
 * some wallets report a hardware key's refusal of plain text as its owner's.
 */
export async function signInWith(
  wallet: StandardWallet, ask: (key: Key) => Promise<SignInRequest>, options: { readonly offchain?: boolean } = {},
): Promise<SignedIn> {
  const { accounts } = await feature<Connect>(wallet, 'standard:connect').connect();
  const account = accounts[0];
  if (account === undefined) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: wallet.name });
  }
  const key = parseKey(account.address);
  const { text, input } = await ask(key);
  const message = new TextEncoder().encode(text);
  const request = (form: Signer['form']) => ({ message: messageToSign(key, message, form), text });
  const signWith = async (signer: Signer): Promise<SignedIn> => {
    const signature = (await signer.signInAnyForm?.(request))?.signature ?? (await signer.sign(request(signer.form)));
    return { key, text, sig: signatureFromBytes(signature) };
  };
  if (options.offchain && signsOffchain(wallet) && isForThisPage(input)) {
    return signWith(offchainSigner(wallet, account));
  }

  const outputs = await (wallet.features[signIn] as SignInFeature | undefined)?.signIn(input)
    .catch((error: unknown) => (isUnableToSignIn(wallet, input, error) ? undefined : Promise.reject(error as Error)));
  if (outputs === undefined) {
    // Most wallets sign the plain text, so that comes first unless the account rules it out.
    const mayBeEither = signsOffchain(wallet) && !account.features.includes(signOffchainMessage);
    return signWith((mayBeEither ? eitherSigner : messageSigner)(wallet, account));
  }

  const [output] = outputs;
  if (output !== undefined && output.account.address !== key) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__WRONG_KEY, { expected: key, actual: output.account.address });
  }
  const { message: signed } = request(output?.signedMessage?.[0] === offchainLead ? 'offchain' : undefined);
  return { key, text, sig: signatureFromBytes(checked(wallet, account, signed, output?.signedMessage, output?.signature)) };
}

/** Makes the check of the domain that `solana:signIn` would make. Outside a browser, any domain passes. */
function isForThisPage({ domain }: SignInRequest['input']): boolean {
  return domain === ((globalThis as { location?: { host: string } }).location?.host ?? domain);
}

/** Reports whether `solana:signIn` has failed for lack of ability. A refusal by the person, or of the domain, is final. */
function isUnableToSignIn(wallet: StandardWallet, input: SignInRequest['input'], error: unknown): boolean {
  const reason = String((Object(error) as { message?: unknown }).message ?? error);
  // Mobile Wallet Adapter signs in only while it connects, and fails with these words once it is connected.
  if (reason.includes('no sign in result')) {
    return true;
  }

  if (declined(error) || !isForThisPage(input) || /domain|origin/i.test(reason)) {
    return false;
  }
  return signsOffchain(wallet) || (canSignIntents(wallet) && /unsupported|not (support|implement)/i.test(reason));
}

/** Signs transactions and does not send them: the wallet's own endpoint may be of another cluster than the network's. */
function transactionSigner(wallet: StandardWallet, account: WalletAccount): NonNullable<Signer['signTransaction']> {
  const wanted = feature<SignTransaction>(wallet, signTransaction);
  return async (transaction, { chain } = {}) => {
    // A wallet refuses a chain that it does not know, and few know a local one.
    const known = chain !== undefined && (chain !== 'solana:localnet' || !account.chains?.length || account.chains.includes(chain));
    const [output] = await wanted.signTransaction({ account, transaction, ...(known && { chain }) });
    if (output?.signedTransaction === undefined) {
      throw new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: wallet.name });
    }
    return output.signedTransaction;
  };
}

/** Has the wallet send a transaction. Its failure may come after it has sent it, unless the person has declined. */
function transactionSender(wallet: StandardWallet, account: WalletAccount): NonNullable<Signer['signAndSendTransaction']> {
  const wanted = feature<SignAndSend>(wallet, signAndSend);
  return async (transaction, { chain }) => {
    try {
      // A draft's blockhash is not finalised yet, which an endpoint's check asks for by default.
      const [output] = await wanted.signAndSendTransaction({ account, transaction, chain, options: { preflightCommitment: 'confirmed' } });
      signatureFromBytes(output!.signature);
      return output!.signature;
    } catch (cause) {
      // Mobile Wallet Adapter wraps its ERROR_NOT_SIGNED, -3. The looser words of `declined` could be those of a broken connection.
      const { code, cause: inner } = Object(cause) as { code?: unknown; cause?: { code?: unknown } };
      throw code === 4001 || inner?.code === -3 || /user (rejected|declined|denied)/i.test(String(cause))
        ? new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: wallet.name }, { cause })
        : new ParadoxError(PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN, { signature: '' }, { cause });
    }
  };
}

/** Returns a signer of texts, in the forms that an account offers. */
function messageSigner(wallet: StandardWallet, account: WalletAccount): Signer {
  if (!signsOffchain(wallet)) {
    return textSigner(wallet, account);
  }
  return (signMessage in wallet.features && account.features.includes(signMessage) ? eitherSigner : offchainSigner)(wallet, account);
}

function textSigner(wallet: StandardWallet, account: WalletAccount): Signer {
  return {
    address: parseKey(account.address),
    sign: async ({ message }) => {
      const [output] = await feature<SignMessage>(wallet, signMessage).signMessage({ account, message: message.slice() });
      return checked(wallet, account, message, output?.signedMessage, output?.signature);
    },
  };
}

function offchainSigner(wallet: StandardWallet, account: WalletAccount): Signer {
  const wanted = feature<SignOffchainMessage>(wallet, signOffchainMessage);
  const address = parseKey(account.address);
  return {
    address,
    form: 'offchain',
    sign: async ({ message, text }) => {
      const [output] = await wanted.signOffchainMessage({ messageVersion: 1, account, message: text, requiredSigners: [keyBytes(address)] });
      return checked(wallet, account, message, output?.signedOffchainMessage, output?.signature);
    },
  };
}

/**
 * A signer of an account that claims both forms, as that of a Ledger does although it signs only the off-chain message.
 * If the wallet refuses one form, it is asked for the other. If the person declined, the off-chain message waits until
 * the next intent, so the user is not asked twice for one. The form that was signed is kept.
 */
function eitherSigner(wallet: StandardWallet, account: WalletAccount): Signer {
  const envelope = offchainSigner(wallet, account);
  let offchain = false;
  return {
    ...textSigner(wallet, account),
    async signInAnyForm(request) {
      const ask = async (form: Signer['form']) => {
        const wanted = request(form);
        throwIfAborted(wanted.signal);
        const signature = await (form === undefined ? this : envelope).sign(wanted);
        offchain = form !== undefined;
        return { signature, form };
      };
      const [first, second] = offchain ? [envelope.form, undefined] : [undefined, envelope.form];
      try {
        return await ask(first);
      } catch (error) {
        // A wallet that altered the text has asked the person already.
        if (!declined(error) && !isParadoxError(error, PARADOX_ERROR__SIGNER__ALTERED_MESSAGE)) {
          return ask(second);
        }
        // Some wallets show a Ledger's owner a notice, and report its closing as the owner's refusal.
        offchain = account.features.includes(signOffchainMessage) || offchain;
        throw error;
      }
    },
  };
}

/** Reports whether an error is a person's refusal: by code 4001 of EIP-1193, a Ledger's status 0x6985, or its words. */
function declined(error: unknown): boolean {
  const { code, message = error } = Object(error) as { code?: unknown; message?: unknown };
  return code === 4001 || /user|denied|declin|cancel|rejected the request|0x6985/i.test(String(message));
}

/** Gives the signature of a wallet that signed the very message. Mobile Wallet Adapter names other bytes: they end with the signature. */
function checked(wallet: StandardWallet, account: WalletAccount, message: Uint8Array, signed: Uint8Array | undefined, signature: Uint8Array | undefined): Uint8Array {
  if (signature !== undefined && verifySignature(parseKey(account.address), message, signature)) {
    return signature;
  }
  if (signed === undefined || signature === undefined) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: wallet.name });
  }
  if (signed.length !== message.length || signed.some((b, k) => b !== message[k])) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__ALTERED_MESSAGE, { wallet: wallet.name });
  }
  return signature; // The client refuses it as a wrong signature.
}
