// Performs the actions of the rule for one call. Only `decide` chooses when a wish is signed again.
import {
  PARADOX_ERROR__CLIENT__REFUSED, PARADOX_ERROR__CLIENT__UNCERTAIN, ParadoxError,
  isKeypairSigner, isParadoxError, parseIntentText, signIntent, signingKey,
} from '@phantom-paradox/core';
import type { Intent, Network, SignedIntent } from '@phantom-paradox/core';

import { isTaken, tolerance } from './bidstatus.js';
import type { Inquiry } from './bidstatus.js';
import { duplicateOf, withDuplicate } from './duplicates.js';
import { keepNonceOf } from './holds.js';
import { allowing, atRate } from './lowerfee.js';
import { secretName } from './names.js';
import type { Nonces } from './nonces.js';
import { asFailedOpening } from './openings.js';
import type { OutboxRecord, OutboxStore } from './outbox.js';
import { decide } from './outboxstate.js';
import type { Action, Event, Fate, Report } from './outboxstate.js';
import { feeIn, isOf, isSameWish } from './plan.js';
import type { SentIntent, WishPlan } from './plan.js';
import { Search, ownProof } from './proofs.js';
import type { Finding } from './proofs.js';
import { withoutUndone } from './receipts.js';
import {
  attemptOf, attemptsOf, canDouble, draftOf, fateOf, inStage, isFailedOpening, isSigned, isUnfinished, signaturesOf, signedOf, withAttempt,
} from './records.js';
import { advisesRenewal, hintOfRefusal, hintOfState, isSilence, isVerdict, outcomeOf, refusalIn, uncertainError } from './reports.js';
import type { Word } from './reports.js';
import type { Sender } from './sender.js';
import { counted, uncount } from './sendings.js';
import { Overtaken, isOvertaken } from './shared.js';
import type { Claims, SharedOutbox, Turn } from './shared.js';
import { abortable, timeoutSignal } from './signals.js';
import { isStalled } from './status.js';
import type { IntentStatus } from './status.js';
import { Survey, conflictWith, doubtIn, doubtOfAge, otherKeyEvent, statusesOf } from './survey.js';
import type { KnownStatus } from './survey.js';
import { objectionTo } from './witnesses.js';

// How long a call waits for nodes that only get a copy of its intent, in milliseconds.
const spreadWait = 1_000;

/** The parts of the outbox that a call uses. */
export interface CourseParts {
  readonly sender: Sender;
  readonly nonces: Nonces;
  /** Is told of the record with which a call ends. */
  readonly onReport: (record: OutboxRecord) => void;
}

/** The result of a call, or nothing if the next action must follow. */
type Outcome = Promise<SentIntent | undefined>;

/** A Call takes one wish from its arguments to its report. */
export class Call {
  /** The status that has proven the wish paid. */
  settled: KnownStatus | undefined;
  private readonly network: Network;
  private readonly store: OutboxStore;
  private readonly shared: SharedOutbox | undefined;
  private readonly began: number;
  // Each public method sets the record and the fate before the first event.
  private record!: OutboxRecord;
  private fate!: Fate;
  private word: Word = new Error('no node was asked');
  private survey: Survey | undefined;
  /** What each node has said of the record's signatures. */
  private readonly heard: IntentStatus[] = [];
  private found: Finding | undefined;
  private prepared: Outcome | undefined;
  private lookedUp: Promise<void> | undefined;
  private hasWaited = false;
  // How the last call of an opening has ended that this one repeats without a reference.
  private opening: 'failed' | 'uncertain' | undefined;
  private hasTakenNonce = false;
  // The nodes' rate, if the last draft has a lower fee for it than the file gives.
  private lowerRate: bigint | undefined;
  private isFeeRefused = false;
  // The id that the store had when this call last read or wrote the record.
  private storedId: string | undefined;
  // What a shared store has of the wish, and the turn that the last draft was checked for.
  private revision: string | undefined;
  private turn: Turn | undefined;

