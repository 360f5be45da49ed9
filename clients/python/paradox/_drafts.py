"""Checks that a transaction which a node has built is one move with the vault (docs/spec/vault.md)."""

import hashlib
import io
from dataclasses import dataclass
from typing import NamedTuple

from .encoding import unbase58
from .errors import EncodingError
from .network import NetworkFile

_BUDGET = unbase58("ComputeBudget111111111111111111111111111111", 32)
_TOKEN = unbase58("TokenkegQfeZyiNwAJbNbGKPFXCWuBvf9Ss623VQ5DA", 32)
_TOKEN_2022 = unbase58("TokenzQdBNbLqP5VEhdkAS6EPFLC1PHnBqCXEpPxuEb", 32)
_ASSOCIATED = unbase58("ATokenGPvbdGVxr1b2hvZbsiqW5xWH25efTNsLJA8knL", 32)
_MEMO = unbase58("MemoSq4gqABAXKb96qnH8TysNcWxMyWCqXgDLGmfcHr", 32)
_SYSTEM = bytes(32)
_TAGS = {"open": 2, "deposit": 3, "request": 4, "cancel": 5, "withdraw": 6, "close": 17}
_ITEM_TAGS = {"deposit": 13, "request": 14, "cancel": 15, "withdraw": 16}
_DELEGATE = b"\x0c"
_TRANSFER = b"\x02\0\0\0"
# The most that a closing may send to the entry's payer, and a sponsor to the wallet for an item's rent, in lamports.
_MAX_TOP_UP = 890_880
_MAX_ITEM_RENT = 4_043_760
# Solana's limits on the compute units and the bytes of a transaction.
_MAX_UNITS = 1_400_000
_MAX_BYTES = 1232
_FIELD = 2**255 - 19
_CURVE_D = -121665 * pow(121666, -1, _FIELD)


@dataclass(frozen=True)
class Move:
    """What a transaction must do. `payer` is the wallet, or its sponsor."""

    name: str
    wallet: bytes
    payer: bytes
    mint: bytes
    item: bool = False
    entry: int = 0
    amount: int = 0
    max_priority_fee: int = 0


class _Call(NamedTuple):
    program: bytes
    data: bytes
    accounts: tuple[bytes, ...]

    def begins(self, other: _Call) -> bool:
        """Reports whether another call is this one, perhaps with further accounts."""
        return self == other._replace(accounts=other.accounts[: len(self.accounts)])


