"""Prints the processor time of a process's first payment, and the mean of the later ones, in milliseconds.

python payments_driver.py HOME NODE PAYEE KEY STORE COUNT
"""

import sys
import time
import uuid

from paradox import Client, Keypair, Outbox, read_network

WARM_UPS = 2

home, node, payee, key_file, store, count = sys.argv[1:]
key = Keypair.read(f"{home}/{key_file}")
began = time.process_time()
client = Client(node, read_network(f"{home}/network.json"), 60, outbox=Outbox(f"{home}/{store}"))


def pay(times: int) -> float:
    """Returns the time since the last call, divided among some payments that have settled."""
    global began
    for _ in range(times):
        client.wait(client.send(key, payee, "TUSD", "0.01", reference=str(uuid.uuid4())))
    before, began = began, time.process_time()
    return 1000 * (began - before) / max(1, times)


first = pay(1)
pay(min(WARM_UPS, int(count)))
print([first, pay(int(count))])