  /** A restart has no plan, and the rule lets it sign nothing. */
  constructor(
    private readonly parts: CourseParts,
    private readonly inquiry: Inquiry,
    private readonly reference: string,
    private readonly plan?: WishPlan,
  ) {
    this.network = inquiry.settings.network;
    this.store = inquiry.settings.store;
    this.shared = inquiry.settings.shared;
    this.began = inquiry.settings.clock.now();
  }

  /** Makes the first call of a wish. */
  begin(): Outcome {
    const { renew, kind } = this.plan!;
    this.fate = { stage: 'new', cancel: kind === 'cancel', renews: renew === 'unpaid' ? ['lost'] : [] };
    return this.signNew();
  }

  /** Sends what an earlier run has left, if the rule wants that. */
  restart(kept: OutboxRecord): Outcome {
    this.load(kept);
    return this.on({ call: 'restart' });
  }

  /** Continues a stored wish. One without a reference of its caller stays unfinished until a node has it. */
  async repeat(kept: OutboxRecord): Outcome {
    const plan = this.plan!;
    if (plan.kind === 'session' && plan.reference === undefined) {
      this.opening = isFailedOpening(kept) ? 'failed' : 'uncertain';
    }
    this.load({ ...kept, named: kept.named || (this.opening === undefined && !isUnfinished(kept)) });
    if (!isOf(this.network, kept, plan)) {
      return this.takeOver();
    }
    if (!isSigned(kept)) {
      return !kept.yielded && this.intent.expires > (await this.inquiry.now()) ? this.send() : this.begin();
    }
    if (this.record.named !== kept.named) {
      await this.write(this.record);
    }

    try {
      this.survey = await Survey.of(this.inquiry, this.record, this.heard);
      await this.reviewReceipt(this.survey.statuses);
      return await this.on(this.survey.repeat(plan));
    } catch (error) {
      if (!isSilence(error) || this.fate.stage === 'new') {
        throw error;
      }
      return this.on({ hint: 'unsent' }, error);
    }
  }

  private load(record: OutboxRecord): void {
    this.record = record;
    this.storedId = record.id;
    this.revision = record.revision;
    this.fate = fateOf(this.network, record);
  }

  private get intent(): Intent {
    return parseIntentText(this.network, this.record.text);
  }

  /** Whether the record differs from the plan only in its session key. */
  private get isOfOtherKey(): boolean {
    const { intent } = this;
    const key = signingKey(intent);
    return key !== intent.from && key !== this.plan!.signer.address &&
      isSameWish(this.network, this.plan!.build(intent.nonce, intent.created, key), intent);
  }

  /** Handles a reference whose record is not of the plan. */
  private async takeOver(): Outcome {
    const statuses = this.isOfOtherKey ? await statusesOf(this.inquiry, this.record, true, this.heard).catch(() => undefined) : undefined;
    await this.reviewReceipt(statuses ?? []);
    if (statuses === undefined) {
      return this.perform('report_conflict');
    }

    await (statuses.some(isTaken) ? undefined : this.refuseIfAged());
    const doubted = statuses.every((s) => s.state === 'dropped') ? signaturesOf(this.network, this.record) : [];
    return (await this.objection(doubted)) ? this.perform('report_conflict') : this.on(otherKeyEvent(statuses));
  }

  private async reviewReceipt(statuses: readonly IntentStatus[]): Promise<void> {
    const undone = await withoutUndone(this.inquiry, this.record, statuses);
    await (undone && this.write(undone));
  }

  /** Returns why the nodes' word is not enough for a signature that no nonce ties to some earlier ones. */
  private async objection(doubted: readonly SignedIntent[]): Promise<Error | undefined> {
    const advice = 'if that lasts, ask an archive, and forget the reference only if it is not paid';
    return this.record.receipt
      ? new Error(`it was seen settled, which no node shows now (${advice})`)
      : objectionTo(this.inquiry, doubted, this.heard, this.began);
  }

  /** Gives an event to the rule, and performs its actions until one ends the call. */
  private async on(event: Event, word = this.word): Outcome {
    const { actions, ...fate } = decide(this.fate, event);
    this.fate = fate;
    this.word = word;

    for (const action of actions) {
      const sent = await this.perform(action);
      if (sent !== undefined) {
        return sent;
      }
    }
    return undefined;
  }