def _address(program: bytes, *seeds: bytes) -> bytes:
    """Derives a program's address: the first hash that is not a point of the curve."""
    for bump in range(255, -1, -1):
        key = hashlib.sha256(b"".join([*seeds, bytes([bump]), program, b"ProgramDerivedAddress"])).digest()
        y2 = (int.from_bytes(key, "little") % 2**255) ** 2
        if pow((y2 - 1) * (_CURVE_D * y2 + 1), _FIELD // 2, _FIELD) > 1:  # x² is not a square
            return key
    raise EncodingError("the seeds have no address")


def _parse(transaction: bytes) -> tuple[list[bytes], list[_Call]]:
    """Returns the signers and the instructions of a legacy transaction, which is what nodes draft."""
    reader = io.BytesIO(transaction)

    def take(n: int) -> bytes:
        if len(part := reader.read(n)) < n:
            raise EncodingError("it ends too early")
        return part

    def count() -> int:
        low = take(1)[0]
        return low if low < 128 else low - 128 + (take(1)[0] << 7)

    signatures = take(1)[0]
    take(64 * signatures)
    if take(3)[0] != signatures or signatures > 2 or len(transaction) > _MAX_BYTES:
        raise EncodingError("it is not a legacy transaction of one or two signers")
    keys = [take(32) for _ in range(count())]
    take(32)

    calls = []
    for _ in range(count()):
        places = take(1) + take(count())
        if max(places) >= len(keys):
            raise EncodingError("an account is missing")
        calls.append(_Call(keys[places[0]], take(count()), tuple(keys[p] for p in places[1:])))
    if reader.read(1):
        raise EncodingError("something follows its instructions")
    return keys[:signatures], calls


def _without_budget(calls: list[_Call], most: int) -> list[_Call]:
    """Returns the calls that do not set the compute limit or its price, unless those cost more than `most`."""
    limits = [c for c in calls if c.program == _BUDGET and c.data[:1] == b"\x02" and len(c.data) == 5]
    prices = [c for c in calls if c.program == _BUDGET and c.data[:1] == b"\x03" and len(c.data) == 9]
    units, price = (max((int.from_bytes(c.data[1:], "little") for c in some), default=0) for some in (limits, prices))
    if (units or _MAX_UNITS) * price > most * 1_000_000:
        raise EncodingError(f"its priority fee is above {most} lamports")
    return [c for c in calls if c not in limits + prices]


def _transfer(calls: list[_Call], payer: bytes, to: bytes, most: int) -> _Call:
    """Returns a transfer of as much as the first call claims, within a bound."""
    lamports = min(int.from_bytes(calls[0].data[4:], "little"), most)
    return _Call(_SYSTEM, _TRANSFER + lamports.to_bytes(8, "little"), (payer, to))


def _forms(file: NetworkFile, m: Move, token: bytes, calls: list[_Call]) -> list[list[_Call]]:
    """Lists the forms of a move. They leave out the accounts that the programs derive and check themselves."""
    program = unbase58(file.fields["program_id"], 32)
    vault = _address(program, b"vault", unbase58(file.hash, 32))
    own = _address(_ASSOCIATED, m.wallet, token, m.mint)
    place = _address(program, b"item" if m.item else b"purse", vault, m.mint)
    tokens = _address(program, b"tokens", place)
    page = () if m.item else (_address(program, b"page", place, (m.entry // 1024).to_bytes(4, "little")),)
    tag = bytes([(_ITEM_TAGS if m.item else _TAGS)[m.name]])
    entry = b"" if m.item else m.entry.to_bytes(4, "little")
    amount = m.amount.to_bytes(8, "little") if m.amount else b""
    first = (m.wallet, vault, place, *page)
    call = _Call(program, tag + entry + amount, first)

    if m.name == "open":
        opening = _Call(program, tag + m.wallet, (m.payer, vault, place))
        return [[opening] if m.payer == m.wallet else [opening, _Call(_MEMO, b"Paradox entry", (m.wallet,))]]
    if m.name == "deposit" and m.item:
        call = _Call(program, tag + m.wallet, (m.wallet, vault, m.mint, place, tokens, own))
        return [[call], [_transfer(calls, m.payer, m.wallet, _MAX_ITEM_RENT), call]]
    if m.name == "deposit":  # Both forms have the chain check that the entry is the wallet's.
        call = call._replace(accounts=(*first, own))
        delegation = _Call(program, _DELEGATE + entry + m.wallet + bytes(17), first)
        return [[call._replace(data=call.data + m.wallet)], [delegation, call]]
    if m.name == "withdraw":
        call = call._replace(accounts=(*first, tokens, own))
        require, waive = (_Call(_TOKEN_2022, bytes([30, k]), (own, m.wallet)) for k in (0, 1))
        account = (own, m.wallet, m.mint, _SYSTEM, token)
        creations = [_Call(_ASSOCIATED, b"\x01", (payer, *account)) for payer in (m.wallet, m.payer)]
        with_memo = [waive, _Call(_MEMO, b"Paradox withdrawal", ()), call, require]
        return [[create, *rest] for create in creations for rest in ([call], with_memo)]
    if m.name == "close" and len(calls[-1].accounts) > 4:
        return [[call], [_transfer(calls, m.payer, calls[-1].accounts[4], _MAX_TOP_UP), call]]
    return [[call]]


def check_draft(file: NetworkFile, move: Move, transaction: bytes) -> None:
    """Raises EncodingError unless a transaction does the move and nothing else."""
    signers, calls = _parse(transaction)
    if signers != list(dict.fromkeys([move.payer, move.wallet])):
        raise EncodingError("its signers are not the fee payer and the wallet")
    calls = _without_budget(calls, move.max_priority_fee)
    if not calls:
        raise EncodingError("it does not call the vault")

    # With the wrong one of the two token programs, a transaction fails.
    forms = [form for token in (_TOKEN, _TOKEN_2022) for form in _forms(file, move, token, calls)]
    if not any(len(form) == len(calls) and all(map(_Call.begins, form, calls, strict=True)) for form in forms):
        raise EncodingError(f"it does something other than the requested {move.name}")
