"""Decides the fate of a wish: it keeps its nonce until a receipt shows who used it.

`step` is pure. docs/spec/wishes.md explains its words, and the rows of docs/spec/vectors/wishes.json define it."""

from dataclasses import dataclass, replace
from typing import Literal

from ._status import Status

Stage = Literal["new", "uncertain", "refused", "stalled", "barred", "taken", "foreign", "paid", "lost"]
Renews = tuple[Literal["expired", "dropped", "lost", "fee"], ...]
Action = Literal[
    "send", "seek", "renew", "sign_new",
    "report", "report_pending", "report_uncertain", "report_foreign", "report_conflict", "report_paid", "report_unpaid",
]  # fmt: skip


@dataclass(frozen=True)
class Wish:
    """What is known of a wish. `renews` has the ends after which the running call may sign again."""

    stage: Stage
    renews: Renews = ()
    cancel: bool = False


@dataclass(frozen=True)
class Repeat:
    """The caller makes the call again."""

    renews: Renews = ()


@dataclass(frozen=True)
class Correct:
    """The caller gives a reference other content."""


@dataclass(frozen=True)
class Restart:
    """The program sends what its earlier runs have left."""


@dataclass(frozen=True)
class OtherKey:
    """Another key asks for the reference of a session key's wish. `told` is the node's word on that wish."""

    told: Literal["dropped", "unknown", "live"]


@dataclass(frozen=True)
class Hint:
    """A node's word, which may be false."""

    says: Literal[
        "unsent", "silence", "held", "settled", "session_over", "expired", "nonce_used", "equivocation", "refusal",
        "dropped", "stalled", "foreign", "left_over", "unanswered", "wrong_fee",
    ]  # fmt: skip


@dataclass(frozen=True)
class Proof:
    """What the client has verified about the nonce of a wish. `status` is that of the intent which has the nonce."""

    shows: Literal["own", "other"]
    status: Status


Event = Repeat | Correct | Restart | OtherKey | Hint | Proof
Step = tuple[Wish, list[Action]]

# The stages that no hint changes, with their reports.
_FINAL: dict[Stage, Action] = {"paid": "report_paid", "lost": "report_unpaid", "foreign": "report_foreign"}


def step(wish: Wish, event: Event) -> Step:
    """Returns what a wish is after an event, and what the client must do."""
    match event:
        case Repeat():
            return _repeat(wish, event)
        case Correct() | Hint() if wish.stage in _FINAL:
            return wish, [_FINAL[wish.stage]]
        case Correct():
            return replace(wish, stage="refused"), ["seek", "renew"]
        case Restart():
            return wish, ["send"] if wish.stage == "uncertain" else []
        case OtherKey():
            return _other_key(wish, event)
        case Hint():
            return _hint(wish, event)
        case Proof():
            return _proof(wish, event)


def _repeat(wish: Wish, call: Repeat) -> Step:
    if wish.stage == "lost" and "lost" in call.renews:
        return _sign_new(wish)
    if wish.stage in _FINAL:
        return wish, [_FINAL[wish.stage]]
    return replace(wish, renews=call.renews), ["send"]


def _other_key(wish: Wish, call: OtherKey) -> Step:
    if call.told == "dropped" and wish.stage != "paid":
        return _sign_new(wish)
    if call.told == "unknown" and wish.stage == "barred":
        return _sign_new(wish)
    return wish, ["report_conflict"]


def _hint(wish: Wish, hint: Hint) -> Step:
    # A refusal says nothing about an earlier sending.
    may_have_arrived = wish.stage in ("uncertain", "stalled", "taken")
    refused = wish if may_have_arrived else replace(wish, stage="refused")
    # A caller who is told of a refusal may give the wish up, so no restart sends it.
    told_refused = replace(wish, stage="stalled") if wish.stage == "uncertain" else refused

    match hint.says:
        case "expired" if "expired" in wish.renews:
            return _renewed(wish, wish.stage), ["renew"]
        case "unsent" | "expired":
            return (refused, ["report"]) if wish.stage in ("new", "refused") else (wish, ["report_uncertain"])
        case "unanswered":
            return replace(wish, stage="uncertain"), []
        case "silence":
            return replace(wish, stage="uncertain"), ["report_uncertain"]

        case "session_over" if may_have_arrived:
            return replace(wish, stage="stalled"), ["report"]
        case "session_over" if wish.stage != "refused":
            return replace(wish, stage="barred"), ["report"]
        case "wrong_fee" if "fee" in wish.renews:
            return _renewed(wish, refused.stage), ["renew"]
        case "session_over" | "refusal" | "wrong_fee":
            return told_refused, ["report"]
        case "nonce_used" | "equivocation" if wish.cancel and wish.stage == "new":
            return refused, ["report"]
        case "nonce_used":
            return refused, ["seek", "report_uncertain"]
        case "equivocation":
            return told_refused, ["seek", "report"]

        case "dropped" if "dropped" in wish.renews:
            return _renewed(wish, "refused"), ["seek", "renew"]
        case "dropped":
            return replace(wish, stage="refused"), ["seek", "report"]
        case "stalled":
            return replace(wish, stage="stalled"), ["report"]
        case "left_over" if "expired" in wish.renews:
            return _renewed(wish, "stalled"), ["renew"]

        case "foreign" if wish.stage == "new":
            return replace(wish, stage="foreign"), ["report_foreign"]
        case "held" | "left_over" | "foreign":
            return replace(wish, stage="taken"), ["report"]
        case "settled":
            return replace(wish, stage="taken"), ["seek", "report_pending"]


def _proof(wish: Wish, proof: Proof) -> Step:
    if proof.shows == "own" and wish.stage == "foreign":
        return wish, ["report_foreign"]
    if proof.shows == "own" or wish.stage == "paid":
        return replace(wish, stage="paid"), ["report_paid"]

    if "lost" in wish.renews:
        return _sign_new(wish)
    return replace(wish, stage="lost"), ["report_unpaid"]


def _renewed(wish: Wish, stage: Stage) -> Wish:
    """Returns a wish that its call has signed again under its nonce, which a call does only once."""
    return replace(wish, stage=stage, renews=("lost",) if "lost" in wish.renews else ())


def _sign_new(wish: Wish) -> Step:
    return replace(wish, stage="new", renews=()), ["sign_new"]
