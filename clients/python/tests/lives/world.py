"""The clock, and nodes that lose answers, lag, lack heights or lie. They answer as node/backend/query does."""

import collections
import contextlib
import io
import json
import struct
import sys
import urllib.error
import urllib.parse
import urllib.request
import urllib.response
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any
from unittest import mock

from paradox import Share, intent
from paradox._nonces import WINDOW, slot_of
from paradox._shares import shares_of, total_of
from paradox.receipt import parse_header

from .book import FILE, WALLET, Book, Entry, receipt_of

Json = dict[str, Any]
START = 1_900_000_000
EVENT_PAGE = 2
FAULTS = ("loses requests", "loses answers", "is full")
LIE = "refuses and passes on"


@dataclass
class Node:
    world: World
    first: int = 0  # It lacks the heights below.
    fault: str = ""
    generation: int = 1  # Receipts have 0, so only an event shows that their height has settled.
    behind: Book | None = None  # what it knows while it lags
    is_stuck: bool = False  # If it lags, it marks its histories, and hours do not end that.
    names: dict[str, str] = field(default_factory=dict)  # the first name of each intent's wish

    @property
    def book(self) -> Book:
        return self.behind or self.world.book

    def prune(self) -> None:
        unsettled = [entry.height for entry in self.book.having("accepted").values()]
        self.first = min(unsettled, default=len(self.book.times))

    def kept(self) -> dict[str, Entry]:
        return {id: entry for id, entry in self.book.entries.items() if not 0 < entry.height < self.first}

    def gap(self, since: int = 0) -> Json:
        """Describes the missing heights, if one of them can be so recent."""
        if self.first < 2 or self.book.times[self.first - 1] < since:
            return {}
        return {"first": self.first, "missing": [{"first": 1, "last": self.first - 1}]}

    def get(self, path: str, query: dict[str, str]) -> Json | None:
        pending = self.book.having("pending")
        match path.split("/")[2:]:
            case ["network"]:
                return {"hash": FILE.hash, "epochs": [], "amendments": self.world.amendments}
            case ["status"]:
                seen = self.behind.times[-1] if self.behind else int(self.world.now)
                return {"height": len(self.book.times) - 1, "generation": self.generation, "chain": {"time": seen}}
            case ["vault", "events"]:
                return self.events(int(query["after"]))
            case ["user", "nonce"]:
                return self.nonces(query["wallet"], query["signer"])
            case ["intents", id] if id in self.kept():
                return self.status(id)
            case ["wallets", wallet, "history"]:
                side = "to" if query.get("direction") == "in" else "from"
                return self.history(wallet, int(query.get("since", 0)), side, query.get("kind"))
            case ["wallets", _]:
                return {"pending": list(pending), "pending_sessions": [], "sessions": []}
            case ["asks"]:
                asks = {id: entry.signed["item"] for id, entry in pending.items() if entry.signed["kind"] == "ask"}
                return {"asks": [self.status(id) for id, item in asks.items() if query.get("item", item) == item]}
            case ["items", *_]:
                return {"owner": WALLET.address, "history": []}
        return None

    def events(self, after: int) -> Json:
        """Lists the settlements, each with its height as its number."""
        ids = {entry.height: id for id, entry in self.book.having("settled").items()}
        heights, events = range(after + 1, len(self.book.times))[:EVENT_PAGE], []
        for height in heights:
            digest = bytes(32)
            if height in ids:
                receipt = receipt_of(ids[height], height, self.book.times[height])
                digest = parse_header(bytes.fromhex(receipt["header_body"])).digest
            events.append({"kind": "settled", "event": struct.pack("<BQQ32sI", 6, 0, height, digest, 0).hex()})
        return {"events": events, "next": str(heights[-1]) if heights else ""}

    def nonces(self, wallet: str, signer: str) -> Json:
        slots = self.book.used | {slot_of(entry.signed) for entry in self.book.having("pending", "accepted").values()}
        busy = {slot[2] for slot in slots if slot[:2] == (wallet, signer)}
        floor = self.book.floor(wallet, signer)
        free = next(nonce for nonce in range(floor + 1, floor + WINDOW) if nonce not in busy)
        taken = "".join("01"[nonce in busy] for nonce in range(free, max(busy, default=0) + 1))
        return {"floor": str(floor), "next": str(free), "taken": taken}

    def status(self, id: str) -> Json:
        entry = self.book.entries[id]
        answer = {"id": id, "state": entry.state, "intent": json.loads(intent.to_json(FILE.network, entry.signed))}
        if entry.height:
            return {**answer, "accepted": {"proof": receipt_of(id, entry.height, self.book.times[entry.height])}}
        return {**answer, entry.state: {"code": entry.code, "stalled": entry.code == "unknown_session"}}

    def history(self, wallet: str, since: int, side: str, kind: str | None) -> Json:
        page: Json = {"history": [], "unsettled": [], **self.gap(since)}
        for id, entry in sorted(self.kept().items(), key=lambda pair: -pair[1].height):
            if entry.signed.get(side) == wallet and entry.state != "dropped" and kind in (None, entry.signed["kind"]):
                row = {name: entry.signed[name] for name in ("nonce", "signer", "memo") if name in entry.signed}
                row |= {"state": entry.state, "height": entry.height}
                page["history" if entry.state == "settled" else "unsettled"].append({"id": id, **row})
        return page

    def shows_payment_of(self, signer: str, above: int) -> bool:
        """Reports whether it knows a payment of a key that is pending or above a height, and has kept its nonce."""
        return any(
            entry.signed["kind"] == "pay"
            and slot_of(entry.signed)[:2] == (WALLET.address, signer)
            and not 0 < entry.height <= above
            and (entry.state != "settled" or slot_of(entry.signed) in self.book.used)
            for entry in self.book.having("pending", "accepted", "settled").values()
        )

    def post(self, body: bytes) -> Json:
        given = [intent.from_json(FILE.network, json.dumps(i)) for i in json.loads(body)["intents"]]
        for i in given:
            if i["kind"] == "pay" and i["from"] == WALLET.address:
                self.world.sendings[total_of(i)] += 1
                self.world.shares[total_of(i)].add(tuple(shares_of(i)))
        results = [] if self.fault in ("loses requests", "is full") else list(map(self.admit, given))
        if self.fault.startswith("loses"):
            raise ConnectionResetError(f"the node {self.fault}")
        return {"results": [{"code": "pool_full"}] * len(given) if self.fault else results}

    def mark_foreign(self, request: urllib.request.Request, answer: Json) -> None:
        """Marks the intents that it has first taken under another name, as node/api/wishes.go does."""
        names = request.get_header("Content-type").partition("wishes=")[2].split(".")
        for i, name, result in zip(json.loads(request.data)["intents"], names, answer["results"], strict=False):
            if name and "state" in result and self.names.setdefault(i["sig"], name) != name:
                result["foreign"] = True

    def admit(self, i: intent.Intent) -> Json:
        id, now = intent.intent_id(FILE.network, i), self.world.now
        if known := self.kept().get(id):
            return {"state": known.state}

        if refusal := self.book.refusal(i, now):  # The rest is maySettle of retention.go.
            may_be_used = slot_of(i) in self.book.used or ("signer" in i and i["expires"] <= now)
            return {"code": "pruned"} if i["kind"] != "cancel" and may_be_used and self.gap(i["created"]) else refusal

        self.book.entries[id] = Entry(i)
        self.world.book.entries.setdefault(id, Entry(i))
        return {"state": "pending"}


