"""The seller on FastAPI for the table in clients/js/test/x402, which starts it. Its handlers are those of shop.js."""

import json
import os
import socket
from collections.abc import AsyncIterator
from pathlib import Path

import httpx
import uvicorn
from fastapi import FastAPI, Request, Response
from fastapi.responses import JSONResponse, RedirectResponse, StreamingResponse
from paradox import Client, read_network
from paradox.postgres import PostgresSellerStore
from paradox.x402 import Seller
from x402 import x402ResourceServer
from x402.http.types import PaymentOption, RouteConfig

env = os.environ
client = Client(env["NODE"], read_network(env["NETWORK"]), int(env["ANSWER_TIMEOUT"]) / 1000)
store = env["STORE"]
if store.startswith("postgresql:"):
    import psycopg

    store = PostgresSellerStore(psycopg.connect(store, autocommit=True))
seller = Seller(client, env["PAY_TO"], store, poll_interval=0.05)
backend = httpx.AsyncClient(base_url=env["BACKEND"], timeout=None, trust_env=False)


def route(price: str = "0.001 TUSD", **extra: str) -> RouteConfig:
    return RouteConfig(accepts=PaymentOption("exact", env["PAY_TO"], price, seller.network, extra=extra))


app = FastAPI()
routes = {"GET /dear": route("0.9 TUSD"), "/upfront": route(paymentFlow="upfront"), "/*": route()}
server = x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme)
seller.protect(app, routes, server)


async def parts(goods: str, name: str) -> AsyncIterator[bytes]:
    yield goods.encode()
    if name == "broken":
        raise RuntimeError("the stream breaks off, as the test wants")
    yield bytes([255, 0])


@app.api_route("/{name}", methods=["GET", "POST"])
async def answer(name: str, request: Request) -> Response:
    goods = (await backend.get(name)).text
    headers = {"x-goods": goods}
    match name:
        case "echo":
            return Response(goods.encode() + await request.body(), 201, headers)
        case "stream" | "broken":
            return StreamingResponse(parts(goods, name), headers=headers)
        case "moved":
            return RedirectResponse(f"{env['BACKEND']}/{goods}", 303)
        case "empty":
            return Response(None, 204, headers)
        case "fail":
            return Response(None, 500)
        case "throw":
            raise RuntimeError("the handler fails, as the test wants")
    response = JSONResponse(goods, headers=headers)
    response.raw_headers += [(b"set-cookie", b"a=1; Secure"), (b"set-cookie", b"b=2; Secure")]
    response.raw_headers += [(b"link", b"</a>"), (b"link", b"</b>")]
    return response


async def sell(request: Request) -> Response:
    return await answer("json", request)


def routed(mount: str | None = None) -> FastAPI:
    """Returns the application with the routes of routes.json. Starlette's `add_route` also takes HEAD."""
    rows = json.loads((Path(__file__).parents[2] / "js/test/x402/routes.json").read_bytes())["fastapi"]
    part = FastAPI()
    prices = {}
    for row in rows:
        if row.get("mount") == mount:
            part.add_route(row["route"], sell)
            prices[f"GET {row.get('key', row['route'])}"] = route()
        elif mount is None:
            part.mount(row["mount"], routed(row["mount"]))
    seller.protect(part, prices, server)
    return part


listener = socket.create_server(("127.0.0.1", 0))
print(f"http://127.0.0.1:{listener.getsockname()[1]} Ready", flush=True)
uvicorn.Server(uvicorn.Config(routed() if "ROUTED" in env else app, log_level="warning")).run([listener])
