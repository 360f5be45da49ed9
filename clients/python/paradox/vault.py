"""Deposits and withdrawals: a node builds each transaction, it is checked and signed here, and the node sends it."""

import base64
import json
import re
import time
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any

from ._drafts import Move, check_draft
from ._last_entry import refuse_stranding
from ._node import NO_ANSWER, reading_answer
from ._owner import Owner
from .client import Client
from .encoding import base58, unbase58
from .errors import EncodingError, NodeError, TransactionError, TransactionUncertainError
from .intent import Mint, base_units, deposited_item
from .signature import Keypair, verify_signature

# The amounts of the requests that begin to close an entry, and that make it receive-only.
_EVERYTHING = 2**64 - 1
_RECEIVE_ONLY = 2**63 - 1
# How often a transaction is sent and asked for, and the seconds between. Together they outlast its blockhash.
_POLLS = 90
_PAUSE = 1.0
# For how many seconds an opening that has landed rules out another while the node does not show its entry.
_OPENING_MEMORY = 600
# The most decimals that a node tells of a mint.
_MAX_DECIMALS = 18
_ADDRESS = re.compile("[1-9A-HJ-NP-Za-km-z]{32,44}")
_UNSIGNED = bytes(64)
_DEPOSITED = deposited_item("")


@dataclass(frozen=True)
class FeePayer:
    """A sponsor. `sign` returns the transaction that it is given with the sponsor's signature, or raises."""

    address: str
    sign: Callable[[bytes], bytes]