  private async perform(action: Action): Outcome {
    switch (action) {
      case 'send':
        return this.send();
      case 'seek':
        return this.seek();
      case 'renew':
        return this.renew();
      case 'sign_new':
        return this.signNew();
      case 'report_conflict':
        throw await conflictWith(this.inquiry, this.record, this.isOfOtherKey);
      default:
        return this.report(action);
    }
  }

  /** Sends the stored signature, unless a node has one or it has expired. */
  private async send(): Outcome {
    const { survey } = this;
    if (this.opening && survey?.known !== undefined && isStalled(survey.known)) {
      // It can still settle, so only the receipt of its cancel gives the repeat another nonce.
      await this.prepare();
      await this.plan!.withdraw?.(this.intent);
      return this.on({ hint: 'dropped' });
    }
    if (survey?.known !== undefined) {
      return this.onStatus(survey.known, survey.isLeftOver);
    }

    const doubt = await survey?.doubt();
    if (this.plan?.kind === 'session' && doubt === undefined) {
      await this.prepare(); // It throws if another approval has given the key a session.
    }
    if (survey?.hasExpired || (this.opening && survey)) { // The repeat of an opening gets its whole lifetime.
      return doubt === undefined ? this.on({ hint: 'expired' }, survey.expiry()) : (await this.seek()) ?? Promise.reject(doubt);
    }

    if (this.record.sig === undefined) {
      await this.sign(await this.redraft());
    } else {
      await this.keep(this.outgoing(inStage(this.record, 'uncertain')));
    }
    return this.submit(this.fate.stage !== 'refused');
  }

  private async seek(): Outcome {
    const refusal = refusalIn(this.word);
    const signatures = signaturesOf(this.network, this.record);
    if (this.fate.renews.includes('lost')) {
      await this.plan?.release?.(signatures);
    }

    const search = new Search(this.inquiry, signatures, this.record.omitted, refusal?.detail);
    const waits = !this.hasWaited && (this.fate.renews.includes('lost') || refusal?.code === 'nonce_used');
    const found = await (waits ? search.decisive() : search.find());
    this.found = found;
    this.hasWaited ||= waits && found !== undefined;

    if (found === undefined && refusal?.code === 'nonce_used') {
      this.word = doubtIn(await statusesOf(this.inquiry, this.record).catch(() => []), this.record) ?? this.word;
    }

    // Workers of one outbox have met on the nonce, which must not end a payment. Its repeat takes another.
    const hasLost = found?.proof?.proof === 'other';
    if (hasLost && this.plan?.kind === 'pay' && (await this.shared?.hasSigned(found.status.id))) {
      if (!this.hasTakenNonce) {
        this.fate = { ...this.fate, renews: ['lost'] };
      } else if (!this.fate.renews.includes('lost')) {
        return undefined;
      }
    }
    return found?.isOwn ? this.onStatus(found.status) : found?.proof && this.on(found.proof);
  }

  private async renew(): Outcome {
    const { inquiry, intent: old } = this;

    // A node may have kept the signature whose fee it has refused, so a failure does not mean that nothing is paid.
    const doubt = (error: unknown): never => {
      throw this.isFeeRefused && isParadoxError(error) ? uncertainError(this.record, error) : error;
    };

    // A wallet is not asked for a signature that a proof makes useless.
    const { isFree } = await inquiry.nonces(old.from, signingKey(old)).catch(doubt);
    const sent = isFree(old.nonce) ? undefined : await this.seek();
    if (sent !== undefined) {
      return sent;
    }

    // A new signature drops the receipt, which alone shows the use of a session key's nonce for good.
    await this.refuseIfAged();
    const [first = old] = signaturesOf(this.network, this.record);
    const objection = 'signer' in old && (this.record.receipt || first.expires <= (await inquiry.now())) && (await this.objection([]));
    if (objection) {
      throw uncertainError(this.record, objection);
    }

    if ((await inquiry.now()) <= old.created) {
      await inquiry.settings.clock.sleep(1000, inquiry.signal); // Within one second, the bytes would be the same.
    }
    await this.draft(this.plan!.nonce ?? old.nonce).then((draft) => this.sign(draft)).catch(doubt);
    return this.submit(false);
  }

