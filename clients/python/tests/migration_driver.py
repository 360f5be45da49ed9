"""Times the first opening of an outbox that 0.11.0 has written.

python migration_driver.py [10000 100000]
"""

import contextlib
import sqlite3
import sys
import tempfile
import time

from lives.book import PLAYER, WALLET
from lives.life import FILE_STORE, living
from lives.releases import BEFORE_MARKS, load_release
from paradox import Outbox

COPIES = """
WITH RECURSIVE copies (k) AS (SELECT 2 UNION ALL SELECT k + 1 FROM copies WHERE k < ?)
INSERT INTO intents SELECT hex(randomblob(32)), name || k, named, wish, key, k, expires, signed, state
FROM intents, copies"""

with tempfile.TemporaryDirectory() as directory:
    release = load_release(BEFORE_MARKS, directory)

    for count in map(int, sys.argv[1:] or ["10000", "100000"]):
        with living(1, [release], FILE_STORE) as life:
            client = life.clients["first"]
            client.wait(client.send(WALLET, PLAYER.address, "USDC", "5", reference="job"))

            path = f"{directory}/{count}.db"
            with contextlib.closing(sqlite3.connect(path)) as copy:
                client.outbox._db.backup(copy)
                with copy:
                    copy.execute(COPIES, [count])

        began, cpu = time.perf_counter(), time.process_time()
        Outbox(path).close()
        seconds, cpu = time.perf_counter() - began, time.process_time() - cpu
        print(f"{count} references: {seconds:.2f} s, and {cpu:.2f} s of processor time")
