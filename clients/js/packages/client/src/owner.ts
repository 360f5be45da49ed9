// The steps that keep a wallet's older signatures from undoing its newer ones (docs/decisions/0053-superseded-intents.md).
import { PARADOX_ERROR__CLIENT__DROPPED, PARADOX_ERROR__CLIENT__REFUSED, ParadoxError, intentId, isParadoxError, parseIntentId } from '@phantom-paradox/core';
import type { AskIntent, BuyIntent, Intent, IntentId, Key, RevokeIntent, SessionIntent, SignedIntent, Signer } from '@phantom-paradox/core';

import { fetchAsks } from './asks.js';
import type { OpenAsk } from './asks.js';
import type { Settings } from './config.js';
import type { Follower } from './follow.js';
import type { Nodes } from './nodes.js';
import { askNonces } from './nonces.js';
import { isSpent, listedSessions, readSession, unsettledSessions } from './sessions.js';
import type { Session } from './sessions.js';
import { throwIfAborted } from './signals.js';
import { fetchStatus, isStalled } from './status.js';
import type { IntentStatus } from './status.js';
import { isUnreadable, keepUnreadable } from './unreadable.js';
import type { SentIntent } from './plan.js';

// The live sessions that a wallet can have (docs/spec/batch.md).
const maxSessions = 16;

// In seconds.
const clockTolerance = 30n;

/** The parts of a client that an owner uses. */
export interface OwnerParts {
  readonly settings: Settings;
  readonly nodes: Nodes;
  readonly follower: Follower;
  readonly cancel: (intent: Intent) => Promise<SentIntent>;
  readonly revoke: (key: Key) => Promise<SentIntent>;
}

/** The status of a session or a revoke that has not ended. */
type Change = IntentStatus & { readonly state: 'pending' | 'accepted'; readonly intent: SignedIntent<SessionIntent | RevokeIntent> };

/** The sessions of a wallet, and its unsettled sessions and revokes of one key. */
interface Changes {
  readonly listed: Session[];
  /** The unsettled sessions of all keys. */
  readonly unsettled: { readonly key: Key; readonly isStanding: boolean }[];
  readonly opens: Change[];
  readonly revokes: Change[];
  /** Set if an intent of a later format is left out. */
  readonly unreadable: Error | undefined;
}

const isHeld = (s: IntentStatus): boolean => s.state === 'accepted' || s.confirmed !== undefined;

/** Reports whether a cancel is refused because its intent has ended or is being cancelled. */
export const isTooLate = (error: unknown): boolean =>
  isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) && ['nonce_used', 'equivocation'].includes(error.context.code);

const termsOf = (i: SessionIntent): string =>
  [i.mint, i.maxVolume, i.expires - i.created, i.actions.filter((a) => a !== 'cancel'), i.ends && i.ends - i.created, i.period, i.payees, i.replaces].join(';');

/** Reports whether a listed session makes its node refuse another, even if the clocks differ. */
const excludes = (s: Session, draft: SessionIntent): boolean =>
  s.key === draft.to && s.mint === draft.mint && !s.confirmed && !s.revoke && !isSpent(s) && s.expires > draft.created + clockTolerance;

/** An Owner acts for one call of a wallet's own key. */
export class Owner {
  constructor(
    private readonly parts: OwnerParts,
    private readonly signer: Signer,
    private readonly signal: AbortSignal | undefined,
  ) {}

