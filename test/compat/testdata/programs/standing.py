"""Uses the Python client beside a standing session, as upgrade_standing_test.go describes.

Its argument is a job of programs_test.go.
"""

import asyncio
import json
import sys

import httpx
from fastapi import FastAPI
from paradox import Client, IntentError, Keypair, Outbox, read_network
from paradox.x402 import Payer, PaymentError, Seller
from x402 import x402Client, x402ResourceServer
from x402.http.clients.httpx import x402AsyncTransport
from x402.http.types import PaymentOption, RouteConfig

job = json.loads(sys.argv[1])
node, informing_node = job["node"].split()
network = read_network(job["network"])
key = Keypair.read(job["key"])
client = Client(node, network, outbox=Outbox(job["store"] + "/outbox"))

if not job["amount"]:
    terms = {"mint": client.network.mint("TUSD").mint, "max_volume": 1, "actions": ["pay"]}
    try:
        client.submit(client.sign(key, {"kind": "session", "from": key.address, "to": job["to"], **terms}))
        print("opens")
    except IntentError as error:
        print(error.code)
    sys.exit()

seller = Seller(client, job["to"], job["store"] + "/sales")
server = x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme)
accepts = PaymentOption(scheme="exact", network=seller.network, pay_to=job["to"], price="0.5 TUSD")
app = FastAPI()
seller.protect(app, {"GET /weather": RouteConfig(accepts=accepts)}, server)
stages: list[str] = []


@app.get("/weather")
def weather() -> str:
    """Does the work that is sold."""
    stages.append("served")
    return "sunny"


class Watching(httpx.ASGITransport):
    """Notes when a payment goes to the seller."""

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        if "payment-signature" in request.headers:
            stages.append("unserved")
        return await super().handle_async_request(request)


async def call(asked: str, name: str) -> str:
    """Makes a call with a payer that asks a node, and returns how far it came."""
    payer = Payer(Client(asked, network), key, f"{job['store']}/{name}", wallet=job["wallet"], dollars=["TUSD"])
    paid = x402AsyncTransport(x402Client().register(payer.network, payer.scheme), payer.transport(Watching(app)))

    stages.clear()
    async with httpx.AsyncClient(transport=paid, timeout=60) as paying:
        try:
            await paying.get("http://seller.test/weather")
        except Exception as error:
            cause = error if isinstance(error, PaymentError) else error.__cause__
            stages.insert(0, f"unsigned:{getattr(cause, 'code', error)}")
    return "served" if "served" in stages else stages[-1]


async def main() -> None:
    """Pays, and makes both calls."""
    client.send(key, job["to"], "TUSD", job["amount"], wallet=job["wallet"], reference="plain")
    print("pays", await call(node, "calls"), await call(informing_node, "informed"))


asyncio.run(main())
