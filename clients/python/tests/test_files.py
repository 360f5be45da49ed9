"""Files are read as people save them."""

import base64
import json
import os
import tempfile
import unittest
from pathlib import Path

from paradox import EncodingError, Keypair, ParadoxError, read_network

VECTORS = Path(__file__).resolve().parents[3] / "docs/spec/vectors"
NETWORK = json.loads((VECTORS / "network.json").read_bytes())
TEXT = json.dumps(NETWORK["file"], indent=2)


class Files(unittest.TestCase):
    def saved(self, content):
        descriptor, path = tempfile.mkstemp()
        self.addCleanup(os.remove, path)
        with open(descriptor, "wb") as file:
            file.write(content)
        return path

    def test_key_files_are_read_as_the_command_line_reads_them(self):
        vectors = json.loads((VECTORS / "keyfiles.json").read_bytes())
        for v in vectors["files"]:
            with self.subTest(v["form"]):
                path = self.saved(base64.b64decode(v["file"]))
                if "error" not in v:
                    self.assertEqual(Keypair.read(path, passphrase=v.get("passphrase")).address, vectors["address"])
                    continue
                with self.assertRaisesRegex(ParadoxError, v["error"]) as caught:
                    Keypair.read(path, passphrase=v.get("passphrase"))
                self.assertEqual("damaged" in str(caught.exception), v["form"].startswith("damaged"))

    def test_a_network_file_is_read_in_every_saved_form(self):
        for content in TEXT.encode("utf-8-sig"), TEXT.replace("\n", "\r\n").encode("utf-16"):
            self.assertEqual(read_network(self.saved(content)).hash, NETWORK["hash"])

    def test_another_form_of_a_network_file_is_named(self):
        for content, want in (
            (f"```json\n{TEXT}\n```\n".encode(), "line 1, column 1: this line is a code fence"),
            (TEXT.replace('"name"', "“name”").encode(), "line 3, column 3: a typographic quote"),
            (TEXT.replace("  ", "\u00a0").encode(), "line 2, column 1: this is a no-break space"),
            (TEXT.replace('"', '"ë', 1).encode("cp1252"), "line 2, column 4: this is not UTF-8"),
            (f"\x1b[1m{TEXT}".encode(), "colour code"),
            (TEXT.encode("utf-16-be"), "byte order mark"),
        ):
            with self.assertRaisesRegex(EncodingError, want):
                read_network(self.saved(content))

    def test_faults_of_a_network_file_are_named(self):
        for text, want in (
            ('{\n  "version": 2 2\n}', "line 2, column 16"),
            (TEXT.replace('"name"', '"name": "other", "name"', 1), "'name' is there twice"),
            (TEXT.replace('"weight": 1', '"weight": 1.5'), "1.5 is not a whole number"),
            (TEXT.replace('"gap"', '"gab"'), "the field 'gap' is missing"),
            (TEXT.replace(NETWORK["file"]["fee_owner"], "5Kd" * 29), "^(?!.*5Kd).*not shown"),
            ("[" * 100_000, "nested deeper"),
        ):
            with self.assertRaisesRegex(EncodingError, want):
                read_network(self.saved(text.encode()))

    def test_a_huge_file_is_refused_before_it_is_read(self):
        path = self.saved(b"")
        os.truncate(path, 8 << 30)  # A hole takes no disk.
        for read in read_network, Keypair.read:
            with self.assertRaisesRegex(ParadoxError, "too large"):
                read(path)
