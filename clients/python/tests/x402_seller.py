"""The seller on FastAPI for the table in clients/js/test/x402, which starts it. Its handlers are those of shop.js."""

import json
import os
from collections.abc import AsyncIterator
from pathlib import Path

from fastapi import FastAPI, Request, Response
from fastapi.responses import JSONResponse, RedirectResponse, StreamingResponse
from x402 import x402ResourceServer
from x402.http.middleware.fastapi import set_settlement_overrides
from x402.http.types import PaymentOption, RouteConfig
from x402_shop import OWN_SHARES, TIMEOUT, backend, seller, serve

env = os.environ


def route(price: str = "0.001 TUSD", **extra: str) -> RouteConfig:
    return RouteConfig(accepts=PaymentOption("exact", env["PAY_TO"], price, seller.network, extra=extra))


app = FastAPI()
upto = RouteConfig(accepts=PaymentOption("upto", env["PAY_TO"], "0.01 TUSD", seller.network, TIMEOUT))
split = PaymentOption("upto", env["PAY_TO"], "0.01 TUSD", seller.network, TIMEOUT, extra={"shares": OWN_SHARES})
routes = {"GET /dear": route("0.9 TUSD"), "/upfront": route(paymentFlow="upfront"), "/upto": upto}
routes |= {"/split": RouteConfig(accepts=split), "/*": route()}
server = x402ResourceServer(seller.facilitator).register(seller.network, seller.scheme)
server.register(seller.network, seller.upto)
seller.protect(app, routes, server)


async def parts(goods: str, name: str) -> AsyncIterator[bytes]:
    yield goods.encode()
    if name == "broken":
        raise RuntimeError("the stream breaks off, as the test wants")
    yield bytes([255, 0])


@app.api_route("/{name}", methods=["GET", "POST"])
async def answer(name: str, request: Request) -> Response:
    fetched = await backend.get(name)
    goods = fetched.text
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
    if "x-price" in fetched.headers:
        set_settlement_overrides(response, {"amount": fetched.headers["x-price"]})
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


serve(routed() if "ROUTED" in env else app)
