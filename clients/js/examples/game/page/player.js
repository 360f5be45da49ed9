// What a player does with money: stake, buy, bid, sell and cash out. It needs no browser.
import {
  PARADOX_ERROR__CLIENT__CANNOT_PAY,
  PARADOX_ERROR__CLIENT__REFUSED,
  PARADOX_ERROR__SIGNER__NOT_SPONSORED,
  feeOf,
  isParadoxError,
  mintOf,
  parseAmount,
} from '@phantom-paradox/core';

import { NotBought, Purchases } from './purchases.js';
import { Shop } from './shop.js';

/** @import { CanPayStep, CanPayWish, FeePayer, ParadoxClient } from '@phantom-paradox/client' */
/** @typedef {ReturnType<typeof import('../server.js').view>} View */
/** @typedef {View['auctions'][number]} Auction */
/** @typedef {'awaitSettlement' | 'requestWithdrawal' | 'awaitWithdrawal' | 'withdraw'} CashStep */
/** @typedef {CanPayStep | CashStep | 'awaitRival'} Step */

const sessionSeconds = 86_400;
const prepareTimeoutMs = 300_000;
const withdrawalTimeoutMs = 900_000;

// With this many lamports, a wallet can pay for any of its transactions without the sponsor.
const selfPayingLamports = 4_000_000n;

/** The least bid of an auction, and the step by which bids rise. */
export const startingPrice = '0.5';

/** Begins the server's answer if the sponsor has refused, and has not just been slow or down. */
export const refusalPrefix = 'The sponsor does not pay for this: ';

export class Player {
  /** Set from the opening of a session until the older ones are revoked. */
  #hasRenewed = false;
  #revoking = Promise.resolve();

  /**
   * @param {object} parts
   * @param {ParadoxClient} parts.client
   * @param {typeof import('../server.js').config} parts.config
   * @param {import('@phantom-paradox/core').Signer} parts.signer
   * @param {(action: string, body?: object) => Promise<any>} parts.post calls the game's server
   * @param {(step: Step) => void} parts.onStep is called before each step, and can throw to refuse
   */
  constructor({ client, config, signer, post, onStep }) {
    this.client = client;
    this.config = config;
    this.signer = signer;
    this.post = post;
    this.onStep = onStep;
    this.address = signer.address;
    this.token = mintOf(client.network, config.mint);
    this.shop = new Shop(client.network, config, this.address);
    this.purchases = new Purchases(client, signer, () => this.onStep('awaitRival'));
  }

  /** @returns {Promise<View>} */
  async view() {
    const view = await this.post('view');

    // A revoke makes the network settle, which would delay the stakes. So it waits for the match.
    if (this.#hasRenewed && view.match) {
      this.#hasRenewed = false;
      this.#revoking = this.#revokeSpareSessions().catch(console.warn);
    }
    return view;
  }

  /** Returns what the player can spend, what is set aside for a withdrawal, and the cups. */
  async balance() {
    const options = { signal: AbortSignal.timeout(10_000) };
    const wallet = await this.client.wallet(this.address, options);
    const { entries, items, confirmedItems = items } = wallet;
    const entry = entries.find(({ mint }) => mint === this.token.mint);
    return {
      items: confirmedItems.filter((item) => item.startsWith(`${this.config.studio}/`)),
      funds: entry?.confirmed ?? entry?.spendable ?? 0n,
      requested: entry?.requested ?? 0n,
    };
  }

  /** Returns the player's SOL, own tokens and withdrawal on Solana. */
  async onChain() {
    const { lamports, mints } = await this.client.vaultWallet(this.address);
    return { lamports, ...mints.find(({ mint }) => mint === this.token.mint) };
  }

  async cups() {
    return (await this.balance()).items;
  }

  /**
   * Returns what a stake or a bid first deposits from the player's own tokens.
   * @param {bigint} amount
   * @param {{ funds: bigint, tokens: bigint }} holdings
   */
  depositFor(amount, { funds, tokens }) {
    const missing = amount + feeOf(this.client.network, amount) - funds;
    if (missing <= 0n || tokens < missing) return 0n;

    const topUp = parseAmount(this.config.limit, this.token);
    const wanted = topUp > missing ? topUp : missing;
    return wanted < tokens ? wanted : tokens;
  }

