"""The format and the periods of standing sessions, against docs/spec/vectors/standing.json."""

import itertools
import json
import unittest

from paradox import IntentError, Keypair, _periods, intent
from test_vectors import load, network_of, read

PATH = "docs/spec/vectors/standing.json"
VECTORS = load(PATH)
NETWORK = network_of(VECTORS["network"])
KEY = Keypair(bytes.fromhex(VECTORS["seed"]))


class Format(unittest.TestCase):
    def test_both_forms_have_the_text_the_wire_and_the_json(self) -> None:
        for case in VECTORS["valid"]:
            for form in case["plain"], case["offchain"]:
                with self.subTest(case["name"], v=form["json"]["v"]):
                    signed = intent.decode(bytes.fromhex(form["wire"]))
                    text = json.dumps(form["json"], separators=(",", ":"))
                    self.assertEqual(intent.text(NETWORK, signed), case["text"])
                    self.assertEqual(intent.verify(NETWORK, signed), case["id"])
                    self.assertEqual(intent.encode(signed).hex(), form["wire"])
                    self.assertEqual(intent.to_json(NETWORK, signed), text)
                    self.assertEqual(intent.from_json(NETWORK, text), signed)

    def test_a_signature_and_a_json_without_v_have_the_plain_form(self) -> None:
        for case in VECTORS["valid"]:
            want = intent.decode(bytes.fromhex(case["plain"]["wire"]))
            bare = {name: value for name, value in case["plain"]["json"].items() if name != "v"}
            self.assertEqual(intent.from_json(NETWORK, json.dumps(bare)), want)
            self.assertEqual(intent.sign(NETWORK, KEY, want | {"v": 1, "sig": ""}), want)

    def test_each_refusal_has_its_code_and_field(self) -> None:
        cases = [(c, lambda c=c: intent.decode(bytes.fromhex(c["wire"]))) for c in VECTORS["wire"]]
        strict = map(dict, dict(intent.parse_strict(read(PATH)))["json"])
        cases += [(c, lambda c=c: intent.from_json_value(NETWORK, c["json"])) for c in strict]
        for case, parse in cases:
            with self.subTest(case["name"]):
                with self.assertRaises(IntentError) as caught:
                    intent.verify(NETWORK, parse())
                self.assertEqual((caught.exception.code, caught.exception.field), (case["code"], case["field"]))

    def test_a_payment_can_have_own_data_under_the_names_of_the_terms(self) -> None:
        session = intent.decode(bytes.fromhex(VECTORS["valid"][0]["plain"]["wire"]))
        pay = {name: session[name] for name in ("network", "from", "to", "mint", "nonce", "created", "expires")}
        pay |= {"kind": "pay", "amount": 1}
        want = intent.encode(intent.sign(NETWORK, KEY, pay))
        self.assertEqual(intent.encode(intent.sign(NETWORK, KEY, pay | {"period": "2027-01", "ends": 7})), want)


class Periods(unittest.TestCase):
    def test_a_boundary_is_the_first_second_of_its_period(self) -> None:
        for case in VECTORS["periods"]:
            period, start, times = case["period"], case["start"], [case["start"], *case["boundaries"]]
            with self.subTest(period, first=case["dates"][0]):
                for begin, end in itertools.pairwise(times):
                    for at in begin, end - 1:
                        self.assertEqual(_periods.bounds(period, start, at), (begin, end))
                self.assertEqual(_periods.bounds(period, start, start - 1), (start, times[1]))
