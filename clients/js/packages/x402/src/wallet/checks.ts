// Finds what would keep a wallet from buying, before its configuration is written. In a host, its owner would see only a tool that is missing or fails.
import { Account, canPay, renewalOf, restOf } from './account.js';
import { ownersKeyError } from './config.js';
import type { Config, Listing } from './config.js';
import { sellersOf } from './sellers.js';
import { openStorage } from './storage.js';
import { brief } from './texts.js';

// How long the nodes may take for all questions, in milliseconds.
const nodeTimeout = 15_000;

const flagOf = ({ kind, name }: Listing): string => `--${kind === 'api' ? 'api' : 'seller'} ${name}`;

/** Returns one line for each fault. It signs nothing. */
export async function findFaults(config: Config): Promise<string[]> {
  const faultOf = (subject: string) => (error: unknown) => [`${subject}: ${brief(error)}`];
  const faults = await Promise.all([
    faultsOnNetwork(config).catch(faultOf('--node')),
    openStorage(config).then(({ close }) => close()).then(() => [], faultOf('the wallet cannot start')),
    ...sellersOf(config, () => undefined).map((seller) => seller.check().then(() => [], faultOf(`${flagOf(seller.listing)} at ${seller.listing.url.href}`))),
  ]);
  return faults.flat();
}

async function faultsOnNetwork(config: Config): Promise<string[]> {
  const { wallet, signer, mint: { symbol }, sellers } = config;
  const account = new Account(config);
  const signal = AbortSignal.timeout(nodeTimeout);
  if (await account.isOwnersKey(signal)) {
    return [ownersKeyError().message];
  }

  const faults: string[] = [];
  const session = await account.session(signal);
  if (session === undefined) {
    faults.push(`--key: ${signer.address} has no settled session of ${wallet} in ${symbol}; give it one with \`paradox budget set\``);
  } else if (!session.actions.includes('pay') || !session.actions.includes('cancel')) {
    faults.push('--key: its session does not allow both pay and cancel; revoke it, and open one that does');
  } else if (restOf(session) === 0n && renewalOf(session) === undefined) {
    faults.push('--key: its session is spent, and does not renew; give it a new budget');
  }

  if (!(await account.funds(wallet, signal))) {
    faults.push(`--wallet: ${wallet} has no ${symbol} in the vault; deposit some with \`paradox deposit\``);
  }

  for (const seller of sellers) {
    if ((await account.funds(seller.payee, signal)) === undefined) {
      faults.push(`${flagOf(seller)}: ${seller.payee} has no entry for ${symbol}, so it cannot be paid; ask the seller for its payee's address`);
    } else if (session !== undefined && !canPay(session, seller.payee)) {
      faults.push(`${flagOf(seller)}: ${seller.payee} is not a payee of the budget; add it to --to of \`paradox budget set\``);
    }
  }
  return faults;
}
