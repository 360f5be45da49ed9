"""A new outbox stops if its key has paid without it (docs/spec/new-outbox.md)."""

import contextlib
import json
import math
import os
from pathlib import Path
from typing import Any
from unittest import mock

import paradox
from lives.book import FILE, PLAYER, WALLET
from paradox import EarlierPaymentsError, IntentError, Keypair, NodeError
from paradox.outbox import Nonces
from stores import POOLER, WithAStore, connection

VECTORS = json.loads((Path(__file__).parents[3] / "docs/spec/vectors/new-outbox.json").read_text())
NETWORK = FILE.hash[:8]
MINT = FILE.network.mint("USDC").mint
PAY = {"kind": "pay", "from": WALLET.address, "to": PLAYER.address, "mint": MINT, "amount": 5_000_000}
PAY |= {"fee": FILE.network.fee(PAY["amount"])}
ISSUE = {"kind": "issue", "from": WALLET.address, "to": WALLET.address, "item": f"{WALLET.address}/axe"}
KEY = {"network": FILE.hash, "from": WALLET.address}
PAGE = 200


class Vectors(WithAStore):
    def test_every_row_holds(self) -> None:
        for row in VECTORS["rows"]:
            with self.subTest(row["name"]):
                self.lose()
                want = row["want"] | ({"after": self.localised(row["want"]["after"])} if "after" in row["want"] else {})
                self.assertEqual(self.outcome(row["given"], row["want"]), want)

    def localised(self, after: str) -> str:
        return after.replace(VECTORS["network"], NETWORK)

    def outcome(self, given: dict[str, Any], want: dict[str, Any]) -> dict[str, Any]:
        ids = self.prepare(given)
        was_known = self.start().outbox._answers_for(KEY)
        self.pages = 0

        with self.answering(given, ids), mock.patch("paradox.intent.sign", wraps=paradox.intent.sign) as sign:
            try:
                options = {"after": self.localised(given["after"])} if "after" in given else {}
                self.start(**options).sign(WALLET, PAY, reference="prize")
                got = {"result": "known" if was_known or given.get("mark") else "marked"}
            except paradox.ParadoxError as error:
                got = self.described(error, ids)

        goes_on = got["result"] in ("known", "marked")
        self.assertEqual((sign.called, self.start().outbox._answers_for(KEY)), (goes_on, goes_on), "signed and marked")
        return got | ({"searches": self.pages > 0} if "searches" in want else {})

    def prepare(self, given: dict[str, Any]) -> dict[str, str]:
        """Fills the outbox, and returns the real id of each row of the history."""
        ids = {row["id"]: row["id"] for row in given["history"]}
        if given.get("mark") == "exempt":
            self.start(self.older).sign(WALLET, ISSUE)
        if given.get("mark") == "key":
            self.start().sign(WALLET, ISSUE)
        for row in given["history"]:
            if row.get("stored"):  # A refund is signed in this way, and marks no key that is used.
                client = self.start()
                record = client._begin(WALLET, client._draft(WALLET, PAY, None), "refund", Nonces(1, 2, ""))
                ids[row["id"]] = client._id(record.attempts[0])
        return ids

    @contextlib.contextmanager
    def answering(self, given: dict[str, Any], ids: dict[str, str]) -> Any:
        rows = [
            {"id": ids[row["id"]], "state": row["state"], "height": row.get("height", 0)}
            | ({"signer": PLAYER.address} if row.get("other_key") else {})
            for row in given["history"]
            for _ in range(row.get("times", 1))
        ]
        settled = [row for row in rows if row["state"] == "settled"]

        def history(query: dict[str, str]) -> dict[str, Any]:
            self.assertEqual((query["kind"], query["direction"]), ("pay", "out"))
            self.pages += 1
            if given.get("mark") == "meanwhile":
                self.start().outbox._mark(KEY)

            start = int(query.get("after", 0))
            page = {"history": settled[start : start + PAGE], "first": given.get("first", 0)}
            page["unsettled"] = [] if start else [row for row in rows if row["state"] != "settled"]
            return page | ({"next": str(start + PAGE)} if start + PAGE < len(settled) else {})

        def get(path: str, query: dict[str, str]) -> dict[str, Any]:
            if path.endswith("/nonce"):
                return {"floor": "0", "next": "1"} if given.get("unused") else {"floor": "7", "next": "8"}
            return history(query) if path.endswith("/history") else {"height": VECTORS["height"]}

        behind = self.world.book if given.get("behind") else None
        with mock.patch.multiple(self.node, get=get, behind=behind, is_stuck=True):
            yield

    def described(self, error: Exception, ids: dict[str, str]) -> dict[str, Any]:
        if isinstance(error, NodeError):
            return {"result": "node_error" if error.status == 503 else str(error)}
        if isinstance(error, IntentError):
            return {"result": "bad_after" if error.field == "after" else str(error)}

        self.assertIsInstance(error, EarlierPaymentsError)
        for part in error.id, error.after or "wait for that payment or cancel it", self.place, "use the outbox":
            self.assertIn(part, str(error))
        if not error.id:
            return {"result": "deleted" if "which the node lacks" in str(error) else "too_many", "after": error.after}

        (id,) = (name for name, real in ids.items() if real == error.id)
        return {"result": "paid", "id": id, "after": error.after} if error.after else {"result": "open", "id": id}


