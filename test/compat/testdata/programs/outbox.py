"""A program of a user of the Python client. It makes one payment, and prints its id.

Its argument is a job of programs_test.go.
"""

import json
import sys
import time

from paradox import Client, Keypair, Outbox, ParadoxError, read_network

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
payment = Keypair.read(job["key"]), job["to"], "TUSD", job["amount"]
try:
    sent = client.send(*payment, reference=job["reference"] or None)
except ParadoxError as error:
    if not job["continues"]:
        raise
    outbox.adopt(error.id, job["reference"])
    sent = client.send(*payment, reference=job["reference"])
print(sent.id)