  /** @param {bigint} [deposit] the deposit that the player has seen */
  async play(deposit) {
    await this.#revoking;
    await this.#prepare(BigInt(this.config.stake), deposit, await this.post('planStake'));
    await this.post('play', { amount: this.config.stake });
  }

  /**
   * @param {Auction} auction
   * @param {bigint} [deposit] the deposit that the player has seen
   */
  async bid({ id, next }, deposit) {
    await this.#prepare(BigInt(next), deposit);
    await this.post('bid', { id, amount: next });
  }

  /** Returns the cheapest offer of each kind of cup that the player can buy. */
  offers() {
    return this.shop.offers();
  }

  /**
   * Buys with the wallet's own key, so it needs no session. It signs nothing while an earlier
   * purchase of the kind can still settle.
   * @param {import('@phantom-paradox/client').OpenAsk & { kind?: string }} offer
   * @param {bigint} [deposit] the deposit that the player has seen
   */
  async buy(offer, deposit) {
    const kind = offer.kind ?? offer.ask.item;
    await this.purchases.finish(kind);
    await this.#prepare(offer.ask.amount, deposit, { spare: [] });

    const outcome = await this.purchases.make(offer, kind);
    if (outcome !== 'bought') throw new NotBought(outcome);
  }

  /**
   * @param {string} item
   * @returns {ReturnType<typeof import('../display.js').cupState>}
   */
  cupState(item) {
    return this.post('cupState', { item });
  }

  /** @param {string} item */
  async auction(item) {
    const { mint, duration } = this.config;
    const page = ''; // Only the game reads the link, so it needs no wallet page.
    const terms = { item, mint, duration, least: startingPrice, step: startingPrice, page };
    const { link } = await this.client.openLot({ signer: this.signer, ...terms });
    await this.post('list', { link });
  }

  /**
   * Sells only to the bid that the seller sees. A high one that is withdrawn at the last moment
   * must not hand the cup to a low one.
   * @param {Auction} auction
   */
  async sell({ link, bids }) {
    const wish = { signer: this.signer, lot: link, bids: [bids[0].link] };
    const { sale, skipped } = await this.client.closeLot(wish);
    if (!sale) throw new Error(`The bid has failed: ${skipped[0].reason}.`);
  }

  /**
   * Moves the balance to the player's own token account, or finishes an earlier withdrawal.
   * It returns the amount.
   */
  async cashOut() {
    // The sponsor is asked first, so that no money is set aside which the player cannot take.
    const feePayer = await this.post('checkCashOut').then(
      () => this.#sponsor(),
      (refusal) => this.#requireOwnSol(refusal.message),
    );
    const wish = { signer: this.signer, mint: this.config.mint, feePayer };

    const { withdrawal } = await this.onChain();
    if (!withdrawal) {
      this.onStep('awaitSettlement');
      const amount = await this.#settledFunds();

      this.onStep('requestWithdrawal');
      await this.client.requestWithdrawal({ ...wish, amount });
    }

    this.onStep('awaitWithdrawal');
    const released = await this.#awaitWithdrawal();

    this.onStep('withdraw');
    await this.client.withdraw(wish);
    return released.amount;
  }

