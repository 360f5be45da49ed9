// A Wallet Standard wallet that behaves as a chosen wallet or device (docs/reference/wallet.md).
// The statuses are those of Ledger's app-solana 1.9.0. The other errors' texts are made up.
const invalidMessage = 'Ledger device: UNKNOWN_ERROR (0x6a80)';
const invalidHeader = 'Ledger device: UNKNOWN_ERROR (0x6a81)';

/**
 * What each signs: plain `text`, the `offchain` message, and `legacy` and version-1 (`v1`) transactions. A string is
 * the error of a refusal, and what is left out is not offered. `versions` are those of the off-chain message.
 */
export const devices = {
  MetaMask: { text: true, legacy: true },
  Brave: { text: true, legacy: true },
  'Ledger 1.9.0': { text: invalidHeader, offchain: invalidHeader, legacy: true, v1: invalidMessage },
  'Ledger, newest': { text: invalidHeader, offchain: true, legacy: true },
  'Ledger with a length field': { text: invalidHeader, offchain: true, hasLength: true, legacy: true },
  Trezor: { offchain: true, legacy: true, v1: 'Unsupported transaction version' },
  'Ledger adapter': { legacy: true },
  'Off-chain version 0': { offchain: 'Unsupported message version', versions: [0] },
};

/**
 * Returns a wallet with the behaviour of a device. It names nothing outside itself, so a page can run its source.
 * `sign(kind, bytes)` is the key behind it.
 */
export function imitate ({ name, device, address }, sign) {
  const utf8 = (text) => new TextEncoder().encode(text);
  const ask = async (kind, bytes) => {
    if (device[kind] !== true) throw Object.assign(new Error(device[kind] ?? `${kind} is not offered`), { code: -32603 });
    return Uint8Array.from(await sign(kind, [...bytes]));
  };

  const signMessage = async ({ message }) => [{ signedMessage: message, signature: await ask('text', message) }];
  const signTransaction = async ({ transaction }) =>
    [{ signedTransaction: await ask(transaction[0] === 0x81 ? 'v1' : 'legacy', transaction) }];
  const signOffchainMessage = async ({ message, requiredSigners: [key] }) => {
    const text = utf8(message);
    const length = device.hasLength ? [text.length & 255, text.length >> 8] : [];
    const signed = Uint8Array.of(255, ...utf8('solana offchain'), 1, 1, ...key, ...length, ...text);
    return [{ signedOffchainMessage: signed, signature: await ask('offchain', signed) }];
  };

  const supportedMessageVersions = device.versions ?? [1];
  const features = {
    ...(device.text && { 'solana:signMessage': { signMessage } }),
    ...(device.offchain && { 'solana:signOffchainMessage': { supportedMessageVersions, signOffchainMessage } }),
    ...(device.legacy && { 'solana:signTransaction': { supportedTransactionVersions: ['legacy', 0], signTransaction } }),
  };
  const chains = ['solana:mainnet', 'solana:devnet', 'solana:testnet'];
  const accounts = [{ address, chains, features: Object.keys(features) }];
  return { name, chains, accounts: [], features: { ...features, 'standard:connect': { connect: async () => ({ accounts }) } } };
}

/** Returns the `sign` of `imitate` for a signer. */
export const keyOf = (signer) => async (kind, list) => {
  const message = Uint8Array.from(list);
  return [...await (kind === 'legacy' ? signer.signTransaction(message) : signer.sign({ message }))];
};

/** Returns the wallet of a device that holds a signer's key. */
export const walletOf = (name, signer) => imitate({ name, device: devices[name], address: signer.address }, keyOf(signer));
