// A Wallet Standard wallet of the tests' own, for pages in headless Chromium. It can also sign other bytes than it was asked to.
import { readFile } from 'node:fs/promises';

import { createKeypairSigner } from '@phantom-paradox/core';

const ghost = () => {
  const wallet = {
    name: 'Ghost', version: '1.0.0', icon: 'data:image/svg+xml,', chains: ['solana:devnet'], accounts: [],
    features: {
      'standard:connect': { connect: async () => ({ accounts: [{ address: window.ghostAddress, publicKey: new Uint8Array(32), chains: [], features: window.ghostFeatures ?? ['solana:signMessage'] }] }) },
      'solana:signMessage': {
        signMessage: async ({ message }) => {
          const signed = window.ghostAlters ? new Uint8Array([...message, 33]) : message;
          return [{ signedMessage: signed, signature: Uint8Array.from(await window.ghostSign([...signed])) }];
        },
      },
    },
  };
  if (window.ghostTransacts === 'sends') {
    wallet.features['solana:signAndSendTransaction'] = {
      signAndSendTransaction: async ({ transaction }) => [{ signature: Uint8Array.from(await window.ghostSignTransaction([...transaction])) }],
    };
  } else if (window.ghostTransacts) {
    wallet.features['solana:signTransaction'] = {
      signTransaction: async ({ transaction }) => [{ signedTransaction: Uint8Array.from(await window.ghostSignTransaction([...transaction])) }],
    };
  }
  const register = ({ register: add }) => add(wallet);
  window.addEventListener('wallet-standard:app-ready', (event) => register(event.detail));
  window.dispatchEvent(new CustomEvent('wallet-standard:register-wallet', { detail: register }));
};

/**
 * Gives the pages of a browser tab a wallet with the key of a keypair file. With `prompt`, it signs transactions too, and awaits that before each signature.
 * With `send` as well, it only signs those that it sends by that function.
 */
export async function addWallet (page, file, { prompt, send } = {}) {
  const signer = createKeypairSigner(JSON.parse(await readFile(file, 'utf8')));
  await page.exposeFunction('ghostSign', async (bytes) => {
    await prompt?.('intent');
    return [...await signer.sign({ message: Uint8Array.from(bytes), text: '' })];
  });
  if (prompt) {
    await page.exposeFunction('ghostSignTransaction', async (bytes) => {
      await prompt('transaction');
      const signed = await signer.signTransaction(Uint8Array.from(bytes));
      await send?.(signed);
      return [...(send ? signed.slice(1, 65) : signed)];
    });
    await page.addInitScript((how) => { window.ghostTransacts = how; }, send ? 'sends' : 'signs');
  }
  await page.addInitScript((key) => { window.ghostAddress = key; }, signer.address);
  await page.addInitScript(ghost);
}
