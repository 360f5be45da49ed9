"""The seller of MCP tools for the table in clients/js/test/x402. With the argument `stdio` it serves that transport."""

import sys
from typing import Annotated

from mcp.server.mcpserver import MCPServer
from mcp.types import CallToolResult, TextContent
from pydantic import BaseModel
from x402_shop import OWN_SHARES, TIMEOUT, backend, seller, serve

server = MCPServer("shop", log_level="CRITICAL")


class Goods(BaseModel):
    goods: str


async def work(name: str, question: str) -> CallToolResult:
    fetched = await backend.get(name)
    if question == "throw":
        raise RuntimeError("the handler fails, as the test wants")
    if question == "fail":
        return CallToolResult(content=[TextContent(text="failed")], is_error=True)

    goods = {"goods": 7 if question == "misfit" else fetched.text}
    meta = {"paradox/amount": fetched.headers["x-price"]} if "x-price" in fetched.headers else None
    return CallToolResult(content=[TextContent(text=fetched.text)], structured_content=goods, meta=meta)


@server.tool()
@seller.tool("0.001 TUSD", max_timeout_seconds=TIMEOUT)
async def exact(question: str) -> Annotated[CallToolResult, Goods]:
    return await work("exact", question)


@server.tool()
@seller.tool("0.01 TUSD", "upto", max_timeout_seconds=TIMEOUT)
async def upto(question: str) -> Annotated[CallToolResult, Goods]:
    return await work("upto", question)


@server.tool()
@seller.tool("0.01 TUSD", "upto", max_timeout_seconds=TIMEOUT, shares=OWN_SHARES)
async def split(question: str) -> Annotated[CallToolResult, Goods]:
    return await work("split", question)


if sys.argv[1:] == ["stdio"]:
    server.run()
else:
    serve(server.streamable_http_app(json_response=True, stateless_http=True))
