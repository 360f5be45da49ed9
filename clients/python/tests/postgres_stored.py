"""Pays the references of stored.test.js in clients/js/test/postgres, and prints the nonce that each is sent with."""

import json
import os
import sys

import psycopg
from paradox import Client
from paradox.postgres import PostgresOutbox
from test_payments import FILE, KEY, PAYEE, Scripted

with psycopg.connect(os.environ["PARADOX_TEST_POOLER"], autocommit=True) as connection:
    node = Scripted()
    client = Client(node.node, FILE, outbox=PostgresOutbox(connection, name="version 1"))
    client._ask_once = node._ask_once

    nonces = []
    for reference in sys.argv[1:]:
        client.send(KEY, PAYEE, "USDC", "1", reference=reference)
        nonces.append(int(node.sent[-1]["nonce"]))
    print(json.dumps(nonces))
