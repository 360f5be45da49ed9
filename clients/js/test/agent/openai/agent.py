"""An agent of OpenAI's Agents SDK with its default timeout, whose model is a script.

Its arguments are the wallet's command line. It prints each tool output that the model has read.
"""

import asyncio
import json
import re
import sys
from typing import Any

from agents import Agent, Model, ModelResponse, Runner, Usage, set_tracing_disabled
from agents.mcp import MCPServerStdio
from openai.types.responses import ResponseFunctionToolCall, ResponseOutputMessage, ResponseOutputText


class Script(Model):
    """Calls the slow tool until an output has the charge. It uses a ticket once it has read one."""

    async def get_response(self, *_: Any, **request: Any) -> ModelResponse:
        results = [item for item in request["input"] if item.get("type") == "function_call_output"]
        outputs = [json.dumps(item["output"]) for item in results]
        if outputs and "The wallet has paid" in outputs[-1]:
            text = ResponseOutputText(type="output_text", text="\n".join(outputs), annotations=[])
            end = ResponseOutputMessage(type="message", id="end", role="assistant", status="completed", content=[text])
            return self.reply(end)

        ticket = re.search(r"wallet_result with the ticket \W+(\w+)", "".join(outputs))
        name = "wallet_result" if ticket else "current__fixed"
        arguments = json.dumps({"ticket": ticket[1]} if ticket else {"question": "seven seconds"})
        call = ResponseFunctionToolCall(type="function_call", call_id=f"{len(outputs)}", name=name, arguments=arguments)
        return self.reply(call)

    def stream_response(self, *_: Any, **__: Any) -> Any:
        raise NotImplementedError("the runner does not stream")

    @staticmethod
    def reply(item: Any) -> ModelResponse:
        return ModelResponse(output=[item], usage=Usage(), response_id=None)


async def main() -> None:
    set_tracing_disabled(True)
    async with MCPServerStdio({"command": sys.argv[1], "args": sys.argv[2:]}) as wallet:
        result = await Runner.run(Agent(name="buyer", model=Script(), mcp_servers=[wallet]), "Buy an answer.")
    print(result.final_output)


asyncio.run(main())
