"""What the sellers for the table in clients/js/test/x402 share. Its twin is shop.js."""

import json
import os
import socket
from typing import Any

import httpx
import uvicorn
from paradox import Client, read_network
from paradox.postgres import PostgresSellerStore
from paradox.x402 import Sale, Seller

env = os.environ
TIMEOUT = int(env.get("TIMEOUT", 300))
OWN_SHARES = json.loads(env.get("OWN_SHARES", "{}"))  # of the route and the tool `split`
backend = httpx.AsyncClient(base_url=env["BACKEND"], timeout=None, trust_env=False)


async def book(sale: Sale) -> None:
    amounts = {"amount": str(sale.amount), "shares": [{"to": to, "amount": str(n)} for to, n in sale.shares]}
    (await backend.post(env["BOOKS"], json=vars(sale) | amounts)).raise_for_status()


def serve(app: Any) -> None:
    listener = socket.create_server(("127.0.0.1", 0))
    print(f"http://127.0.0.1:{listener.getsockname()[1]} Ready", flush=True)
    uvicorn.Server(uvicorn.Config(app, log_level="warning")).run([listener])


client = Client(env["NODE"], read_network(env["NETWORK"]), int(env["ANSWER_TIMEOUT"]) / 1000)
store = env["STORE"]
if store.startswith("postgresql:"):
    import psycopg

    store = PostgresSellerStore(psycopg.connect(store, autocommit=True))
on_sale = book if env.get("BOOKS") else None
shares = json.loads(env.get("SHARES", "{}"))
seller = Seller(client, env["PAY_TO"], store, dollar="TUSD", poll_interval=0.05, on_sale=on_sale, shares=shares)
