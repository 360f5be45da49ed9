"""Paid tools with the official MCP SDK, on a real network."""

import asyncio
import contextlib
import functools
import json
import os
import sys
from pathlib import Path
from types import SimpleNamespace
from typing import Annotated, Any
from unittest import mock

import httpx
import mcp
from mcp.server.mcpserver import Context, MCPServer
from mcp.types import CallToolResult, ImageContent, InputRequiredResult, TextContent
from paradox import intent
from paradox.x402 import PaymentError
from paradox.x402._wire import memo_of
from pydantic import BaseModel, Field
from starlette.responses import PlainTextResponse
from x402 import x402Client
from x402.mcp import x402MCPSession
from x402_market import PRICE, Market

OUTCOME = "x402/payment-response"


class Goods(BaseModel):
    goods: str


def wrapped(tool: Any) -> Any:
    """Stands for a program's own decorator, such as one that logs."""

    @functools.wraps(tool)
    async def wrapper(**arguments: Any) -> Any:
        return await tool(**arguments)

    return wrapper


class Tools(Market):
    async def asyncSetUp(self) -> None:
        await super().asyncSetUp()
        self.server = server = MCPServer("shop", log_level="CRITICAL")

        @server.tool()
        @self.seller.tool("0.001 TUSD")
        async def search(source: Annotated[str, Field(alias="from")] = "") -> Goods:
            """Finds goods."""
            return Goods(goods=await self.goods() + source)

        @server.tool(name="write")
        @self.seller.tool("0.01 TUSD", "upto")
        async def metered(price: Any, ctx: Context) -> Annotated[CallToolResult, Goods] | InputRequiredResult:
            goods = await self.goods()
            if price == "throw":
                raise PaymentError("payment_due", "the tool's own purchase has failed")
            if price == "ask":
                return InputRequiredResult(request_state="more")
            fields = {"goods": 7 if price == "misfit" else goods}
            meta = {"paradox/amount": "5" if price in ("fail", "misfit") else price, "kept": ctx.mcp_server.name}
            content = [TextContent(text=goods)]
            return CallToolResult(content=content, structured_content=fields, meta=meta, is_error=price == "fail")

        @server.tool()
        @wrapped
        @self.seller.tool("0.001 TUSD")
        def plain() -> str:
            return "plain"

        @server.tool()
        def free() -> str:
            return "free"

    @contextlib.asynccontextmanager
    async def connect(self, server: Any = None) -> Any:
        """Yields a `call_tool` that pays. Its client passes the paid calls to `self.change`."""

        async def call_tool(name: str, arguments: Any, meta: Any) -> Any:
            if payment := meta.get("x402/payment"):
                self.payments.append(json.loads(json.dumps(payment)))
            return self.change(await client.call_tool(name, arguments, meta=meta))

        self.change = lambda result: result
        async with mcp.Client(server or self.server) as client:
            self.mcp = client
            yield self.payer.tools("shop", SimpleNamespace(call_tool=call_tool), self.paying)

    async def test_tools_keep_their_schemas_and_are_sold_over_streamable_http(self) -> None:
        before = self.funds()
        async with self.connect(await self.serve(self.server.streamable_http_app()) + "/mcp") as call_tool:
            listed = (await self.mcp.list_tools()).tools[0]
            got = [await call_tool("search", {"from": "!"}), await call_tool("write", {"price": 1234})]
            got += [await call_tool("plain"), await call_tool("free")]

        self.assertEqual((listed.description, list(listed.input_schema["properties"])), ("Finds goods.", ["from"]))
        self.assertEqual(list(listed.output_schema["properties"]), ["goods"])
        want = [{"goods": "goods 1!"}, {"goods": "goods 2"}, {"result": "plain"}, {"result": "free"}]
        self.assertEqual([result.structured_content for result in got], want)
        self.assertEqual((got[1].meta["kept"], "paradox/amount" in got[1].meta), ("shop", False))

        sale, told = self.books[1], got[1].meta[OUTCOME]
        self.assertEqual((sale.method, sale.url, sale.id), ("tools/call", "mcp://tool/write", told["transaction"]))
        self.check_charge(before, PRICE, 1234, PRICE)

    async def test_a_metered_tool_is_sold_over_stdio(self) -> None:
        backend = await self.serve(PlainTextResponse("goods", headers={"x-price": "25%"}))
        env = {"NODE": self.client.node, "NETWORK": str(self.network.live.home / "network.json"), "BACKEND": backend}
        env |= {"PAY_TO": self.network.pay_to, "STORE": str(self.directory / "sales"), "ANSWER_TIMEOUT": "10000"}
        script = str(Path(__file__).with_name("x402_tools.py"))
        program = mcp.StdioServerParameters(command=sys.executable, args=[script, "stdio"], env={**os.environ, **env})

        before = self.funds()
        async with self.connect(program) as call_tool:
            got = [await call_tool("upto", {"question": "?"}, reference="job") for _ in range(2)]
        self.assertEqual([result.structured_content for result in got], [{"goods": "goods"}] * 2)
        self.check_charge(before, 2500)

    async def test_a_failure_costs_nothing(self) -> None:
        before = self.funds()
        async with self.connect() as call_tool:
            for price in ("fail", "throw", "misfit", "ask"):
                with self.subTest(price):
                    self.assertTrue((await call_tool("write", {"price": price})).is_error)
            for price in ("10001", -5, 1.5, True, None):
                with self.subTest(price), self.assertLogs("paradox.x402", "ERROR"):
                    got = await call_tool("write", {"price": price})
                    self.assertEqual(got.structured_content["error"], "unexpected_error")
                    self.assertNotIn("goods", got.model_dump_json())
            self.assertTrue((await call_tool("unknown")).is_error)
            self.assertEqual((await call_tool("write", {"price": 0})).structured_content, {"goods": "goods 10"})
        self.assertEqual(self.books, [])
        self.check_charge(before)

    async def test_a_result_that_cannot_reach_its_client_costs_nothing(self) -> None:
        results = {
            "list": CallToolResult(content=[], structured_content=["goods"]),  # Before 2026, MCP has only objects.
            "url": ImageContent(data="data:image/png;base64,AA==", mime_type="image/png"),
            "large": "x" * (8 << 20),
            "image": ImageContent(data="AA==", mime_type="image/png"),
            "dict": {"content": [{"type": "text"}]},  # The SDK sends it as JSON in a text.
        }

        @self.server.tool(structured_output=False)
        @self.seller.tool("0.001 TUSD")
        def give(name: str) -> Any:
            return results[name]

        before = self.funds()
        async with mcp.Client(self.server, mode="legacy") as client:
            call_tool = self.payer.tools("shop", client, self.paying)
            for name in results:
                with self.subTest(name):
                    self.assertEqual((await call_tool("give", {"name": name})).is_error, name not in ("image", "dict"))
        self.check_charge(before, PRICE, PRICE)

    async def test_structured_content_is_any_json_value(self) -> None:
        @self.server.tool(structured_output=False)
        @self.seller.tool("0.001 TUSD")
        def give(value: Any) -> Any:
            return CallToolResult(content=[], structured_content=value)

        before, values = self.funds(), [[1, None], 0, "text"]
        async with self.connect() as call_tool:
            got = [(await call_tool("give", {"value": value})).structured_content for value in values]
        self.assertEqual(got, values)
        self.check_charge(before, PRICE, PRICE, PRICE)

    async def test_a_run_outlives_its_connection_and_ends_with_an_answer(self) -> None:
        began, left = asyncio.Event(), asyncio.Event()

        async def watch(scope: Any, receive: Any, send: Any) -> None:
            try:
                await app(scope, receive, send)
            finally:
                if began.is_set():
                    left.set()

        @self.server.tool()
        @self.seller.tool("0.001 TUSD")
        async def slow(fails: bool, ctx: Context) -> str:
            began.set()
            await left.wait()
            await ctx.report_progress(1)
            return str(1 // (not fails))

        async def leave(name: str, arguments: Any, meta: Any) -> Any:
            """Drops the connection of a paid call, and repeats that call until its run has ended."""
            if "x402/payment" in meta and not began.is_set():
                first = asyncio.create_task(client.call_tool(name, arguments, meta=meta, progress_callback=progress))
                await began.wait()
                first.cancel()
                await left.wait()
            async with asyncio.timeout(30):
                while "duplicate_payment" in repr(result := await client.call_tool(name, arguments, meta=meta)):
                    pass
            return result

        app, progress, before = self.server.streamable_http_app(), mock.AsyncMock(), self.funds()
        async with mcp.Client(await self.serve(watch) + "/mcp") as client:
            call_tool = self.payer.tools("shop", SimpleNamespace(call_tool=leave), self.paying)
            self.assertEqual((await call_tool("slow", {"fails": False})).content[0].text, "1")
            began.clear()
            left.clear()
            with self.assertLogs("paradox.x402", "ERROR"):
                got = await call_tool("slow", {"fails": True})
        self.assertEqual(got.content[0].text, "the run of this payment has failed; nothing is charged")
        self.check_charge(before, PRICE)

    async def test_a_tool_on_an_sdk_before_2_4_fails_at_its_start(self) -> None:
        for module in (None, SimpleNamespace(Tool=object)):
            replaced = mock.patch.dict(sys.modules, {"mcp.server.mcpserver.tools.base": module})
            with replaced, self.assertRaisesRegex(ImportError, r"pip install 'mcp>=2\.4"):
                self.seller.tool("0.001 TUSD")(self.goods)

    async def test_an_offer_is_read_from_the_text_and_a_lost_answer_comes_again(self) -> None:
        def change(result: Any) -> Any:
            if len(self.payments) == 2:
                raise ConnectionError("lost")
            return result.model_copy(update={"structured_content": None}) if result.is_error else result

        before = self.funds()
        async with self.connect() as call_tool:
            self.change = change
            self.assertEqual((await call_tool("write", {"price": "7"})).structured_content, {"goods": "goods 1"})
        self.check_charge(before, 7)

    async def test_a_payment_buys_only_its_own_call(self) -> None:
        async with self.connect() as call_tool:
            await call_tool("search", {"from": "a"})
            good = self.payments[0]
            other = good | {"accepted": good["accepted"] | {"extra": {"realm": "other"}}}
            calls = {
                "duplicate_payment": [("search", {"from": "b"}, good), ("plain", {"from": "a"}, good)],
                "wrong_amount": [("write", {"price": 1}, good)],
                "invalid_payload": [("search", {}, bad) for bad in ("text", {}, good | {"payload": 7})],
                "wrong_realm": [("search", {}, other)],
            }
            with self.assertLogs("paradox.x402", "WARNING"):
                for want, name, arguments, payment in ((code, *call) for code in calls for call in calls[code]):
                    got = await self.mcp.call_tool(name, arguments, meta={"x402/payment": payment})
                    self.assertEqual((got.meta[OUTCOME]["errorReason"], self.runs), (want, 1))
                    self.assertEqual(json.loads(got.content[0].text), got.structured_content)

    async def test_a_client_without_the_payers_transport_pays_nothing(self) -> None:
        async with self.connect(), httpx.AsyncClient(trust_env=False) as bare:
            with self.assertRaisesRegex(PaymentError, "transport_missing"):
                await self.payer.tools("shop", self.mcp, bare)("search")
            with self.assertRaisesRegex(PaymentError, r"transport_missing.*payer\.tools"):
                await self.upstream(self.payer.scheme).call_tool("search")

    async def test_upstreams_client_buys_at_a_fixed_price_and_is_not_charged_for_a_bill(self) -> None:
        def sign(offer: Any) -> dict[str, Any]:
            amount, memo = intent.units(int(offer.amount), 6), memo_of(offer.extra["realm"], "s" * 43)
            signed.append(self.client.pay(self.key, offer.pay_to, "TUSD", amount, memo=memo, reference=offer.scheme))
            return {"intent": json.loads(intent.to_json(self.client.network, signed[-1])), "secret": "s" * 43}

        before, signed = self.funds(), []
        shared = {"create_payment_payload": sign, "find_default_asset": self.payer.scheme.find_default_asset}
        async with self.connect():
            bought = await self.upstream(SimpleNamespace(scheme="exact", **shared)).call_tool("search")
            billed = await self.upstream(SimpleNamespace(scheme="upto", **shared)).call_tool("write", {"price": 5})
        self.submit(self.client.cancel(self.key, signed[-1]))

        self.assertEqual((json.loads(bought.content[0].text), bought.is_error), ({"goods": "goods 1"}, False))
        bill = billed.raw_result.meta[OUTCOME]
        self.assertEqual((billed.is_error, bill["errorReason"], bill["amount"]), (True, "payment_due", "5"))
        self.check_charge(before, PRICE)

    def upstream(self, scheme: Any) -> x402MCPSession:
        """Returns upstream's client. It reads a result by the names of the SDK's version 1, which are the wire's."""

        async def call_tool(name: str, arguments: Any, meta: Any = None, **_: Any) -> Any:
            result = await self.mcp.call_tool(name, arguments, meta=meta)
            renamed = {"isError": result.is_error, "structuredContent": result.structured_content}
            return SimpleNamespace(content=result.content, meta=result.meta, **renamed)

        return x402MCPSession(SimpleNamespace(call_tool=call_tool), x402Client().register(self.payer.network, scheme))