class Losses(WithAStore):
    def pay_and_lose(self, key: Keypair = WALLET) -> None:
        client = self.start()
        client.wait(self.send(client, key=key))
        self.lose()

    def stop(self, client: Any) -> EarlierPaymentsError:
        with self.assertRaises(EarlierPaymentsError) as caught:
            self.send(client)
        return caught.exception

    def test_each_call_that_pays_stops_in_each_run(self) -> None:
        self.pay_and_lose()
        for _ in range(2):
            client = self.start()
            self.stop(client)
            self.assertRaises(EarlierPaymentsError, client.pay, WALLET, PLAYER.address, "USDC", "5", reference="prize")
            self.assertRaises(EarlierPaymentsError, client.sign, WALLET, PAY, reference="prize")
        self.want_paid(1)

    def test_a_session_key_stops_for_its_own_payments_only(self) -> None:
        paid, other = Keypair(bytes([7]) * 32), Keypair(bytes([8]) * 32)
        self.world.book.sessions |= {paid.address: math.inf, other.address: math.inf}
        self.pay_and_lose(paid)
        self.assertRaises(EarlierPaymentsError, self.send, self.start(), key=paid)

        elsewhere = self.elsewhere()
        elsewhere.wait(elsewhere.submit(elsewhere.sign(other, {"kind": "cancel", "from": WALLET.address, "nonce": 1})))
        self.send(self.start(), "another prize", other)
        self.want_paid(2)

    def test_after_can_stay_in_the_program(self) -> None:
        self.pay_and_lose()
        client = self.start(after=(after := self.stop(self.start()).after))
        client.wait(self.send(client, "second prize"))

        self.lose()
        self.assertRaises(EarlierPaymentsError, self.send, self.start(after=after), "second prize")
        self.want_paid(2)

    def test_after_does_not_end_the_search_at_a_node_that_is_behind(self) -> None:
        self.pay_and_lose()
        after = self.stop(self.start()).after
        self.node.behind, self.node.is_stuck = self.world.book.copy(), True
        self.assertRaisesRegex(NodeError, "503", self.send, self.start(after=after))

    def test_other_intents_and_refunds_neither_stop_nor_mark_a_used_key(self) -> None:
        self.pay_and_lose()
        client, elsewhere = self.start(), self.elsewhere()
        order = elsewhere.wait(elsewhere.send(PLAYER, WALLET.address, "USDC", "2", reference="order"))
        client.wait(client.refund(WALLET, order))
        client.wait(client.submit(client.sign(WALLET, ISSUE)))
        self.stop(client)

    def test_a_first_signature_of_any_kind_marks_its_key_for_good(self) -> None:
        client = self.start()
        client.wait(client.submit(client.sign(WALLET, ISSUE)))
        self.send(self.elsewhere(), "tip")
        client.wait(self.send(client))

        client.outbox.forget("prize")
        if POOLER:
            connection().execute("DELETE FROM paradox.wishes WHERE outbox = %s", [self.place])
        self.send(self.start())
        self.want_paid(3)

    def test_an_outbox_of_0_11_0_is_exempt_although_it_has_forgotten(self) -> None:
        old = self.start(self.older)
        old.wait(self.send(old))
        old.outbox.forget("prize")
        self.send(self.elsewhere(), "tip")
        self.world.sleep(86_400)

        for reference in "second prize", "third prize":
            self.send(self.start(), reference)
        self.want_paid(4)

    def test_an_outbox_that_0_11_0_has_only_opened_is_new(self) -> None:
        self.pay_and_lose()
        self.start(self.older).outbox.attempts("prize")
        self.stop(self.start())

    def test_a_relative_path_is_resolved_once(self) -> None:
        self.pay_and_lose()
        with contextlib.chdir(self.directory):
            outbox = self.enterContext(contextlib.closing(paradox.Outbox("outbox.db")))
        error = self.stop(paradox.Client("http://first.test", FILE, outbox=outbox))
        self.assertIn(f" {os.path.realpath(self.directory)}/outbox.db ", str(error))

    def test_memory_is_exempt(self) -> None:
        self.pay_and_lose()
        self.send(self.elsewhere())
        self.want_paid(2)
