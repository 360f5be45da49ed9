"""The world of `lives` with standing sessions, a balance and a fee that changes, after the specification."""

import json
from dataclasses import dataclass, field, replace
from typing import Any

from lives.book import FILE_TEXT, WALLET, Book, Entry
from lives.world import Json, Node, World
from paradox._nonces import slot_of
from paradox._periods import bounds
from paradox.intent import Intent
from paradox.splitting import payees_of, total_of
from stores import WithAStore

FOUNDED = json.loads(FILE_TEXT)
MINT = FOUNDED["mints"][0]["mint"]
WEEK = 7 * 86_400


def file_with_fee(bps: int, time: float) -> str:
    """Returns the network file after an amendment of the fee at some time."""
    notice = {"notice": WEEK} if bps > FOUNDED["fee_bps"] else {}
    return json.dumps(FOUNDED | {"amendments": [{"height": 1, "time": int(time), "fee_bps": bps, **notice}]})


def file_with_splits(text: str = FILE_TEXT) -> str:
    """Returns a network file after a further amendment, which adopts version 5."""
    file = json.loads(text)
    earlier = file.get("amendments", [])
    adoption = {"height": len(earlier) + 1, "time": [file, *earlier][-1]["time"], "version": 5}
    return json.dumps(file | {"amendments": [*earlier, adoption]})


@dataclass
class Budget:
    """A standing session. `spent` has the sums by the beginnings of their periods."""

    terms: Intent
    start: int
    spent: dict[int, int] = field(default_factory=dict)

    def period(self, now: float) -> tuple[int, int]:
        return bounds(self.terms["period"], self.start, int(now)) if "period" in self.terms else (0, 0)

    def used(self, now: float) -> int:
        return self.spent.get(self.period(now)[0], 0)

    def listed(self, now: float) -> Json:
        i = self.terms
        shown = {"key": i["to"], "mint": i["mint"], "max_volume": str(i["max_volume"]), "used": str(self.used(now))}
        shown |= {"expires": i["ends"], "actions": ["cancel", *i["actions"]], "nonce": str(i["nonce"])}
        shown |= {"start": self.start} | {name: i[name] for name in ("period", "payees") if name in i}
        return shown | ({"renews": self.period(now)[1]} if "period" in i else {})


def cost_of(i: Intent) -> int:
    return int(total_of(i) + i.get("fee", 0))


@dataclass
class BudgetBook(Book):
    """`rates` has the valid rates, and `funds` is the balance of WALLET."""

    budgets: dict[tuple[str, str], Budget] = field(default_factory=dict)  # by wallet and key
    rates: tuple[int, ...] = (FOUNDED["fee_bps"],)
    funds: int = 10**12

    def refusal(self, i: Intent, now: float) -> dict[str, str] | None:
        if i["kind"] in ("pay", "buy") and i.get("fee", 0) not in (total_of(i) * bps // 10_000 for bps in self.rates):
            return {"code": "fee_raised"}
        return super().refusal(i, now) or ({"code": code} if (code := self.fault(i, now)) else None)

    def fault(self, i: Intent, now: float) -> str:
        if i["kind"] == "session":
            old = self.budgets.get((i["from"], i["to"]))
            return "session_exists" if i.get("replaces") != (old and old.terms["nonce"]) else ""
        if "signer" not in i:
            return ""

        if (budget := self.budgets.get((i["from"], i["signer"]))) is None:
            return "unknown_session"
        if i["kind"] == "pay" and not payees_of(i).keys() <= {*budget.terms.get("payees", payees_of(i))}:
            return "action_not_allowed"
        is_over = i["kind"] == "pay" and budget.used(now) + cost_of(i) > budget.terms["max_volume"]
        return "over_budget" if is_over else ""

    def advance(self, now: float) -> None:
        for id, entry in self.having("accepted").items():
            self.entries[id] = replace(entry, state="settled")

        for id, entry in sorted(self.having("pending").items(), key=lambda pair: pair[1].signed["kind"] != "cancel"):
            i = entry.signed
            if slot_of(i) in self.used or i["expires"] <= now:
                self.entries[id] = Entry(i, "dropped", "expired" if i["expires"] <= now else "cancelled")
            elif code := self.fault(i, now):
                self.entries[id] = Entry(i, code=code)
            elif i["kind"] == "pay" and i["from"] == WALLET.address and cost_of(i) > self.funds:
                self.entries[id] = Entry(i, code="uncovered")
            elif i["kind"] != "ask":
                self.entries[id] = Entry(i, "accepted", height=len(self.times))
                self.times.append(int(now))
                self.execute(i, now)

    def execute(self, i: Intent, now: float) -> None:
        self.used.add(slot_of(i))
        place = i["from"], i.get("signer") or i.get("to", "")
        if i["kind"] == "session" and "ends" in i:
            self.budgets.setdefault(place, Budget(i, i["created"])).terms = i
            self.sessions[i["to"]] = i["ends"]
        elif i["kind"] == "revoke":
            self.budgets.pop(place, None)
        elif i["kind"] == "pay":
            self.funds -= cost_of(i) if i["from"] == WALLET.address else 0
            if "signer" in i:
                budget = self.budgets[place]
                budget.spent[budget.period(now)[0]] = budget.used(now) + cost_of(i)

    def payments(self) -> list[Intent]:
        """Returns the payments that have been accepted, the oldest first."""
        paid = sorted(self.having("accepted", "settled").values(), key=lambda entry: entry.height)
        return [entry.signed for entry in paid if entry.signed["kind"] == "pay"]


class BudgetNode(Node):
    def get(self, path: str, query: dict[str, str]) -> Json | None:
        book: Any = self.book
        answer = super().get(path, query)
        match path.split("/")[2:]:
            case ["wallets", key, "history"] if query.get("kind") == "session":
                return self.history(key, 0, "to", "session")
            case ["wallets", wallet] if answer:
                unsettled = {id: e.signed for id, e in book.having("pending", "accepted").items()}
                own = {id: i for id, i in unsettled.items() if i["from"] == wallet}
                live = (b for (owner, _), b in book.budgets.items() if owner == wallet)
                return answer | {
                    "entries": [{"mint": MINT, "spendable": str(book.funds)}],
                    "standing_sessions": [budget.listed(self.world.now) for budget in live],
                    "pending_standing_sessions": [{"id": id, "key": i["to"]} for id, i in own.items() if "ends" in i],
                    "pending_revokes": [id for id, i in own.items() if i["kind"] == "revoke"],
                }
        return answer


class WithBudgets(WithAStore):
    world: World

    def setUp(self) -> None:
        super().setUp()
        self.book = self.world.book = BudgetBook(self.world.book.times)
        self.world.nodes = {name: BudgetNode(self.world) for name in self.world.nodes}
        self.node = self.world.nodes["first"]

    def raise_fee(self, bps: int = 30) -> str:
        """Ends the founders' rate, and returns the new network file."""
        self.book.rates = (bps,)
        return file_with_fee(bps, self.world.now - WEEK)

    def revoke(self, key: str) -> None:
        client = self.elsewhere()
        client.wait(client.submit(client.sign(WALLET, {"kind": "revoke", "from": WALLET.address, "to": key})))