  /** Throws if no nonce may tie a further signature to those of the record. */
  private async refuseIfAged(): Promise<void> {
    const doubt = doubtOfAge(this.network, this.record, await this.inquiry.now());
    if (doubt !== undefined) {
      throw doubt;
    }
  }

  /** Signs the wish under a free nonce. */
  private async signNew(): Outcome {
    const { network, reference, inquiry } = this;
    const plan = this.plan!;
    await this.lookUp(); // Other calls of the key wait while this one drafts.
    const other = await this.prepare();
    if (other !== undefined) {
      return this.adopt(other);
    }

    // The stored draft holds its nonce while the wallet signs. A shared store gets the signature at once, so that a
    // worker which dies leaves nothing that another cannot send. A key in this process needs no draft either, except where
    // the second write is what notices another tab.
    const named = plan.reference !== undefined;
    const signsAtOnce = this.shared || (named && inquiry.settings.store.isBuiltIn && isKeypairSigner(plan.signer));
    const name = { secret: { name: secretName() }, plain: {}, none: { name: '' } }[plan.naming];
    const reserve = async (nonce: bigint): Promise<Intent> => {
      const draft = await this.draft(nonce);
      const record = { reference, wish: plan.wish, named, ...name, known: false, ...draftOf(network, draft) };
      await (signsAtOnce ? this.sign(draft, record, { nonce: plan.nonce === undefined }) : this.keep(record));
      return draft;
    };
    const draft = await (plan.nonce === undefined
      ? this.parts.nonces.take(plan.from, plan.signer.address, reserve, inquiry.signal, plan)
      : this.parts.nonces.admit(plan, inquiry.signal).then(() => reserve(plan.nonce!)));
    this.hasTakenNonce = true;

    if (!isSigned(this.record)) {
      await this.sign(draft).catch(async (error: unknown) => {
        await (named ? undefined : this.store.delete(reference)); // The caller cannot continue it, so its nonce is free again.
        throw error;
      });
    }
    return this.submit(false);
  }

  /** Runs the plan's look-up, once per call. */
  private lookUp(): Promise<void> {
    const { nodes, signal } = this.inquiry;
    return this.lookedUp ??= (async () => {
      await (this.plan!.takesLowerFee && nodes.rates.refresh(() => nodes.committees(signal)));
      await this.plan!.lookUp?.();
    })();
  }

  /** Returns a draft of the wish, at the nodes' rate if the plan allows that. */
  private build(nonce: bigint, created: bigint): Intent {
    const { nodes } = this.inquiry;
    const usual = this.plan!.build(nonce, created);
    const rate = this.plan!.takesLowerFee && !this.isFeeRefused ? nodes.rates.lower(nodes.order()) : undefined;
    const draft = atRate(usual, rate);
    this.lowerRate = feeIn(draft) === feeIn(usual) ? undefined : rate;
    return draft;
  }

  /** Runs the plan's preparation, once per call. */
  private prepare(): Outcome {
    const { prepare, build } = this.plan!;
    return this.prepared ??= (async () => prepare?.(build(1n, await this.inquiry.now())))();
  }

  /** Lets an intent that a node has stand for the wish. */
  private async adopt(sent: SentIntent): Outcome {
    const { reference } = this;
    const named = this.plan!.reference !== undefined;
    this.record = { reference, wish: this.plan!.wish, named, known: false, ...attemptOf(this.network, sent.signed) };
    return this.on({ hint: 'held' }, sent);
  }

  /** Returns the caller's wish with the nonce and the time of a stored draft. Anyone who can write the store can edit its text. */
  private async redraft(): Promise<Intent> {
    await this.lookUp();
    const { nonce, created } = this.intent;
    const now = await this.inquiry.now();
    return this.build(this.plan!.nonce ?? nonce, created > now + tolerance ? now : created);
  }

