"""Past committees, against docs/spec/vectors/committees.json."""

import json
import unittest
from copy import deepcopy
from pathlib import Path
from typing import Any
from unittest import mock

from paradox import Client, Committee, Member, ProofError, parse_network, verify_confirmation, verify_receipt
from paradox.receipt import verify_certificate

V = json.loads((Path(__file__).parents[3] / "docs/spec/vectors/committees.json").read_text())
FILE = parse_network(json.dumps(V["network"]))
NEWEST = Committee(V["epoch"], tuple(Member(**m) for m in V["members"]))
CASES = {c["name"]: c for c in V["cases"]}


class Scripted(Client):
    """A client whose node tells something of the committee, and shows the proof of a case."""

    def __init__(self, told: dict[str, Any], least: Committee | None = None) -> None:
        super().__init__("http://node.test", FILE, least=least)
        self.told = told
        self.shown: dict[str, Any] = {}

    def _ask_once(self, path: str, body: bytes | None) -> Any:
        return {"hash": FILE.hash, "intent": V["intent"], "history": [{"id": V["id"]}] * 2, **self.told, **self.shown}

    def verdict(self, name: str) -> str:
        c = CASES[name]
        self.shown = (
            {"state": "settled", "accepted": {"proof": c["receipt"]}}
            if "receipt" in c
            else {"state": "pending", "confirmed": c["confirmation"]}
        )
        try:
            with mock.patch("time.time", return_value=V["now"]):
                status = self.status(V["id"])
        except ProofError as error:
            return "refused" if "past committee" in str(error) else str(error)
        return "holds" if status.header or status.confirmed else "left out"


def verify(case: dict[str, Any], least: Committee | None, now: int | None) -> int:
    """Returns the epoch of a case's proof."""
    if "receipt" in case:
        return int(verify_receipt(FILE, case["receipt"], least=least).epoch)
    return verify_confirmation(FILE, case["confirmation"], least=least, now=now).epoch


class CommitteesTest(unittest.TestCase):
    def test_a_verifier_believes_no_committee_before_the_least(self) -> None:
        for name, c in CASES.items():
            with self.subTest(name):
                self.assertEqual(verify(c, None, None), len((c.get("receipt") or c["confirmation"]).get("epochs", [])))
                if c["reaches"] and c["client"] == "holds":
                    self.assertEqual(verify(c, NEWEST, V["now"]), V["epoch"])
                else:
                    self.assertRaisesRegex(
                        ProofError, "ahead" if c["reaches"] else "past committee", verify, c, NEWEST, V["now"]
                    )

    def test_no_past_committee_proves_what_came_after_it(self) -> None:
        taught = Scripted({"epochs": []})
        taught.verdict("a current receipt")
        self.assertEqual(taught.committee(), NEWEST)
        for name, c in CASES.items():
            want = "left out" if c["client"] in ("lapsed", "ahead") else c["client"]
            with self.subTest(name):
                self.assertEqual(taught.verdict(name), want)
                self.assertEqual(Scripted({"epochs": V["epochs"]}).verdict(name), want)
                self.assertEqual(
                    Scripted({"epochs": V["fork"]}, NEWEST).verdict(name), want if c["reaches"] else "refused"
                )

    def test_what_a_node_tells_of_the_committee(self) -> None:
        unsigned = [{**e, "certificate": {"view": 0, "signatures": []}} for e in V["fork"]]
        self.assertEqual(Scripted({"epochs": unsigned}).verdict("a current confirmation"), "holds")
        self.assertEqual(Scripted({}).verdict("a current confirmation"), "holds")

    def test_the_node_is_asked_again_after_a_minute(self) -> None:
        client = Scripted({"epochs": []})
        for now, want in ((0, 0), (59, 0), (60, V["epoch"])):
            with mock.patch("time.monotonic", return_value=now):
                self.assertEqual(client.committee().epoch, want)
            client.told = {"epochs": V["epochs"]}

    def test_a_payment_is_yielded_once_and_not_from_before_its_order(self) -> None:
        client = Scripted({"epochs": V["epochs"]})
        client.verdict("an old receipt")
        self.assertEqual(len(list(client.payments(V["intent"]["to"]))), 1)
        self.assertEqual(list(client.payments(V["intent"]["to"], since=V["now"] + 3600)), [])

    def test_known_changes_are_left_out_checked_once_and_put_back(self) -> None:
        client, whole = Scripted({"epochs": V["epochs"]}), CASES["a current receipt"]["receipt"]
        client.committee()
        self.assertEqual(client._committees.omitting("/api/intents/a"), f"/api/intents/a?known_epochs={V['epoch']}")

        def read(**fields: Any) -> Any:
            client.shown = {"state": "settled", "accepted": {"proof": whole | fields}}
            return client.status(V["id"]).receipt

        for fields in [{"epochs": [], "epochs_omitted": V["epoch"]}] * 2 + [{"epochs": deepcopy(V["epochs"])}]:
            with mock.patch("paradox.receipt.verify_certificate", wraps=verify_certificate) as checks:
                receipt = read(**fields)
            self.assertEqual((receipt, checks.call_count), (whole, 1))
            receipt["epochs"][0]["certificate"]["signatures"].clear()
            self.assertRaisesRegex(ProofError, "quorum", read, epochs=receipt["epochs"])

        inexact = deepcopy(V["epochs"])
        inexact[0]["certificate"]["view"] += 0.0
        self.assertRaisesRegex(ProofError, "view", read, epochs=inexact)
        for omitted in -1, V["epoch"] + 1, "1":
            self.assertRaisesRegex(ProofError, "leaves out", read, epochs=[], epochs_omitted=omitted)
