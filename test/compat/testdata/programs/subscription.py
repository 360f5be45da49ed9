"""A merchant's job, which charges one subscription. Its argument is a job of programs_test.go.

It prints the state, and after "paid" the payment's id, and the start and the end of the paid time in Unix seconds.
"""

import json
import sys
import time

from paradox import Client, Outbox, Plan, Subscriptions, read_network

job = json.loads(sys.argv[1])
if job["clock"]:
    now = time.time
    shift = job["clock"] - now()
    time.time = lambda: now() + shift

if job["store"].startswith("postgresql:"):
    import psycopg
    from paradox.postgres import PostgresOutbox

    outbox = PostgresOutbox(psycopg.connect(job["store"], autocommit=True))
else:
    outbox = Outbox(job["store"])

client = Client(job["node"], read_network(job["network"]), outbox=outbox)
subscriptions = Subscriptions(client, secret=job["secret"], to=job["to"])
charge = subscriptions.charge(job["reference"], Plan("TUSD", job["amount"], "hour", label="Daily News"))

if charge.state == "paid":
    print("paid", charge.id, int(charge.start.timestamp()), int(charge.until.timestamp()))
else:
    print(charge.state)