  private async draft(nonce: bigint): Promise<Intent> {
    await this.lookUp();
    let draft = this.build(nonce, await this.inquiry.now());
    while (!this.shared && !this.parts.nonces.claimBytes(draft, this.reference)) {
      await this.inquiry.settings.clock.sleep(1000, this.inquiry.signal);
      draft = this.build(nonce, draft.created + 1n);
    }

    this.turn = (await this.plan!.check?.(draft)) ?? undefined;
    return draft;
  }

  private async sign(draft: Intent, record = this.record, claims: Claims = {}): Promise<void> {
    // A wallet can ignore the signal, and the store's other clients wait for this call.
    const { signal } = this.inquiry;
    const signing = signIntent(allowing(this.network, this.lowerRate), this.plan!.signer, draft, { signal });
    signing.catch(() => undefined);
    const signed = await abortable(signing, signal);

    if (this.lowerRate !== undefined) {
      this.fate = { ...this.fate, renews: [...this.fate.renews, 'fee'] };
    }

    const attempt = attemptOf(this.network, signed);
    await this.write(this.outgoing(withAttempt(this.network, record, attempt), record), { ...claims, signature: true, turn: this.turn });
  }

  /** Returns a record as it is stored before a sending. */
  private outgoing(next: OutboxRecord, last = this.record): OutboxRecord {
    return this.shared && next.named && 'signer' in parseIntentText(this.network, next.text) ? counted(next, last, 1) : next;
  }

  /**
   * Stores a record if it has changed. On a shared store, a call also writes before it sends and before it reports a
   * failure, so that it never reports a refusal of what another worker has sent meanwhile.
   */
  private async keep(record: OutboxRecord, isSuccess = false): Promise<void> {
    if ((this.shared && !isSuccess) || JSON.stringify(record) !== JSON.stringify(this.record)) {
      await this.write(record);
    }
  }

  private async write(record: OutboxRecord, claims?: Claims): Promise<void> {
    const { shared, revision } = this;
    if (shared === undefined) {
      await this.refuseIfReplaced();
      await this.store.set(record);
      this.storedId = record.id;
    } else {
      this.revision = (await shared.write({ ...record, ...(revision && { revision }) }, claims)).revision;
    }
    this.record = record;
  }

  /** Throws if the reference has got another intent since it was read. No lock keeps the tabs of a web store apart. */
  private async refuseIfReplaced(): Promise<void> {
    const stored = this.inquiry.settings.store.isBuiltIn ? undefined : await this.store.get(this.reference);
    if (stored !== undefined && stored.id !== this.storedId) {
      throw new Overtaken();
    }
  }

  /** Gives the last signature to the nodes, and their answer to the rule. */
  private submit(resumed: boolean): Outcome {
    const signed = signedOf(this.network, attemptsOf(this.record).at(-1)!);
    return this.parts.sender.send(signed, this.inquiry.signal, this.record).then(
      async ({ foreign, ...taken }) => {
        this.parts.nonces.note(signed, this.record.named);
        await this.spread(signed, taken);
        return this.on(foreign && this.fate.stage === 'new' ? { hint: 'foreign' } : hintOfState(taken.state), { ...taken, signed, resumed });
      },
      (error: unknown) => this.onFailure(error),
    );
  }

  /** Gives a repeated signature to the other nodes that have just denied it, since the one that took it may keep it to itself. */
  private async spread(signed: SignedIntent, { id, node, state }: Pick<SentIntent, 'id' | 'node' | 'state'>): Promise<void> {
    const denials = this.heard.filter((s) => s.id === id && s.state === 'unknown' && s.node !== node);
    if (state === 'pending' && denials.length > 0) {
      const sharing = this.inquiry.nodes.share(signed, denials.map((s) => s.node), this.inquiry.signal);
      await abortable(sharing, timeoutSignal(spreadWait)).catch(() => undefined);
    }
  }