class Vault:
    """Moves a wallet's money and items into the vault and out of it.

    Each method returns its transaction's signature once the chain has confirmed it. With `item`, `mint` is the mint of
    a token of supply one, which has no amount, or its name in `Client.items`. To take money out, `mint` may be the
    address of a mint that the network file lacks."""

    def __init__(
        self, client: Client, key: Keypair, *, fee_payer: FeePayer | None = None, max_priority_fee: int = 100_000
    ) -> None:
        """With a `fee_payer`, the wallet needs no SOL. `max_priority_fee` is in lamports, for each transaction."""
        self._client, self._key, self._max_priority_fee = client, key, max_priority_fee
        self._sponsor = fee_payer if fee_payer and fee_payer.address != key.address else None
        self._unseen: dict[bytes, float] = {}  # When the openings landed that no draft has shown, by mint.

    def open(self, mint: str) -> str:
        """Opens the wallet's entry, without which it cannot be paid."""
        return self._make(self._move("open", mint))

    def deposit(self, mint: str, amount: str | None = None, *, item: bool = False) -> str:
        """Deposits from the wallet's token account. It opens the entry first if there is none."""
        move = self._move("deposit", mint, amount, item)
        if not item:
            self._check_decimals(self._client.network.mint(mint))
        return self._make(move)

    def request(self, mint: str, amount: str | None = None, *, item: bool = False) -> str:
        """Requests a withdrawal. It returns "" if that request stands already, and refuses to replace another."""
        return self._make(self._move("request", mint, amount, item))

    def cancel(self, mint: str, *, item: bool = False) -> str:
        """Cancels the request."""
        return self._make(self._move("cancel", mint, item=item))

    def ready(self, mint: str, *, item: bool = False) -> bool:
        """Reports whether the node says that what was requested can be withdrawn, or the entry closed."""
        key = mint.removeprefix(_DEPOSITED) if item else self._mint_to_leave(mint).mint
        told = self._client._ask(f"/api/vault/wallets/{self._key.address}{'/items' if item else f'?mint={key}'}")
        with reading_answer():
            own = [held for held in told["items" if item else "mints"] if held["mint"] == key]
            return any(held.get(part, {}).get("ready") for held in own for part in ("withdrawal", "entry"))

    def withdraw(self, mint: str, *, item: bool = False) -> str:
        """Takes what was requested, once it is `ready`. It refuses a receive-only entry, whose protection would end."""
        return self._make(self._move("withdraw", mint, item=item))

    def request_closing(self, mint: str) -> str:
        """Requests everything. Once that is `ready`, withdraw what the entry holds, and close it.

        Like `close`, it refuses the wallet's last entry while a synced node lists a standing session."""
        move = replace(self._move("request", mint), amount=_EVERYTHING)
        refuse_stranding(self._client, self._key.address, base58(move.mint))
        return self._make(move)

    def close(self, mint: str) -> str:
        """Closes the empty entry. Its rent goes back to the key that paid it."""
        move = self._move("close", mint)
        refuse_stranding(self._client, self._key.address, base58(move.mint))
        return self._make(move)

    def _mint_to_leave(self, name: str) -> Mint:
        """Returns the mint of an existing entry. For an address that the file lacks, it uses the node's decimals.

        False decimals can only change how much goes to the wallet's own token account."""
        network = self._client.network
        if _ADDRESS.fullmatch(name) and all(m.mint != name for m in network.mints):
            told = self._client._ask(f"/api/vault/wallets/{self._key.address}?mint={name}")
            with reading_answer():
                for held in told["mints"]:
                    if held["mint"] == name and held.get("decimals") in range(_MAX_DECIMALS + 1):
                        return Mint(name, name, int(held["decimals"]))
        return network.mint(name)

    def _move(self, name: str, mint: str, amount: str | None = None, item: bool = False) -> Move:
        units = 0
        if item:
            if amount is not None and str(amount) not in ("", "1"):
                raise TransactionError(f"an item moves whole, so its {name} cannot have the amount {amount!r}")
            mint = mint.removeprefix(_DEPOSITED)
        else:
            known = self._client.network.mint(mint) if name in ("open", "deposit") else self._mint_to_leave(mint)
            mint, units = known.mint, 0 if amount is None else base_units(amount, known.decimals)
        payer = unbase58(self._sponsor.address, 32) if self._sponsor else self._key.public
        return Move(name, self._key.public, payer, unbase58(mint, 32), item, 0, units, self._max_priority_fee)

    def _check_decimals(self, mint: Mint) -> None:
        """Compares the decimals of an added mint, which the network's hash does not cover, with the node's.

        The node drafts the deposit only if the mint's account has those."""
        if any(founded["mint"] == mint.mint for founded in self._client.file.fields["mints"]):
            return

        told = self._client._ask("/api/network")
        with reading_answer():
            decimals = [m["decimals"] for m in told["mints"] if m["mint"] == mint.mint]
        if decimals != [mint.decimals]:
            cause = f"the node does not have the mint {mint.mint} with the network file's {mint.decimals} decimals"
            raise TransactionError(f"nothing was deposited: {cause}; get the file again with `paradox network update`")

    def _make(self, move: Move) -> str:
        draft = self._draft(move)  # A node refuses to draft the deposit of an item that is in the vault.
        if move.name == "deposit" and move.item:
            Owner(self._client, self._key).before_deposit(_DEPOSITED + base58(move.mint))
        if move.name == "open":
            return self._open(move, draft)
        if move.name == "deposit" and not move.item and draft.get("move") == "open":
            return self._deposit_after(self._open(move, draft), move)

        requested = draft.get("requested")
        if move.name in ("request", "withdraw") and requested is None:
            raise TransactionError("the node's draft does not say what is requested; use another node")
        if move.name == "request" and requested == str(move.amount or 1):
            return ""
        if move.name == "request" and requested != "0":
            raise TransactionError("another request stands, whose protection this would end; withdraw or cancel first")
        if move.name == "withdraw" and requested == str(_RECEIVE_ONLY):
            raise TransactionError("the entry is receive-only; `paradox withdraw` keeps it so")
        return self._send(move, draft)

    def _open(self, move: Move, draft: Any) -> str:
        signature = self._send(replace(move, name="open", amount=0), draft)
        self._unseen[move.mint] = time.monotonic()
        return signature

    def _deposit_after(self, opening: str, move: Move) -> str:
        """Deposits into an entry that has just been opened. Its errors name the opening."""
        landed = f"already landed: transaction {opening}, which opened the entry"
        try:
            return self._send(move, self._draft(move))
        except TransactionUncertainError as error:
            raise TransactionUncertainError(f"{error}; {landed}") from error
        except (TransactionError, NodeError, *NO_ANSWER) as error:
            raise TransactionError(f"nothing was deposited: {error}; {landed}") from error

    def _draft(self, move: Move) -> Any:
        body = {"move": move.name, "wallet": self._key.address, "mint": base58(move.mint)}
        more = ({"item": True} if move.item else {}) | ({"amount": str(move.amount)} if move.amount else {})
        query = f"extended=true&max_priority_fee={move.max_priority_fee}"
        if self._sponsor:
            query += f"&fee_payer={self._sponsor.address}"
        draft = self._client._ask(f"/api/vault/drafts?{query}", json.dumps(body | more).encode())

        # The program opens any number of entries for one wallet, and each costs rent.
        if move.name != "open" and draft.get("move") != "open":
            self._unseen.pop(move.mint, None)
        elif move.mint in self._unseen and time.monotonic() - self._unseen[move.mint] < _OPENING_MEMORY:
            raise TransactionError("the entry is open, but the node does not show it yet; try again")
        return draft

    def _send(self, move: Move, draft: Any) -> str:
        """Checks and signs a draft, has the sponsor sign it, and follows it."""
        try:
            transaction = base64.b64decode(draft["transaction"])
            check_draft(self._client.file, replace(move, entry=int(draft.get("entry", 0))), transaction)
        except (EncodingError, KeyError, TypeError, ValueError, OverflowError) as error:
            raise TransactionError(f"the node's draft was not signed: {error}") from error

        message = transaction[1 + 64 * transaction[0] :]
        own = self._key.sign(message)
        if not self._sponsor:
            return self._follow(b"\x01" + own + message, own, out=False)

        # A sponsor can hold a deposit back and send it later. So it is followed to its end, even if it was refused.
        held = move.name == "deposit" and not move.item
        signed = b"\x02" + _UNSIGNED + own + message
        try:
            signature = self._sponsor.sign(signed)[1:65]
            if not verify_signature(move.payer, message, signature):
                raise EncodingError("its signature does not hold over what the wallet signed")
        except Exception as error:
            refusal = TransactionError(f"the sponsor {self._sponsor.address} does not pay for it: {error}")
            if not held:
                raise refusal from error
            try:
                return self._follow(signed, own, out=True)
            except TransactionError:
                raise refusal from error
        return self._follow(b"\x02" + signature + own + message, signature, out=held)

    def _follow(self, signed: bytes, signature: bytes, *, out: bool) -> str:
        """Sends the same bytes until their fate is known. `out` says that they may have gone out already."""
        name = base58(signature)
        body = json.dumps({"transaction": base64.b64encode(signed).decode()}).encode()
        for _ in range(_POLLS):
            try:
                self._client._ask("/api/vault/transactions", body)
            except (NodeError, *NO_ANSWER) as error:
                if not out and isinstance(error, NodeError) and error.status == 422:
                    raise TransactionError(error.detail) from error
            out = True

            time.sleep(_PAUSE)
            try:
                told = self._client._ask(f"/api/vault/transactions/{name}")
            except (NodeError, *NO_ANSWER):
                continue
            if told.get("state") in ("confirmed", "finalized"):
                return name
            if told.get("state") == "failed":
                raise TransactionError(f"the transaction {name} failed: {told.get('detail')}")
        raise TransactionUncertainError(f"the transaction {name} may have landed; check the balance before you retry")
