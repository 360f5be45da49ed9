"""Transactions with the vault: the check of drafts by the vectors, and a sponsor that cannot be trusted."""

import base64
import json
import os
import random
import unittest
from dataclasses import replace
from pathlib import Path
from unittest import mock

from paradox import Client, FeePayer, Keypair, TransactionError, TransactionUncertainError, Vault, parse_network
from paradox._drafts import Move, check_draft
from paradox.encoding import base58, unbase58
from paradox.errors import EncodingError, IntentError, NodeError

VECTORS = Path(__file__).resolve().parents[3] / "docs/spec/vectors"
FILE = parse_network(json.dumps(json.loads((VECTORS / "network.json").read_text())["file"]))
CASES = {c["name"]: c for c in json.loads((VECTORS / "sponsored.json").read_text())["cases"]}
DRAFTS = [c for c in CASES.values() if "draft" in c and not c["draft"].get("wrap")]
PLAYER, STRANGER, SPONSOR = (Keypair(bytes([n]) + bytes(31)) for n in (7, 8, 11))


def move_of(draft, payer=SPONSOR):
    mint = unbase58(draft["mint"], 32)
    rest = draft.get("item", False), draft.get("entry", 0), draft.get("amount", 0)
    return Move(draft["move"], PLAYER.public, payer.public, mint, *rest, 100_000)


def cosign(transaction):
    return transaction[:1] + SPONSOR.sign(transaction[129:]) + transaction[65:]


def refuse(_):
    raise OSError("no budget")


class WaysOut(unittest.TestCase):
    def vault(self, answers):
        """Returns a vault whose node has these answers by path, and notes each draft's body in self.drafts."""
        self.drafts = []

        def ask(path, body=None):
            if body:
                self.drafts.append(json.loads(body))
                raise NodeError(422, "refused", "no draft")
            return answers[path.partition("?")[0].removesuffix("/" + PLAYER.address)]

        client = Client("http://node.test", FILE)
        self.enterContext(mock.patch.object(client, "_ask", ask))
        return Vault(client, PLAYER)

    def test_a_mint_that_the_file_lacks_can_only_be_taken_out(self):
        held = {"mint": STRANGER.address, "decimals": 2, "withdrawal": {"ready": True}}
        vault = self.vault({"/api/vault/wallets": {"mints": [held]}})

        self.assertTrue(vault.ready(STRANGER.address))
        self.assertRaises(NodeError, vault.request, STRANGER.address, "1.5")
        self.assertRaises(IntentError, vault.request, SPONSOR.address, "1.5")
        self.assertRaises(IntentError, vault.deposit, STRANGER.address, "1.5")
        self.assertEqual([(d["mint"], d["amount"]) for d in self.drafts], [(STRANGER.address, "150")])

    def test_the_last_entry_stays_open_while_a_standing_session_lives(self):
        mint, session = CASES["deposit"]["draft"]["mint"], {"key": STRANGER.address, "expires": 2**40}
        last = {
            "/api/wallets": {"standing_sessions": [session]},
            "/api/status": {"synced": True},
            "/api/vault/wallets": {"mints": [{"mint": mint, "entry": {}}, {"mint": "B", "entry": {"closing": True}}]},
        }
        for close in (Vault.request_closing, Vault.close):
            self.assertRaisesRegex(TransactionError, f"revoke {STRANGER.address}", close, self.vault(last), mint)
            self.assertEqual(self.drafts, [])

        for change in (
            {"/api/status": {"synced": False}},
            {"/api/wallets": {"standing_sessions": [session | {"revoke": "confirmed"}]}},
            {"/api/vault/wallets": {"mints": [{"mint": "B", "entry": {}}]}},
        ):
            self.assertRaisesRegex(NodeError, "no draft", self.vault(last | change).request_closing, mint)