  private async onFailure(error: unknown): Outcome {
    if (isParadoxError(error, PARADOX_ERROR__CLIENT__UNCERTAIN)) {
      // A node that says `pruned` may still have the receipt of another intent with the nonce.
      const sent = isVerdict(error) ? await this.seek() : undefined;
      return sent ?? this.on({ hint: 'silence' }, error);
    }
    const refusal = refusalIn(error);
    if (refusal === undefined) {
      throw error;
    }

    const hint = hintOfRefusal(refusal.code);
    if (hint.hint === 'wrong_fee' && this.fate.renews.includes('fee')) {
      this.isFeeRefused = true;
      this.inquiry.nodes.rates.distrust();
    }

    let unanimous = refusal.unanimous && (this.fate.stage === 'new' || this.fate.stage === 'refused');
    if (!refusal.unanimous) {
      await this.on({ hint: 'unanswered' });
    } else if (this.shared && hint.hint === 'session_over') {
      const record = await uncount(this.shared, this.record, this.inquiry.signal);
      if (record !== undefined) {
        this.load(record);
        unanimous &&= this.fate.stage === 'barred';
      }
    }
    return this.on(hint, new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...refusal, unanimous }, { cause: (error as Error).cause }));
  }

  /** Gives the verified status of one of the wish's signatures to the rule. */
  private onStatus(status: KnownStatus, isLeftOver = false): Outcome {
    const { id, node, state } = status;
    const signed = (status.successor ? undefined : status.intent) ?? signedOf(this.network, attemptsOf(this.record).find((a) => a.id === id)!);

    this.settled = state === 'settled' ? status : undefined;
    const held = isLeftOver ? 'left_over' : 'held';
    const resumed = 'id' in this.word && this.word.id === id ? this.word.resumed : true;
    return this.on(ownProof(status) ?? { hint: state === 'dropped' ? state : held }, { id, node, state, signed, resumed });
  }

  /** Stores the stage, and ends the call. Until here the record is stored as uncertain, in case the call is cut off. */
  private async report(report: Report): Promise<SentIntent> {
    const { fate, reference } = this;
    const outcome = outcomeOf(report, this.record, this.word, fate);
    const isSent = !(outcome instanceof Error);
    const staged = inStage({ ...this.record, ...(isSent && { known: true }) }, fate.stage);
    const isSuccess = isSent && outcome.state !== 'dropped';

    // Other workers must not send what a caller knows as refused, whatever its stage.
    const marked = this.shared && refusalIn(outcome) ? { ...staged, failed: true } : staged;
    const record = this.shared && fate.stage === 'stalled' ? counted(marked, this.record, 0) : marked;

    // The job of a payment without a reference can come back after a restart, so only a call with its reference finishes it.
    const staysUnfinished = this.plan === undefined && record.known && isUnfinished(this.record) && canDouble(this.intent);

    // A generated reference is needed only by the caller whose error names it.
    const isNeeded = record.named || this.plan === undefined || this.plan.reference !== undefined || report === 'report_uncertain';

    // An opening stays for the repeat of a failure, and for the caller whom an earlier error has given its reference.
    const isFailed = this.plan?.kind === 'session' && !record.named && !isSuccess && (this.opening === 'failed' || !isNeeded);
    const stays = isNeeded || isFailed || this.opening === 'uncertain';
    const ended = isFailed
      ? asFailedOpening(record, this.inquiry.settings.clock.now())
      : { ...record, named: record.named || (isNeeded && record.known) };
    const kept = staysUnfinished ? this.record : ended;
    await (!stays && isSuccess && keepNonceOf(this.inquiry.settings, record));
    await (stays ? this.keep(kept, isSuccess) : this.store.delete(reference)).catch((cause: unknown) => {
      if (!isOvertaken(cause)) {
        throw uncertainError(record, new Error(`the store failed: ${String(cause)}`, { cause }));
      }
      if (!isSuccess) {
        throw cause;
      }
    });
    this.parts.onReport(kept);

    if (advisesRenewal(outcome, report)) {
      const twin = await duplicateOf(this.inquiry, signaturesOf(this.network, record), record.omitted, this.found).catch(() => undefined);
      throw twin === undefined ? outcome : withDuplicate(outcome, twin);
    }
    if (outcome instanceof Error) {
      throw outcome;
    }
    return { ...outcome, reference };
  }
}
