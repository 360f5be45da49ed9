"""Charges the subscriptions of clients/js/test/bench/plan.js, and prints a report for .ci/bench-backends.mjs.

python subscriptions_bench_driver.py HOME NODE PAYEE OUTBOX COUNT PRICE
"""

import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from paradox import Client, Outbox, Plan, Subscriptions, read_network

THREADS = 100  # The README advises this, because a node allows one address 128 connections.

home, node, payee, outbox, count, price = sys.argv[1:]
plan = Plan("TUSD", price, "hour", id="news")
client = Client(node, read_network(f"{home}/network.json"), outbox=Outbox(outbox))
subscriptions = Subscriptions(client, secret="x" * 32, to=payee)


def charge(k: int) -> str:
    try:
        return subscriptions.charge(f"customer {k}", plan).state
    except Exception as error:
        return str(error)


began, before = time.monotonic(), time.process_time()
with ThreadPoolExecutor(THREADS) as pool:
    unpaid = [answer for answer in pool.map(charge, range(int(count))) if answer != "paid"]

report = {"done": int(count) - len(unpaid), "failed": len(unpaid), "error": unpaid[0] if unpaid else ""}
times = {"seconds": time.monotonic() - began, "processor_ms": 1000 * (time.process_time() - before)}
print(json.dumps({**report, **times}))
