"""The format of shares and royalties, and how a price is divided, against shares.json and splitting.json."""

import json
import unittest
from dataclasses import asdict, replace
from typing import Any

from paradox import IntentError, Keypair, ParadoxError, Request, Share, intent, parse_request
from paradox.request import _check_stored, _is_paid_by, make_request
from paradox.splitting import split_price
from test_payments import FILE
from test_vectors import admit, load, network_of, read

PATH = "docs/spec/vectors/shares.json"
FORMAT = load(PATH)
NETWORK = network_of(FORMAT["network"])
KEY = Keypair(bytes.fromhex(FORMAT["seed"]))

SPLITTING = load("docs/spec/vectors/splitting.json")
TO, MINT = SPLITTING["to"], SPLITTING["mint"]


def shares_in(listed: list[dict[str, str]]) -> tuple[Share, ...]:
    return tuple(Share(share["to"], int(share["amount"])) for share in listed)


class Format(unittest.TestCase):
    def test_both_forms_have_the_text_the_wire_and_the_json(self) -> None:
        for case in FORMAT["valid"]:
            for form in case["plain"], case["offchain"]:
                with self.subTest(case["name"], v=form["json"]["v"]):
                    signed = intent.decode(bytes.fromhex(form["wire"]))
                    text = json.dumps(form["json"], separators=(",", ":"))
                    intent.check(NETWORK, signed)
                    self.assertEqual(intent.text(NETWORK, signed), case["text"])
                    self.assertEqual(intent.verify(NETWORK, signed), case["id"])
                    self.assertEqual(intent.encode(signed).hex(), form["wire"])
                    self.assertEqual(intent.to_json(NETWORK, signed), text)
                    self.assertEqual(intent.from_json(NETWORK, text), signed)

    def test_a_signature_and_a_json_without_v_have_the_plain_form(self) -> None:
        for case in FORMAT["valid"]:
            want = intent.decode(bytes.fromhex(case["plain"]["wire"]))
            bare = {name: value for name, value in case["plain"]["json"].items() if name != "v"}
            self.assertEqual(intent.from_json(NETWORK, json.dumps(bare)), want)
            self.assertEqual(intent.sign(NETWORK, KEY, want | {"v": 1, "sig": ""}), want)

    def test_each_refusal_has_its_code_and_field(self) -> None:
        cases = [(c, lambda c=c: intent.decode(bytes.fromhex(c["wire"]))) for c in FORMAT["wire"]]
        strict = map(dict, dict(intent.parse_strict(read(PATH)))["json"])
        cases += [(c, lambda c=c: intent.from_json_value(NETWORK, c["json"])) for c in strict]
        for case, parse in cases:
            with self.subTest(case["name"]):
                with self.assertRaises(IntentError) as caught:
                    admit(NETWORK, parse())
                self.assertEqual((caught.exception.code, caught.exception.field), (case["code"], case["field"]))


class Parts(unittest.TestCase):
    def test_shares_of_another_form_are_refused(self) -> None:
        other = SPLITTING["payer"]
        wrong: list[Any] = [
            "10%", 10, [other], {other: 10}, {other: 0.1}, {other: None}, {KEY: "1"}, {"bob": "0"},
            [{"to": other, "amount": 1}], [Share(other, -1)], [Share(other, True)], [(other, "0")] * 65,
        ]  # fmt: skip
        for shares in wrong:
            with self.subTest(repr(shares)[:80]), self.assertRaises(IntentError) as caught:
                split_price(100, TO, shares, 6)
            self.assertEqual(caught.exception.field, "shares")


class Requests(unittest.TestCase):
    def test_links_are_read_and_written_as_the_vectors_have_them(self) -> None:
        for case in SPLITTING["valid"]:
            with self.subTest(case["why"]):
                r = parse_request(FILE.network, case["link"])
                want = TO, int(case["amount"]), shares_in(case["shares"]), case.get("reference"), case.get("since")
                self.assertEqual((r.to, r.amount, r.shares, r.reference, r.since), want)
                self.assertEqual(r.link == case["link"], "written" in case)
        for case in SPLITTING["invalid"]:
            with self.subTest(case["why"]):
                self.assertRaises(ParadoxError, parse_request, FILE.network, case["link"])

    def test_one_payment_must_give_every_payee_its_part(self) -> None:
        for case in SPLITTING["paid"]:
            r, p = case["request"], case["payment"]
            request = Request(r["to"], MINT, int(r["amount"]), r["reference"], None, "", shares=shares_in(r["shares"]))
            shares = [share._asdict() for share in shares_in(p["shares"])]
            payment = p | {"kind": "pay", "mint": MINT, "amount": int(p["amount"]), "shares": shares}
            with self.subTest(case["why"]):
                self.assertEqual(_is_paid_by(request, payment), case["pays"])

    def test_a_stored_request_must_keep_its_shares(self) -> None:
        request = make_request(FILE.network, "", TO, MINT, "10", "order 7", None, shares={KEY.address: "10%"})
        _check_stored(Request(**json.loads(json.dumps(asdict(request)))))
        for shares in (), ((KEY.address, "1000000"),):
            self.assertRaisesRegex(TypeError, "parse_request", _check_stored, replace(request, shares=shares))
