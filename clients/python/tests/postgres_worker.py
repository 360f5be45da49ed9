"""A worker of the tests in clients/js/test/postgres. worker.js there defines its orders."""

import contextlib
import json
import sys
from typing import Any

import paradox
import psycopg
from paradox.postgres import SCHEMA, PostgresOutbox
from psycopg.rows import dict_row
from psycopg_pool import ConnectionPool

config = json.loads(sys.argv[1])
network = paradox.read_network(config["network"])
order: dict[str, Any] = {}
steps: list[str] = []


def step(name: str) -> None:
    steps.append(name)
    if order.get("pause") in (name, len(steps)):
        order["pause"] = None
        print('{"paused": true}', flush=True)
        sys.stdin.readline()


class Connection(psycopg.Connection):
    def execute(self, *args, **options):
        step("query")
        return super().execute(*args, **options)


class Client(paradox.Client):
    def _post(self, signed, wishes):
        step("post")
        if order.get("fault") == "lose":
            raise OSError("the request is lost")
        if order.get("fault") == "first_expired":  # Only a renewal reaches the node.
            return [{"code": "expired"}, *(super()._post(signed[1:], wishes[1:]) if signed[1:] else [])]
        return [{"code": order["fault"]} for _ in signed] if order.get("fault") else super()._post(signed, wishes)


def call(client: Client) -> dict[str, Any]:
    key = paradox.Keypair.read(order["key"])
    wallet, reference, amount = order.get("from", key.address), order.get("reference"), order.get("amount", "0.01")
    mint = client.network.mint("TUSD").mint

    def submit(**wish: object) -> dict[str, Any]:
        return {"id": client.submit(client.sign(key, {"from": wallet, **wish}, reference=reference))[0]}

    match order["call"]:
        case "pay":
            terms = {"wallet": wallet, "reference": reference, "memo": order.get("memo")}
            return {"id": client.send(key, order["to"], "TUSD", amount, **terms).id}
        case "refund":
            return {"id": client.refund(key, order["payment"], amount, reference=reference).id}
        case "session":
            return submit(kind="session", to=order["to"], mint=mint, max_volume=10**6, actions=["cancel", "pay"])
        case "revoke":
            return submit(kind="revoke", to=order["to"])
        case "issue":
            return submit(kind="issue", item=f"{wallet}/sword", to=order["to"])
        case "ask":
            return {"id": client.submit(client.ask(key, f"{wallet}/sword", "TUSD", "1", reference=reference))[0]}
        case "forget":
            return client.outbox.forget(reference) or {}
        case "prune":
            return {"pruned": client.outbox.prune(days=order["days"])}
        case _:
            return {"schema": SCHEMA}


def serve(pool: ConnectionPool, clients: dict[str, Client]) -> dict[str, Any]:
    name = order["outbox"]
    if "url" not in order:
        if name not in clients or order.get("cold"):
            clients[name] = Client(config["node"], network, 120, outbox=PostgresOutbox(pool, name=name))
        return call(clients[name])

    with Connection.connect(order["url"], autocommit=True) as connection:
        with contextlib.suppress(psycopg.OperationalError):
            connection.execute(order.get("first", "SELECT"))
        return call(Client(config["node"], network, 120, outbox=PostgresOutbox(connection, name=name)))


options = {"connection_class": Connection, "kwargs": {"row_factory": dict_row}}
with ConnectionPool(config["url"], min_size=1, **options) as pool:
    clients: dict[str, Client] = {}
    while line := sys.stdin.readline():
        order, steps = json.loads(line), []
        try:
            result = serve(pool, clients)
        except (paradox.ParadoxError, ValueError, OSError) as error:
            result = {"error": str(error), "uncertain": isinstance(error, paradox.UncertainError)}
        print(json.dumps({**result, "steps": steps}), flush=True)