class Drafts(unittest.TestCase):
    def test_a_draft_is_signed_only_as_its_own_move(self):
        self.assertGreater(len(DRAFTS), 12)
        for case in DRAFTS:
            move, transaction = move_of(case["draft"]), bytes.fromhex(case["transaction"])
            others = [replace(move, **{field: STRANGER.public}) for field in ("wallet", "payer", "mint")]
            others += [replace(move, payer=move.wallet)]
            others += [replace(move, name="request" if move.name == "cancel" else "cancel")]
            others += [replace(move, amount=6)] if move.amount else []
            others += [replace(move, entry=10)] if move.entry else []
            with self.subTest(case["name"]):
                check_draft(FILE, move, transaction)
                for other in others:
                    self.assertRaises(EncodingError, check_draft, FILE, other, transaction)

    def test_a_request_with_anything_beside_it_is_not_signed(self):
        move = move_of(CASES["request"]["draft"])
        only_signatures_differ = ("not signed",)
        for name, case in CASES.items():
            if "refused" in case and name not in only_signatures_differ:
                with self.subTest(name):
                    self.assertRaises(EncodingError, check_draft, FILE, move, bytes.fromhex(case["transaction"]))

    def test_a_deposit_needs_the_check_of_its_owner(self):
        plain = next(v for v in json.loads((VECTORS / "moves.json").read_text()) if v["move"] == "deposit")
        checked = json.loads((VECTORS / "moves-extended.json").read_text())[0]
        check_draft(FILE, move_of(checked, PLAYER), bytes.fromhex(checked["transaction"]))
        with self.assertRaises(EncodingError):
            check_draft(FILE, move_of(plain, PLAYER), bytes.fromhex(plain["transaction"]))

    def test_the_message_begins_where_the_signer_looks_for_it(self):
        case = CASES["request"]
        with self.assertRaises(EncodingError):  # The count of signatures is 2, in two bytes.
            check_draft(FILE, move_of(case["draft"]), b"\x82\0" + bytes.fromhex(case["transaction"])[1:])

    def test_changed_bytes_raise_only_an_encoding_error(self):
        dice, refused = random.Random(os.environ.get("SEED", "1")), 0
        for _ in range(100):
            case = dice.choice(DRAFTS)
            transaction = bytearray.fromhex(case["transaction"])
            transaction[dice.randrange(-60, 1) or dice.randrange(len(transaction))] = dice.randrange(256)
            try:
                check_draft(FILE, move_of(case["draft"]), bytes(transaction))
            except EncodingError:
                refused += 1
        self.assertGreater(refused, 50)


class Sponsors(unittest.TestCase):
    def vault(self, sign, states, requested="0"):
        """Returns a vault whose node tells these states in turn, and notes what it is sent in self.sent."""
        self.sent, self.states = [], iter(states)

        def ask(path, body=None):
            if path.startswith("/api/vault/drafts"):
                move = json.loads(body)["move"]
                transaction = base64.b64encode(bytes.fromhex(CASES[move]["transaction"])).decode()
                told = {} if requested is None else {"requested": requested}
                return {"move": move, "entry": 9, "transaction": transaction} | told
            if body:
                return self.sent.append(base64.b64decode(json.loads(body)["transaction"]))
            return {"state": next(self.states, "unseen")}

        client = Client("http://node.test", FILE)
        self.enterContext(mock.patch.object(client, "_ask", ask))
        self.enterContext(mock.patch("paradox.vault.time.sleep"))
        self.mint = CASES["deposit"]["draft"]["mint"]
        return Vault(client, PLAYER, fee_payer=FeePayer(SPONSOR.address, sign))

    def deposit(self, sign, *states):
        return self.vault(sign, states).deposit(self.mint, "0.000005")

    def test_a_refused_deposit_is_followed_to_its_end(self):
        signed = bytes.fromhex(CASES["deposit"]["transaction"])
        for sign in (refuse, lambda _: cosign(bytes.fromhex(CASES["withdraw"]["transaction"]))):
            self.assertEqual(self.deposit(sign, "unseen", "finalized"), base58(signed[65:129]))
            self.assertRaisesRegex(TransactionError, "does not pay", self.deposit, sign, "unseen", "failed")
            self.assertEqual(self.sent, [signed, signed])
            self.assertRaises(TransactionUncertainError, self.deposit, sign)

    def test_an_opening_that_has_landed_is_named_and_never_repeated(self):
        vault = self.vault(cosign, ["confirmed"] * 3)
        transaction = base64.b64encode(bytes.fromhex(CASES["open"]["transaction"])).decode()
        opening = {"move": "open", "transaction": transaction}
        ask = vault._client._ask
        vault._client._ask = lambda path, body=None: opening if "drafts" in path else ask(path, body)

        self.assertRaisesRegex(TransactionError, "already landed: transaction", vault.deposit, self.mint, "0.000005")
        self.assertRaisesRegex(TransactionError, "the entry is open", vault.deposit, self.mint, "0.000005")
        self.assertRaisesRegex(TransactionError, "the entry is open", vault.open, self.mint)
        self.assertEqual(len(self.sent), 1)

    def test_no_protection_is_ended_by_the_way(self):
        self.assertEqual(self.vault(cosign, [], "5").request(self.mint, "0.000005"), "")
        self.assertRaisesRegex(TransactionError, "stands", self.vault(cosign, [], "4").request, self.mint, "0.000005")
        receive_only = self.vault(cosign, [], str(2**63 - 1))
        self.assertRaisesRegex(TransactionError, "receive-only", receive_only.withdraw, self.mint)
        self.assertEqual(self.sent, [])

    def test_a_node_that_does_not_tell_what_is_requested_ends_no_protection(self):
        vault = self.vault(cosign, ["confirmed"] * 2, None)
        self.assertRaisesRegex(TransactionError, "what is requested", vault.request, self.mint, "0.000005")
        self.assertRaisesRegex(TransactionError, "what is requested", vault.withdraw, self.mint)
        self.assertEqual(self.sent, [])