  /** Returns the unsettled opening that a draft repeats. Without one, it makes room for the session. */
  async beforeSession(draft: SessionIntent): Promise<SentIntent | undefined> {
    const { listed, unsettled, opens, revokes } = await this.changes(draft.to);
    const live = listed.filter((s) => s.expires > draft.created);
    const current = live.find((s) => s.key === draft.to && s.mint === draft.mint);

    // A second revoke that has found no session would end the new one.
    await this.cancelAll(revokes.filter(isStalled));

    const hasRunOut = (s: Change): boolean => isHeld(s) && current?.confirmed === true && isSpent(current);
    const isRevoked = (s: Change): boolean => revokes.some((r) => !isStalled(r) && r.intent.created >= s.intent.created);
    const isOver = (s: Change): boolean => isStalled(s) || s.intent.expires <= draft.created || hasRunOut(s) || isRevoked(s);
    const first = opens.find((s) => termsOf(s.intent as SessionIntent) === termsOf(draft) && !isOver(s));
    if (first !== undefined) {
      return { id: first.id, signed: first.intent, reference: '', node: first.node, state: first.state, resumed: true };
    }

    if (listed.some((s) => excludes(s, draft))) {
      await this.withhold(draft);
    }

    // A revoke ends all sessions of its key, and cancels the pending ones.
    const isIdle = (key: Key): boolean => live.every((s) => s.key !== key || isSpent(s)) && !unsettled.some((s) => s.key === key && s.isStanding);
    const spent = live.find(({ key }) => key !== draft.to && isIdle(key));
    const makesRoom = current === undefined && live.length >= maxSessions && spent !== undefined;
    if (makesRoom) {
      await this.settles((await this.parts.revoke(spent.key)).id);
    }

    // The key may have just been revoked. During either wait, another approval can give it a session.
    const hasWaited = await this.awaitOrder().catch(() => throwIfAborted(this.signal));
    if ((makesRoom || hasWaited === true) && (await this.changes(draft.to)).listed.some((s) => excludes(s, draft))) {
      await this.withhold(draft);
    }
    return undefined;
  }

  /** Lets a second pass if the next nonce is below a used one, because within one second the nonces decide which intent is later. */
  private async awaitOrder(): Promise<boolean> {
    const mustWait = (await askNonces(this.parts.nodes, this.signer.address, this.signer.address, this.signal)).taken.size > 0;
    if (mustWait) {
      await this.parts.settings.clock.sleep(1000, this.signal);
    }
    return mustWait;
  }