class World:
    """Two nodes that have mishaps, and an archive that has none."""

    def __init__(self) -> None:
        self.now: float = START
        self.book = Book([START - 86_400] * 3)
        self.nodes = {name: Node(self) for name in ("first", "second", "archive")}
        self.sendings: collections.Counter[int] = collections.Counter()  # of the wallet's payments, by total
        self.shares: dict[int, set[tuple[Share, ...]]] = collections.defaultdict(set)  # of those sendings
        self.amendments: list[Json] = []  # adopted since the clients got their file

    @contextlib.contextmanager
    def running(self) -> Iterator[World]:
        """Replaces the clock, and the transport of each loaded release. Those before 0.11.0 call urllib."""
        transports = [name for name in sys.modules if name.startswith("paradox") and name.endswith("._connections")]
        with contextlib.ExitStack() as patches:
            times = {"time": lambda: self.now, "monotonic": lambda: self.now, "sleep": self.sleep}
            patches.enter_context(mock.patch.multiple("time", **times))
            for name in "urllib.request", *transports:
                patches.enter_context(mock.patch.object(sys.modules[name], "urlopen", self.answer))
            yield self

    def sleep(self, seconds: float) -> None:
        """Lets time pass. A height takes two seconds, and only a stuck node lags for minutes."""
        self.now += 2
        self.book.advance(self.now)
        if seconds > 2:
            self.now += seconds - 2
            self.book.advance(self.now)
            for node in self.nodes.values():
                node.behind = node.behind if node.is_stuck and seconds < 86_400 else None

    def heal(self) -> None:
        self.book.is_funded = self.book.has_entry = True
        for node in self.nodes.values():
            node.fault, node.behind = "", None

    def answer(self, request: urllib.request.Request, timeout: float) -> urllib.response.addinfourl:
        url = urllib.parse.urlsplit(request.full_url)
        node = self.nodes[url.netloc.removesuffix(".test")]
        found = node.post(request.data) if request.data else node.get(url.path, dict(urllib.parse.parse_qsl(url.query)))
        if found is None:
            problem = json.dumps({"code": "not_found", **node.gap()})
            raise urllib.error.HTTPError(request.full_url, 404, "", {}, io.BytesIO(problem.encode()))

        if request.data:
            node.mark_foreign(request, found)
        is_marked = node.behind and node.is_stuck and url.path.endswith("/history")
        headers = {"Paradox-Behind": "true"} if is_marked else {}
        return urllib.response.addinfourl(io.BytesIO(json.dumps(found).encode()), headers, request.full_url)

    def paid(self, amount: int) -> int:
        """Counts the wallet's settled payments of so many whole units."""
        settled = (entry.signed for entry in self.book.having("settled").values())
        return sum(i["from"] == WALLET.address and "amount" in i and total_of(i) == amount * 10**6 for i in settled)

    def sent(self, amount: int) -> int:
        """Counts how often the nodes were sent a payment of the wallet of so many whole units."""
        return self.sendings[amount * 10**6]

    def offers(self, item: str) -> int:
        return sum(entry.signed.get("item") == item for entry in self.book.having("pending").values())
