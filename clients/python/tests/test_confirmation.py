"""Confirmations, against docs/spec/vectors/confirmation.json."""

import json
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

from paradox import (
    Client,
    DroppedError,
    Keypair,
    Outbox,
    ParadoxError,
    ProofError,
    Status,
    parse_network,
    verify_confirmation,
)

V = json.loads((Path(__file__).parents[3] / "docs/spec/vectors/confirmation.json").read_text())
FILE = parse_network(json.dumps(V["network"]))
CONFIRMED = {"confirmed": V["confirmation"]}


def wait(state: str, now: int, *answers: dict[str, Any]) -> Status:
    """Waits at a node that gives these answers in turn, with a clock that stands still."""
    client = Client("http://node.test", FILE)
    with (
        mock.patch.object(client, "_ask", side_effect=[{"state": "pending", **a} for a in answers]),
        mock.patch.object(client, "_ask_once", return_value={}),
        mock.patch("time.time", return_value=now),
        mock.patch("time.sleep"),
    ):
        try:
            return client.wait(V["confirmation"]["id"], state)
        except DroppedError as error:
            return error.status


class ConfirmationTest(unittest.TestCase):
    def test_vector(self) -> None:
        self.assertEqual(FILE.hash, V["network_hash"])
        got = verify_confirmation(FILE, V["confirmation"])
        self.assertEqual((got.digest.hex(), got.until), (V["digest"], V["until"]))
        for name, refused in V["refused"].items():
            with self.subTest(name), self.assertRaises(ParadoxError):
                verify_confirmation(FILE, refused)

    def test_wait_needs_a_proof_within_its_time(self) -> None:
        self.assertIsNotNone(wait("confirmed", V["until"] - 1, {}, CONFIRMED).confirmed)
        self.assertEqual(wait("confirmed", V["until"], CONFIRMED, {"state": "dropped"}).state, "dropped")
        with self.assertRaises(ProofError):
            wait("confirmed", V["until"] - 1, {"confirmed": V["refused"]["no quorum"]})

    def test_wait_reports_a_void_confirmation(self) -> None:
        undone = {"pending": {"code": "undone"}}
        self.assertTrue(wait("settled", V["until"] - 1, CONFIRMED, undone, {"state": "dropped"}).voided)
        self.assertFalse(wait("settled", V["until"] - 1, {}, {"state": "dropped"}).voided)

    def test_a_payment_outlasts_a_drop_by_default(self) -> None:
        plain = {"params": {**V["network"]["params"], "slice_ms": 0}}
        short = {"withdraw_delay": 120, "drop_time": 60}
        network = {**V["network"], "max_age": {"default": 3600, "ask": 3600, "session": 3600}}
        for changes, want in [({"drop_time": 1800}, 3600), (short, 1920), (plain, 1800)]:
            file = parse_network(json.dumps({**network, **changes}))
            client = Client("http://node.test", file, outbox=Outbox(":memory:"))
            with mock.patch.object(client, "_ask", return_value={"floor": "0", "next": "1"}):
                mint = file.network.mints[0].symbol
                signed = client.pay(Keypair(bytes(32)), file.fields["fee_owner"], mint, "1", reference="rent")
            self.assertEqual(signed["expires"] - signed["created"], want)

    def test_a_void_that_the_node_reports_needs_no_earlier_confirmation(self) -> None:
        void = {"height": 1, "generation": 0, "cause": "generation"}
        status = wait("settled", V["until"], {"state": "dropped", "voided": void})
        self.assertEqual((status.voided, status.void), (True, void))
