// A page that pays through the peers. It needs only network.json beside it, and a bundler:
//
//   npx esbuild app.js --bundle --format=esm --outfile=page.js
import { webRTCDirect } from '@libp2p/webrtc';
import {
  canSignIntents, connectWallet, createParadoxClient, createWebStore, describeMissingEntry, describeStatus, watchWallets,
} from '@phantom-paradox/client';
import { connectGossip } from '@phantom-paradox/gossip';

const $ = (id) => document.getElementById(id);
let signer, client;

async function connect () {
  const answer = await fetch('network.json');
  if (!answer.ok) throw new Error('Put the network file beside this page, as network.json.');

  const network = await answer.text();
  const gossip = await connectGossip({ network, transports: [webRTCDirect()] });
  return createParadoxClient({ network, store: createWebStore(localStorage), ...gossip.transport });
}

$('wallets').textContent = 'No wallet yet: install one that can sign messages.';
watchWallets((wallet) => {
  if (!Object.keys(wallet.features).some((name) => name.startsWith('solana:'))) return;
  const button = document.createElement('button');
  button.textContent = canSignIntents(wallet) ? `Connect ${wallet.name}` : `${wallet.name} cannot sign a text`;
  button.disabled = !canSignIntents(wallet);
  button.onclick = () => tell(async () => {
    signer = await connectWallet(wallet);
    $('pay').querySelector('button').disabled = false;
  });
  if (!$('wallets').querySelector('button')) $('wallets').textContent = '';
  $('wallets').append(button);
});

// All presses with one reference are one payment, also after a reload.
$('pay').onsubmit = (event) => {
  event.preventDefault();
  const { to, amount, reference } = Object.fromEntries(new FormData(event.target));
  tell(async () => {
    $('progress').textContent = 'Looking for nodes…';
    client ??= await connect();

    $('progress').textContent = 'Read the text in your wallet, and sign it.';
    const sent = await client.pay({ signer, to, mint: 'TUSD', amount, reference });
    const earlier = sent.resumed ? ' This is the earlier payment with that reference.' : '';
    for await (const status of client.follow(sent)) $('progress').textContent = describeStatus(status) + earlier;
  });
};

async function tell (task) {
  const form = $('pay').querySelector('fieldset');
  form.disabled = true;
  try {
    await task();
  } catch (error) {
    $('progress').textContent = describeMissingEntry(error) ?? error.message;
  }
  form.disabled = false;
}
