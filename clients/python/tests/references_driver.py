"""Prints the processor time of a payment beside 100 and 100,000 references, in milliseconds, for make bench.

python references_driver.py HOME NODE PAYEE
"""

import contextlib
import sys
import time

from paradox import Client, IntentError, Keypair, Outbox, read_network

WARM_UPS, TURNS = 2, 20
COPIES = """
WITH RECURSIVE copies (k) AS (SELECT 2 UNION ALL SELECT k + 1 FROM copies WHERE k < ?)
INSERT INTO attempts SELECT id || k, name || k, named, wish, key, nonce, expires, signed, state FROM attempts, copies
WHERE name = ?"""
RECEIPTS = """
INSERT OR IGNORE INTO receipts SELECT attempts.id, receipt FROM attempts, receipts
WHERE name GLOB 'reference stored *'"""

home, node, payee = sys.argv[1:]


class Payer:
    """Its stored references are copies of a settled payment with its receipt, and a tenth of a refused one."""

    def __init__(self, references: int) -> None:
        self.key = Keypair.read(f"{home}/python-{references}.json")
        outbox = Outbox(f"{home}/python-{references}.db")
        self.client = Client(node, read_network(f"{home}/network.json"), 60, outbox=outbox)
        self.pay("stored ")
        with contextlib.suppress(IntentError):  # The payee has no entry.
            self.client.send(self.key, Keypair(bytes(32)).address, "TUSD", "0.01", reference="refused ")

        with outbox._transaction() as db:
            db.execute(COPIES, (references - references // 10, "reference stored "))
            db.execute(COPIES, (references // 10, "reference refused "))
            db.execute(RECEIPTS)
            counts = db.execute("SELECT count(*), sum(state = 'failed') FROM attempts").fetchone()
        assert counts == (references, references // 10), f"stored and refused references: got {counts}"

    def pay(self, reference: str) -> float:
        began = time.process_time()
        sent = self.client.send(self.key, payee, "TUSD", "0.01", reference=reference)
        assert self.client.wait(sent).state == "settled"
        return 1000 * (time.process_time() - began)


payers = [Payer(100), Payer(100_000)]
turns = [[payer.pay(f"prize {turn}") for payer in payers] for turn in range(WARM_UPS + TURNS)]
print([sum(times) / TURNS for times in zip(*turns[WARM_UPS:], strict=True)])
