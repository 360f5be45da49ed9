// A page that pays with a Wallet Standard wallet. The network file lies beside it, and is what it believes; nodes come from the
// address: ?node=https://…&node=https://…
import { canSignIntents, connectWallet, createParadoxClient, createWebStore, describeStatus, watchWallets } from '@phantom-paradox/client';

const $ = (id) => document.getElementById(id);
const network = await (await fetch('network.json')).text();
const client = createParadoxClient({ nodes: new URLSearchParams(location.search).getAll('node'), network, store: createWebStore(localStorage) });
let signer;

$('wallets').textContent = 'No wallet yet: install one that can sign messages.';
watchWallets((wallet) => {
  if (!Object.keys(wallet.features).some((name) => name.startsWith('solana:'))) return;
  const button = document.createElement('button');
  button.textContent = canSignIntents(wallet) ? `Connect ${wallet.name}` : `${wallet.name} cannot sign a text`;
  button.disabled = !canSignIntents(wallet);
  button.onclick = () => tell(async () => {
    signer = await connectWallet(wallet);
    $('pay').querySelector('button').disabled = false;
    await showBalance();
  });
  if (signer === undefined && !$('wallets').querySelector('button')) $('wallets').textContent = '';
  $('wallets').append(button);
});

async function showBalance () {
  const { entries } = await client.wallet(signer.address);
  $('balance').textContent = entries.map((e) => `${e.spendable} base units of ${e.symbol}`).join(', ') || 'nothing: deposit first';
}

// Filling in the form makes an order with a reference. The tab keeps it through a reload, so all presses of an unchanged form pay once.
let order = JSON.parse(sessionStorage.getItem('order'));
for (const input of $('pay').querySelectorAll('input')) input.value = order?.[input.name] ?? '';

$('pay').oninput = () => {
  order = { ...Object.fromEntries(new FormData($('pay'))), reference: crypto.randomUUID() };
  sessionStorage.setItem('order', JSON.stringify(order));
};

$('pay').onsubmit = (event) => {
  event.preventDefault();
  tell(async () => {
    $('progress').textContent = 'Read the text in your wallet, and sign it.';
    const sent = await client.pay({ signer, mint: 'TUSD', ...order, renew: 'unpaid' });
    const earlier = sent.resumed ? ' This is the earlier payment. For another, fill in the form again.' : '';
    for await (const status of client.follow(sent.id)) $('progress').textContent = describeStatus(status) + earlier;
    await showBalance();
  });
};

// The message of an error contains the remedy. After a lost connection, pressing the button again sends the same payment.
async function tell (task) {
  try {
    await task();
  } catch (error) {
    $('progress').textContent = error.message;
  }
}