  /** Returns the balance once the vault holds it. Fresh winnings cannot be requested before. */
  #settledFunds() {
    return waitFor('Your winnings have not settled yet. Cash out later.', async () => {
      const { funds } = await this.balance();
      if (funds === 0n) throw new Error('You have nothing to cash out.');

      const { entry } = await this.onChain();
      return entry && entry.holds >= funds ? funds : undefined;
    });
  }

  #awaitWithdrawal() {
    let wasSeen = false;
    return waitFor('Your money is not released yet. Finish cashing out later.', async () => {
      const { withdrawal } = await this.onChain();
      if (wasSeen && !withdrawal) throw new Error('The withdrawal was cancelled or taken already.');

      wasSeen = withdrawal !== undefined;
      return withdrawal?.ready ? withdrawal : undefined;
    });
  }

  /**
   * Runs before each payment. It asks the wallet only if something is missing.
   * @param {bigint} amount
   * @param {bigint} [deposit]
   * @param {{ key?: string, spare: string[] }} [plan] the session; by default the server's choice
   */
  async #prepare(amount, deposit, plan) {
    const cost = { amount, topUp: deposit || this.config.limit };
    await this.#revoking;
    const { key, spare } = plan ?? (await this.post('planSession', { amount: `${amount}` }));

    try {
      await this.#ensureCanPay(cost, key, this.#sponsor());
    } catch (error) {
      if (isParadoxError(error, PARADOX_ERROR__SIGNER__NOT_SPONSORED)) {
        await this.#requireOwnSol(error.context.detail);
        await this.#ensureCanPay(cost, key, undefined);
      } else if (isSessionLimit(error) && spare.length > 0) {
        // The wallet can have no further key, so it renews an old one, which takes a settlement.
        await this.#ensureCanPay(cost, spare[0], this.#sponsor());
      } else if (
        isParadoxError(error, PARADOX_ERROR__CLIENT__CANNOT_PAY) &&
        error.context.missing
      ) {
        throw new Error(this.config.cannotAfford.replaceAll('{wallet}', this.address));
      } else {
        throw error;
      }
    }
  }

  /**
   * @param {{ amount: bigint, topUp: bigint | string }} cost
   * @param {string | undefined} key the key that needs a session, if any
   * @param {FeePayer | undefined} feePayer
   */
  async #ensureCanPay({ amount, topUp }, key, feePayer) {
    const { mint, limit, stake, gift } = this.config;
    const total = amount + feeOf(this.client.network, amount);
    const isGiftEnough = amount <= BigInt(stake) || total <= parseAmount(gift, this.token);

    /** @type {CanPayWish} */
    const wish = {
      signer: this.signer,
      mint,
      amount,
      feePayer,
      topUp,
      fund: isGiftEnough ? () => this.#askForGift(total) : undefined,
      onStep: this.onStep,
      ...(key && {
        session: {
          key,
          maxVolume: total + parseAmount(limit, this.token),
          actions: ['pay', 'buy', 'cancel'],
          lifetime: sessionSeconds,
        },
      }),
    };

    const signal = AbortSignal.timeout(prepareTimeoutMs);
    const steps = await this.client.ensureCanPay(wish, { signal });
    if (steps.includes('openSession')) this.#hasRenewed = true;
  }

  /**
   * Asks for the starting balance. It is refused also if it has arrived since the balance was read.
   * @param {bigint} total is what the player needs.
   */
  async #askForGift(total) {
    try {
      await this.post('gift');
    } catch (error) {
      if ((await this.balance()).funds < total) throw error;
    }
  }

  /** Frees keys for later renewals. The newest session stays, and so do those with a bid. */
  async #revokeSpareSessions() {
    const { spare } = await this.post('planSession', { amount: '0' });
    for (const key of spare) {
      const signal = AbortSignal.timeout(prepareTimeoutMs);
      await this.client.revokeSession({ signer: this.signer, key }, { signal });
    }
  }

  /** @returns {FeePayer | undefined} */
  #sponsor() {
    if (!this.config.sponsor) return undefined;
    return {
      address: this.config.sponsor,
      signTransaction: async (bytes) => Uint8Array.from(await this.post('sponsor', [...bytes])),
    };
  }

  /**
   * Throws unless the wallet can pay for what the sponsor has not.
   * @param {string} reason
   * @returns {Promise<undefined>}
   */
  async #requireOwnSol(reason) {
    const { lamports } = await this.onChain();
    if (lamports >= selfPayingLamports) return;

    if (reason.startsWith(refusalPrefix)) {
      throw new Error(`${reason}. To go on without it, send 0.005 SOL to ${this.address}.`);
    }
    throw new Error(`The sponsor is not available right now (${reason}). Try again in a moment.`);
  }
}

/** @param {unknown} error */
function isSessionLimit(error) {
  return (
    isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) &&
    error.context.code === 'too_many_sessions'
  );
}

/**
 * Polls once a second until there is a result.
 * @template Result
 * @param {string} timeoutMessage
 * @param {() => Promise<Result | undefined>} poll
 */
async function waitFor(timeoutMessage, poll) {
  const deadline = Date.now() + withdrawalTimeoutMs;
  while (Date.now() < deadline) {
    const result = await poll();
    if (result) return result;
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
  throw new Error(timeoutMessage);
}
