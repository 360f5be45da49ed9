"""Pays at a steady rate, waits until each payment has settled, and prints a report for .ci/bench-backends.mjs.

python backend_bench_driver.py HOME NODE PAYEE OUTBOX RATE SECONDS KEY-FILE...
"""

import json
import sys
import threading
import time

from paradox import Client, Keypair, Outbox, read_network

GRACE = 90  # How long the last payments have to settle, in seconds.

home, node, payee, outbox, rate, seconds, *key_files = sys.argv[1:]
keys = [Keypair.read(file) for file in key_files]
client = Client(node, read_network(f"{home}/network.json"), outbox=Outbox(outbox))

submitted: list[float] = [float(seconds)]
settled: list[int] = []
errors: list[str] = []
began, before = time.monotonic(), time.process_time()
end = began + float(seconds) + GRACE


def pay(k: int) -> None:
    try:
        sent = client.send(keys[k % len(keys)], payee, "TUSD", "0.01", reference=f"prize {k}")
        submitted.append(time.monotonic() - began)
        client.wait(sent, timeout=end - time.monotonic())
        settled.append(k)
    except Exception as error:
        errors.append(str(error))


threads = [threading.Thread(target=pay, args=[k], daemon=True) for k in range(int(float(rate) * float(seconds)))]
for k, thread in enumerate(threads):
    time.sleep(max(0, began + k / float(rate) - time.monotonic()))
    thread.start()
for thread in threads:
    thread.join(max(0, end - time.monotonic()))

report = {"done": len(settled), "failed": len(threads) - len(settled), "error": errors[0] if errors else ""}
print(json.dumps({**report, "seconds": max(submitted), "processor_ms": 1000 * (time.process_time() - before)}))
