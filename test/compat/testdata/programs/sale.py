"""An x402 seller and its payer in one process, like sale.mjs. Its argument is a job of programs_test.go."""

import asyncio
import base64
import json
import os
import sys
import time

import httpx
from fastapi import FastAPI
from paradox import Client, Keypair, read_network
from paradox.x402 import Payer, Seller
from x402 import x402Client, x402ResourceServer
from x402.http.clients.httpx import x402AsyncTransport
from x402.http.types import PaymentOption, RouteConfig

job = json.loads(sys.argv[1])
if job["clock"]:
    now = time.time
    shift = job["clock"] - now()
    time.time = lambda: now() + shift

client = Client(job["node"], read_network(job["network"]))
seller = Seller(client, job["to"], job["store"] + "/sales")
server = x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme)
accepts = PaymentOption(scheme="exact", network=seller.network, pay_to=job["to"], price="0.5 TUSD")

app = FastAPI()
seller.protect(app, {"GET /weather": RouteConfig(accepts=accepts)}, server)


@app.get("/weather")
def weather():
    return "stored" if job["crash"] else "fresh"


class Crashing(httpx.ASGITransport):
    async def handle_async_request(self, request):
        response = await super().handle_async_request(request)
        if job["crash"] and response.is_success:
            print(json.loads(base64.b64decode(response.headers["payment-response"]))["transaction"], flush=True)
            os._exit(0)
        return response


async def main():
    payer = Payer(client, Keypair.read(job["key"]), job["store"] + "/calls", dollars=["TUSD"])
    for charged in await payer.resume():
        print(charged)

    paid = x402AsyncTransport(x402Client().register(payer.network, payer.scheme), payer.transport(Crashing(app)))
    async with httpx.AsyncClient(transport=paid, timeout=60) as paying:
        print((await paying.get("http://seller.test/weather")).json())


asyncio.run(main())
