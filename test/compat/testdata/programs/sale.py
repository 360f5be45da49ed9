"""An x402 seller and its payer in one process, like sale.mjs. Its argument is a job of programs_test.go."""

import asyncio
import base64
import json
import os
import sys
import time

import httpx
from fastapi import FastAPI, Response
from paradox import Client, Keypair, read_network
from paradox.x402 import Payer, Seller
from x402 import x402Client, x402ResourceServer
from x402.http.clients.httpx import x402AsyncTransport
from x402.http.middleware.fastapi import set_settlement_overrides
from x402.http.types import PaymentOption, RouteConfig

job = json.loads(sys.argv[1])
if job["clock"]:
    now = time.time
    shift = job["clock"] - now()
    time.time = lambda: now() + shift

client = Client(job["node"], read_network(job["network"]))
seller = Seller(client, job["to"], job["store"] + "/sales")
server = x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme)
server.register(seller.network, seller.upto)
scheme = "upto" if job["metered"] else "exact"
accepts = PaymentOption(scheme=scheme, network=seller.network, pay_to=job["to"], price="0.5 TUSD")

app = FastAPI()
seller.protect(app, {"GET /weather": RouteConfig(accepts=accepts)}, server)


@app.get("/weather")
def weather(response: Response):
    if job["metered"]:
        set_settlement_overrides(response, {"amount": "50%"})
    return "fresh" if job["clock"] else "stored"


class Crashing(httpx.ASGITransport):
    async def handle_async_request(self, request):
        response = await super().handle_async_request(request)
        if job["crash"] and response.is_success:
            print(json.loads(base64.b64decode(response.headers["payment-response"]))["transaction"], flush=True)
            os._exit(0)
        return response


async def main():
    payer = Payer(client, Keypair.read(job["key"]), job["store"] + "/calls", dollars=["TUSD"])
    reference = job["reference"]
    for charged in await payer.resume():
        if not reference:
            print(charged)

    schemes = x402Client().register(payer.network, payer.scheme).register(payer.network, payer.upto)
    paid = x402AsyncTransport(schemes, payer.transport(Crashing(app)))
    async with httpx.AsyncClient(transport=paid, timeout=60) as paying:
        headers = {"Paradox-Reference": reference} if reference else {}
        print((await paying.get("http://seller.test/weather", headers=headers)).json())

    if reference:
        purchase = await payer.purchase(reference)
        print(purchase.state, purchase.amount, purchase.id)


asyncio.run(main())
