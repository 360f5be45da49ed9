"""The readable fields of receipts and confirmations must equal the signed ones."""

import json
import re
import unittest
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from paradox import confirmation, network, receipt
from paradox.errors import ParadoxError

ROOT = Path(__file__).parents[3]
COPY = re.compile(r"(height|slice|time|outcome_root|header\..*|.*\.members\[.*)$")


def changes(holder: Any, path: str = "") -> Iterator[str]:
    """Replaces each string and number in turn, and yields its path while it is changed."""
    for key, value in list(holder.items() if isinstance(holder, dict) else enumerate(holder)):
        place = f"{path}[{key}]" if isinstance(key, int) else f"{path}.{key}".lstrip(".")
        if isinstance(value, dict | list):
            yield from changes(value, place)
            continue
        holder[key] = value + 1 if isinstance(value, int) else value[:-1] + ("3" if value.endswith("2") else "2")
        yield place
        holder[key] = value


class Copies(unittest.TestCase):
    def test_no_field_can_be_changed(self) -> None:
        v = json.loads((ROOT / "docs/spec/vectors/committees.json").read_text())
        file = network.parse_network(json.dumps(v["network"]))
        cases = {case["name"]: case for case in v["cases"]}
        for verify, proof in [
            (receipt.verify_receipt, cases["an old receipt"]["receipt"]),
            (confirmation.verify_confirmation, cases["a current confirmation"]["confirmation"]),
        ]:
            verify(file, {**proof, "amount": "9"})
            for path in changes(proof):
                if path == "size":  # Another size can lead to the same root.
                    continue
                want = re.escape(f"the field {path}") + "$" if COPY.match(path) else "."
                with self.subTest(path), self.assertRaisesRegex(ParadoxError, want):
                    verify(file, proof)

    def test_the_receipt_of_every_release_verifies(self) -> None:
        releases = sorted(ROOT.glob("test/compat/testdata/*/files.zip"))[1:]  # The package reads no 0.1.0 network.
        self.assertGreaterEqual(len(releases), 9)
        for release in releases:
            with self.subTest(release.parent.name), zipfile.ZipFile(release) as files:
                file = network.parse_network(files.read("net/network.json").decode())
                proof = json.loads(files.read("receipt.json"))["accepted"]["proof"]
                self.assertEqual(receipt.verify_receipt(file, proof).height, proof["height"])
