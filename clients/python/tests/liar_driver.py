"""Makes one call of a story of test/sim/liars, and prints its outcome. clients_test.go there defines both.

python liar_driver.py CALL
"""

import contextlib
import json
import os
import sys
import threading

import paradox
from driver_outbox import open_outbox

# An answer of the wrong form raises one of the last three.
FAILURES = (paradox.ParadoxError, OSError, KeyError, TypeError, ValueError)

call = json.loads(sys.argv[1])
key = paradox.Keypair.read(f"{call['home']}/wallet.json")
network = paradox.read_network(f"{call['home']}/network.json")
client = paradox.Client(call["nodes"][0], network, timeout=10, outbox=open_outbox(f"{call['home']}/outbox"))
ending = threading.Lock()
seats = contextlib.ExitStack()


def end(how: str, text: object = "", sent: str = "") -> None:
    with ending:
        print(json.dumps({"end": how, "text": str(text), "id": sent}), flush=True)
        os._exit(0)


def wait(sent: str) -> None:
    try:
        client.wait(sent, timeout=call["seconds"])
    except paradox.IntentError as error:
        end("failed", error)
    except FAILURES as error:
        end("waiting", error, sent)
    else:
        end("paid", "settled")


def submit(wish: dict[str, object]) -> None:
    wait(client.submit(client.sign(key, {"from": key.address, **wish}))[0])


def join_crowd(ids: list[str]) -> None:
    """Makes the client as busy as with waits for other intents, whose lookups always meet the story's own."""
    for _ in ids:
        seats.enter_context(client._crowd.get().seat())

    statuses = client._shared.get().statuses
    fetch_list = statuses._fetch_list
    statuses._fetch_list = lambda own, ask: fetch_list([*ids[:1], *own, *ids[1:]], ask)


def main() -> None:
    join_crowd(call.get("crowd", []))
    if call["wish"] in ("refund", "reprice"):  # These take no time limit, so the user kills the program.
        killer = threading.Timer(call["seconds"] + 1, end, ["failed", "killed"])
        killer.daemon = True
        killer.start()

    match call["wish"]:
        case "wait":
            wait(call["id"])
        case "refund":
            wait(client.refund(key, call["id"]).id)
        case "open-session":
            mint = client.network.mint("TUSD").mint
            terms = {"to": call["to"], "mint": mint, "max_volume": 1_000_000, "actions": ["pay"]}
            wait(client.submit(client.sign(key, {"kind": "session", "from": key.address, **terms}))[0])
        case "buy":
            wait(client.submit(client.buy(key, call["id"]))[0])
        case "issue":
            issue = {"kind": "issue", "from": key.address, "to": key.address, "item": f"{key.address}/cup"}
            wait(client.submit(client.sign(key, issue))[0])
        case "reprice":
            client.change_price(key, call["id"], "2")
            end("offered")
        case "open-session":
            mint = client.network.mint("TUSD")
            limit = paradox.intent.base_units(call["amount"], mint.decimals)
            submit({"kind": "session", "to": call["to"], "mint": mint.mint, "max_volume": limit, "actions": ["pay"]})
        case "issue":
            submit({"kind": "issue", "to": key.address, "item": f"{key.address}/cup"})
        case "buy":
            wait(client.submit(client.buy(key, call["id"]))[0])
        case _:
            reference, shares = call.get("reference"), call.get("shares")
            wait(client.send(key, call["to"], "TUSD", call["amount"], reference=reference, shares=shares).id)


try:
    main()
except FAILURES as failure:
    is_final = getattr(failure, "code", "") == "nonce_used" and not isinstance(failure, paradox.UncertainError)
    end("unpaid" if is_final else "failed", failure)
