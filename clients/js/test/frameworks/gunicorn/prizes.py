"""Pays prizes under `gunicorn --preload`. The path /inherited makes the mistake of using the master's pool."""

import os
from collections.abc import Iterable
from urllib.parse import parse_qs
from wsgiref.types import StartResponse, WSGIEnvironment

from paradox import Client, Keypair, read_network
from paradox.postgres import PostgresOutbox
from psycopg_pool import ConnectionPool


def connect(pool: ConnectionPool) -> Client:
    return Client(os.environ["NODE_URL"], read_network(os.environ["NETWORK"]), outbox=PostgresOutbox(pool))


own_pool = ConnectionPool(os.environ["PARADOX_TEST_POSTGRES"], open=False)
own = connect(own_pool)

inherited_pool = ConnectionPool(os.environ["PARADOX_TEST_POSTGRES"], open=True)
inherited_pool.wait()
inherited = connect(inherited_pool)


def app(request: WSGIEnvironment, respond: StartResponse) -> Iterable[bytes]:
    client = inherited if request["PATH_INFO"] == "/inherited" else own
    [job] = parse_qs(request["QUERY_STRING"])["job"]
    sent = client.send(Keypair.read(os.environ["KEY"]), os.environ["PAY_TO"], "TUSD", "1", reference=job)
    client.wait(sent)

    respond("200 OK", [])
    return [sent.id.encode()]
