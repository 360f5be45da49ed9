// Follows a player's purchases to their ends. Each stays in the outbox while it can settle, so that
// after a reload or a lost answer the player does not buy a second item by mistake.
import {
  PARADOX_ERROR__CLIENT__DROPPED,
  PARADOX_ERROR__CLIENT__REFUSED,
  isParadoxError,
  parseIntentText,
  parseSignature,
} from '@phantom-paradox/core';

/** @import { Abortable, OpenAsk, OutboxRecord, ParadoxClient } from '@phantom-paradox/client' */
/** @import { SignedIntent, Signer } from '@phantom-paradox/core' */

/**
 * @typedef {'bought' | 'lost' | 'failed' | 'open' | 'ended'} Outcome A lost purchase has found its
 *   offer gone. An open one can still settle. Of an ended one, no node shows the result.
 */

// How long a purchase is followed, in addition to the network's window.
const timeoutMs = 120_000;

// The nodes' clocks may be this far behind.
const clockMarginSeconds = 60;

const offerIsGone = ['ask_taken', 'unknown_ask', 'not_the_owner'];

const sentences = {
  bought: 'Your earlier purchase has gone through. Press Buy again only if you want another.',
  lost: 'That one has just been sold or withdrawn. You paid nothing.',
  failed: 'The purchase did not go through. You paid nothing.',
  open: 'Your purchase is not decided yet, and may still go through.',
  ended:
    'Your purchase has ended, and its result is unknown. Check your items before you buy again.',
};

/** Tells a player why a press of Buy has bought nothing. */
export class NotBought extends Error {
  /** @param {Outcome} outcome of this purchase, or of an earlier one of the same kind */
  constructor(outcome) {
    super(sentences[outcome]);
    this.outcome = outcome;
  }
}

export class Purchases {
  #client;
  #signer;
  #onRival;

  /**
   * @param {ParadoxClient} client
   * @param {Signer} signer
   * @param {() => void} onRival is called when a purchase waits behind another for its offer
   */
  constructor(client, signer, onRival) {
    this.#client = client;
    this.#signer = signer;
    this.#onRival = onRival;
  }

  /**
   * Signs one purchase, unless its offer is gone.
   * @param {OpenAsk} offer
   * @param {string} kind
   * @returns {Promise<Outcome>}
   */
  async make(offer, kind) {
    const options = this.#timeLimit();
    const { item, from, amount, created } = offer.ask;
    const open = await this.#client.asks({ item, from, show: 'buyable' }, options);
    if (!open.some(({ ask }) => ask.amount === amount && ask.created === created)) return 'lost';

    const reference = this.#prefix(kind) + offer.id;
    const wish = { signer: this.#signer, ask: offer, reference };
    let signed;
    try {
      ({ signed } = await this.#client.buy(wish, options));
    } catch (error) {
      // Once there is a signature, only a refusal by all nodes shows that nothing is paid.
      const refusal = refusalOf(error);
      const [record] = await this.#records(reference);
      if (record?.sig && !refusal) return this.#conclude(reference, this.#signedOf(record));

      await this.#client.forget(reference);
      if (refusal) return outcomeOf(refusal);
      throw error;
    }
    return this.#conclude(reference, signed);
  }

  /**
   * Waits for the earlier purchases, and signs nothing. It throws unless all have paid nothing.
   * @param {string} [kind] by default all kinds
   */
  async finish(kind) {
    for (const record of await this.#records(this.#prefix(kind))) {
      if (!record.sig) {
        await this.#client.forget(record.reference);
        continue;
      }

      const outcome = await this.#conclude(record.reference, this.#signedOf(record));
      if (outcome !== 'lost' && outcome !== 'failed') throw new NotBought(outcome);
    }
  }

  /** Cancels the open purchases. One that is faster than its cancel is reported as by `finish`. */
  async cancel() {
    for (const record of (await this.#records(this.#prefix())).filter(({ sig }) => sig)) {
      const options = this.#timeLimit();
      const wish = { signer: this.#signer, intent: this.#signedOf(record) };
      try {
        await this.#client.waitFor(await this.#client.cancel(wish, options), 'settled', options);
        await this.#client.forget(record.reference);
      } catch (error) {
        const isTooLate =
          isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) ||
          isParadoxError(error, PARADOX_ERROR__CLIENT__DROPPED);
        if (!isTooLate) throw error;
      }
    }
    await this.finish();
  }

  /**
   * @param {string} reference
   * @param {SignedIntent} signed
   * @returns {Promise<Outcome>}
   */
  async #conclude(reference, signed) {
    const outcome = await this.#follow(signed, this.#timeLimit()).catch((error) =>
      console.warn(`${error}`),
    );
    if (!outcome) return 'open';

    await this.#client.forget(reference);
    return outcome;
  }

  /**
   * Returns the end of a purchase, if it comes in time.
   * @param {SignedIntent} signed
   * @param {Abortable} options
   * @returns {Promise<Outcome | undefined>}
   */
  async #follow(signed, options) {
    for await (const status of this.#client.follow(signed, options)) {
      if (status.confirmed || 'accepted' in status) return 'bought';
      if (status.state === 'dropped') return outcomeOf(status.why.code);

      if (status.state === 'unknown') {
        const outcome = await this.#sendAgain(signed, options);
        if (outcome) return outcome;
      } else if (status.why?.stalled) {
        break;
      } else if (status.why && offerIsGone.includes(status.why.code)) {
        this.#onRival(); // It can still win until the other has settled.
      }
    }
    return undefined;
  }

  /**
   * Sends a signature that no node knows, and returns its end if it has one.
   * @param {SignedIntent} signed
   * @param {Abortable} options
   * @returns {Promise<Outcome | undefined>}
   */
  async #sendAgain(signed, options) {
    if (signed.expires < Date.now() / 1000 - clockMarginSeconds) return 'ended';

    // This is read first: if the purchase itself has ended the offer, sending it then shows that.
    const offer = signed.kind === 'buy' && (await this.#client.status(signed.ask, options));
    const hasOfferEnded = offer && (offer.state === 'settled' || offer.state === 'dropped');

    try {
      await this.#client.send(signed, options);
      return undefined;
    } catch (error) {
      const refusal = refusalOf(error);
      if (refusal === 'nonce_used') return 'ended';
      if (refusal === 'ask_taken' || (refusal && hasOfferEnded)) return 'lost';

      // This node may be behind, while another has the purchase from the first try.
      throw error;
    }
  }

  /** @param {string} [kind] */
  #prefix(kind) {
    return `buy ${this.#signer.address} ${kind ? `${kind} ` : ''}`;
  }

  /** @param {string} prefix */
  async #records(prefix) {
    return (await this.#client.outbox()).filter(({ reference }) => reference.startsWith(prefix));
  }

  /**
   * @param {OutboxRecord} record
   * @returns {SignedIntent}
   */
  #signedOf({ text, sig = '', form }) {
    const intent = parseIntentText(this.#client.network, text);
    return { ...intent, sig: parseSignature(sig), ...(form && { form }) };
  }

  #timeLimit() {
    const windowMs = Number(this.#client.file.params.max_wait_ms);
    return { signal: AbortSignal.timeout(timeoutMs + windowMs) };
  }
}

/**
 * Returns the code of a refusal, unless some node has not answered and may have the intent.
 * @param {unknown} error
 */
function refusalOf(error) {
  const isRefused = isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED);
  return isRefused && error.context.unanimous ? error.context.code : undefined;
}

/** @param {string} code */
function outcomeOf(code) {
  return offerIsGone.includes(code) ? 'lost' : 'failed';
}
