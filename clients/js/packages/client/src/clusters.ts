// Solana's clusters as wallets name them, and how a wallet gets a transaction to each.
import type { NetworkFile, Signer } from '@phantom-paradox/core';

/** A client, or its settings. */
interface OfNetwork {
  readonly file: NetworkFile;
}

// The Wallet Standard's names of the public clusters, by their genesis hashes.
const chains: Readonly<Record<string, string>> = {
  '5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d': 'solana:mainnet',
  EtWTRABZaYq6iMfeYKouRu166VU2xqa1wcaWoxPkrZBG: 'solana:devnet',
  '4uhcVJyU9pJkvQyS88uRDiswHXSCkY3zQawwpjk2NsNY': 'solana:testnet',
};

/** Returns the Wallet Standard's name of a network's cluster. */
export const chainOf = ({ file }: OfNetwork): string => chains[file.cluster] ?? 'solana:localnet';

/**
 * Marks the `signTransaction` of a wallet that ignores `chain` there, and refuses what would fail on mainnet. MetaMask
 * does (src/wallet.ts of @metamask/solana-wallet-standard 0.6.0). The mark is on the function, so that a program which
 * wraps it with checks of its own is never bypassed.
 */
export function markIfMainnetOnly<F extends object>(walletName: string, signTransaction: F): F {
  return walletName.startsWith('MetaMask') ? Object.assign(signTransaction, { mainnetOnly: true }) : signTransaction;
}

const isMainnetOnly = ({ signTransaction }: Signer): boolean => 'mainnetOnly' in Object(signTransaction);

/** Reports whether a wallet must send its transactions itself, rather than have a node pass them on. */
export function sendsItself(signer: Signer, network: OfNetwork): boolean {
  const mustSwitch = isMainnetOnly(signer) && ['solana:devnet', 'solana:testnet'].includes(chainOf(network));
  return signer.signAndSendTransaction !== undefined && (signer.signTransaction === undefined || mustSwitch);
}

/** Reports whether a wallet is expected to refuse all transactions of a network, since it cannot see its chain. */
export function refusesCluster(signer: Signer, network: OfNetwork): boolean {
  return isMainnetOnly(signer) && chainOf(network) === 'solana:localnet';
}