  /** Throws the refusal of a second session if every node would. A node could keep its signature, and renew the key with it later. */
  private async withhold(draft: SessionIntent): Promise<void> {
    const answers = await this.parts.nodes.askAll({ path: `/api/wallets/${this.signer.address}?limit=1`, signal: this.signal }, (a) => listedSessions(a).map(readSession));
    if (answers.every(({ answer }) => answer.some((s) => excludes(s, draft)))) {
      const id = intentId(this.parts.settings.network, draft);
      const detail = `key ${draft.to} has a session in this mint; revoke it first`;
      throw new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { node: answers[0]!.node, id, code: 'session_exists', field: 'to', detail, closing: false, unanimous: true });
    }
  }

  /** Cancels the pending sessions of a key. If that leaves nothing to revoke, it returns the last cancel. */
  async beforeRevoke(key: Key): Promise<SentIntent | undefined> {
    const { listed, opens, unreadable } = await this.changes(key);
    const isListed = listed.some((s) => s.key === key);

    // With prompt_sessions a node takes the revoke of a pending session, which must then open for the revoke to settle.
    const prompt = this.parts.settings.file.params.prompt_sessions !== undefined;
    const kept = prompt && !isListed ? (opens.find(isHeld) ?? opens.find((s) => s.state === 'pending' && s.why === undefined)) : undefined;
    // Of several, a leader may have taken any, so none is spared.
    const cancel = await this.cancelAll(opens.filter((s) => (s !== kept || opens.length > 1) && !isHeld(s)));
    if (unreadable !== undefined) {
      throw unreadable;
    }
    if (isListed || kept !== undefined) {
      return undefined;
    }

    const opened = await Promise.all(opens.map((s) => this.settles(s.id)));
    return opened.includes(true) ? undefined : cancel;
  }

  /** Cancels the wallet's asks for the item of a buy that date from before it last parted with that. */
  async beforeBuy(draft: BuyIntent): Promise<undefined> {
    const { intent: ask } = await this.status(draft.ask);
    return ask?.kind === 'ask' && ask.from !== draft.from ? this.cancelOldAsks(ask) : undefined;
  }

  /** Does the same for the item of another wallet's ask. */
  async cancelOldAsks(ask: AskIntent): Promise<undefined> {
    const own = await this.asksFor(ask);
    if (own[0] !== undefined) {
      const { parted } = await this.lastSale(own[0].ask.item);
      const all = await Promise.all(own.map(async ({ id, ask: intent }) => ({ intent, status: await this.status(id) })));
      await this.cancelAll(all.filter(({ intent, status }) => isStalled(status) || intent.created <= parted));
    }
    return undefined;
  }

  /** Cancels the wallet's asks for an item that is outside the vault. A failure is only reported, since a deposit needs no intent. */
  async beforeDeposit(item: string): Promise<void> {
    try {
      await this.cancelAll((await this.asksFor({ item })).map(({ ask: intent }) => ({ intent })));
    } catch (cause) {
      throwIfAborted(this.signal);
      this.parts.settings.onNotice({ node: '', error: new Error('old asks for the item may not be cancelled', { cause }) });
    }
  }

  private async asksFor({ item, quantity }: Pick<AskIntent, 'item' | 'quantity'>): Promise<OpenAsk[]> {
    return quantity === undefined ? fetchAsks(this.parts.settings, this.parts.nodes, { from: this.signer.address, item, show: 'all' }, this.signal) : [];
  }

  /** Returns the time of the wallet's last settled sale of an item, or 0, once a new ask can follow the buy that has brought it back. */
  async beforeAsk({ item, created }: AskIntent): Promise<number> {
    const { parted, confirmed } = await this.lastSale(item);
    if (confirmed >= created) {
      await this.awaitOrder();
    }
    return parted;
  }

  /**
   * Returns the time of the height in which the wallet last sold an item, or 0. It covers the sales for which a node has no cutoff.
   * `confirmed` is the same for a wallet that has bought the item back in the open height.
   */
  private lastSale(item: string): Promise<{ parted: number; confirmed: number }> {
    return this.parts.nodes.ask({ path: `/api/items/${item}?limit=200`, signal: this.signal, accept: [404] }, (a) => {
      const confirmed = a.has('confirmed_parted') ? a.number('confirmed_parted') : 0;
      if (a.has('parted') && a.key('owner') === this.signer.address) { // the history omits a sale and a return within one height
        return { parted: a.number('parted'), confirmed };
      }
      const owners = a.has('history') ? a.objects('history') : [];
      const next = owners[owners.findIndex((o, k) => k > 0 && o.key('owner') === this.signer.address) - 1];
      return { parted: next?.has('time') === true ? next.number('time') : 0, confirmed };
    });
  }

  /** Returns the wallet's sessions, and its unsettled sessions and revokes of a key. */
  async changes(key: Key): Promise<Changes> {
    const { listed, unsettled, revoking } = await this.parts.nodes.ask({ path: `/api/wallets/${this.signer.address}?limit=1`, signal: this.signal }, (a) => ({
      listed: listedSessions(a).map(readSession),
      unsettled: unsettledSessions(a).map((s) => ({ id: s.text('id'), key: s.key('key'), isStanding: s.has('nonce') })),
      revoking: a.texts('pending_revokes'),
    }));
    const ids = [...unsettled.filter((s) => s.key === key).map((s) => s.id), ...revoking];

    const found = { session: [] as Change[], revoke: [] as Change[] };
    let unreadable: Error | undefined;
    for (const id of ids) {
      const status = await this.status(parseIntentId(id)).catch(keepUnreadable);
      if (isUnreadable(status)) {
        unreadable = status;
        continue;
      }

      const { intent: i, state } = status;
      if ((i?.kind === 'session' || i?.kind === 'revoke') && i.from === this.signer.address && i.to === key && state !== 'dropped') {
        found[i.kind].push((state === 'settled' ? { ...status, state: 'accepted' } : status) as Change); // the list is from before its height
      }
    }
    return { listed, unsettled, opens: found.session, revokes: found.revoke, unreadable };
  }

  /** Cancels intents, and returns the last cancel. It skips those that have ended or are being cancelled. */
  async cancelAll(list: readonly { readonly intent: Intent }[]): Promise<SentIntent | undefined> {
    let last: SentIntent | undefined;
    for (const { intent } of list) {
      try {
        last = await this.parts.cancel(intent);
      } catch (error) {
        if (!isTooLate(error)) {
          throw error;
        }
      }
    }
    return last;
  }

  /** Waits for the end of one intent, without its successors, and reports whether it has settled. */
  async settles(id: IntentId): Promise<boolean> {
    try {
      await this.parts.follower.waitFor(id, 'settled', this.signal, true);
      return true;
    } catch (error) {
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__DROPPED) || isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) {
        return false;
      }
      throw error;
    }
  }

  /** Asks what became of an intent. */
  status(id: IntentId): Promise<IntentStatus> {
    return fetchStatus(this.parts.settings, this.parts.nodes, id, this.signal);
  }
}
