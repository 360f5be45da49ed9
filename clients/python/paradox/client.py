"""A client of a node's HTTP API. It believes the network file: what a node says of a decision is checked by its receipt."""

import json
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from . import intent
from .errors import EncodingError, NodeError, ProofError
from .network import NetworkFile
from .receipt import Header, verify_receipt
from .signature import Keypair

# The longest answer in bytes: a status has a receipt, and a receipt the changes of members before it.
_LONGEST = 16 << 20


@dataclass(frozen=True)
class Status:
    """What became of an intent: pending, accepted, settled or dropped. `header` is that of the height that accepted it, proven by `receipt`."""

    id: str
    state: str
    code: str = ""
    detail: str = ""
    header: Header | None = None
    receipt: dict[str, Any] | None = None


def _kept(problem: dict[str, Any]) -> tuple[int, tuple[str, ...]]:
    """Returns the first height that a node keeps and the archives that it names, as far as a problem has them."""
    first, archives = problem.get("first"), problem.get("archives")
    urls = [u for u in archives if isinstance(u, str) and u.startswith(("http://", "https://"))] if isinstance(archives, list) else []
    return first if isinstance(first, int) else 0, tuple(urls[:8])


class Client:
    """Speaks with one node of a network."""

    def __init__(self, node: str, file: NetworkFile, timeout: float = 10):
        """Takes the node's address, such as http://127.0.0.1:8080, and the seconds that it may take for an answer."""
        self.node, self.file, self.network, self.timeout = node.rstrip("/"), file, file.network, timeout

    def pay(self, key: Keypair, to: str, mint: str, amount: str, *, wallet: str | None = None, memo: str | None = None, lifetime: int = 1800) -> intent.Intent:
        """Signs a payment and sends nothing. Keep the result until its fate is known, and submit it again after an error: it is one payment, however often
        it is submitted. `amount` is in the mint's own unit, such as "1.5"; `wallet` is the payer where the key is a session's."""
        m = self.network.mint(mint)
        base = intent.base_units(amount, m.decimals)
        payer = wallet or key.address
        wish = {"kind": "pay", "to": to, "mint": m.mint, "amount": base, "fee": self.network.fee(base) or None, "memo": memo}
        return self.sign(key, {**wish, "from": payer}, lifetime)

    def ask(self, key: Keypair, item: str, mint: str, amount: str, *, to: str | None = None, memo: str | None = None, lifetime: int = 86_400) -> intent.Intent:
        """Signs an offer of an item for a price, and sends nothing. `items` and `deposited_item` return the names of items; `to` is the only one who may buy."""
        m = self.network.mint(mint)
        wish = {"kind": "ask", "from": key.address, "item": item, "mint": m.mint, "amount": intent.base_units(amount, m.decimals), "to": to, "memo": memo}
        return self.sign(key, wish, lifetime)

    def buy(self, key: Keypair, ask: str, *, wallet: str | None = None, lifetime: int = 1800) -> intent.Intent:
        """Signs the purchase of what an ask offers, at its price, and sends nothing. `ask` is the id, so the node cannot name another price; `wallet` is the
        buyer where the key is a session's."""
        offer = intent.from_json(self.network, json.dumps(self._ask(f"/api/intents/{ask}")["intent"], ensure_ascii=False))
        if intent.verify(self.network, offer) != ask or offer["kind"] != "ask":
            raise ProofError(f"the node {self.node} gives something else than the ask {ask}")
        wish = {"kind": "buy", "ask": ask, "mint": offer["mint"], "amount": offer["amount"], "fee": self.network.fee(offer["amount"]) or None}
        return self.sign(key, {**wish, "from": wallet or key.address}, lifetime)

    def items(self, wallet: str) -> list[str]:
        """Returns the names of a wallet's items, as the node tells them."""
        names: list[str] = []
        after: str | None = ""
        while after is not None:
            page = self._ask(f"/api/wallets/{wallet}?limit=200&after={urllib.parse.quote(after, safe='')}")
            names += page["items"]
            following = page.get("next")
            after = following if following and following > after else None
        return names

    def sign(self, key: Keypair, wish: intent.Intent, lifetime: int = 1800) -> intent.Intent:
        """Fills in network, nonce and times, and signs. `wish` has the other fields of docs/spec/intent.md; those that are None are left out."""
        now = int(time.time())
        i = {k: v for k, v in wish.items() if v is not None} | {"network": self.network.hash, "created": now, "expires": now + lifetime}
        if i["from"] != key.address:
            i["signer"] = key.address
        nonce = self._ask(f"/api/user/nonce?wallet={i['from']}&signer={key.address}")
        i["nonce"] = int(nonce["next"])
        if i["nonce"] == 0:
            raise NodeError(200, "nonce_out_of_window", "all nonces of the key are in use; wait until one of its intents is settled")
        return intent.sign(self.network, key, i)

    def submit(self, signed: Iterable[intent.Intent]) -> list[str]:
        """Submits 1 to 256 signed intents and returns their ids. The first refused one is an IntentError; the others may have been taken.
        With the code `pruned` the intent may be settled already: ask an archive for its status before you sign it again."""
        signed = list(signed)
        ids = [intent.verify(self.network, s) for s in signed]
        body = f'{{"intents":[{",".join(intent.to_json(self.network, s) for s in signed)}]}}'.encode()
        for result in self._ask("/api/intents", body)["results"]:
            if result.get("code"):
                raise intent.IntentError(result["code"], result.get("field", ""), result.get("detail", ""))
        return ids

    def status(self, id: str) -> Status:
        """Returns what became of an intent. An acceptance is checked by its receipt."""
        answer = self._ask(f"/api/intents/{id}")
        state, why = answer["state"], answer.get("pending") or answer.get("dropped") or {}
        if state not in ("accepted", "settled"):
            return Status(id, state, why.get("code", ""), why.get("detail", ""))
        proof = answer["accepted"].get("proof") or self._ask(f"/api/rounds/{answer['accepted']['height']}/proof/{id}")
        header = verify_receipt(self.file, proof)
        if proof["id"] != id:
            raise ProofError(f"the node {self.node} proves another intent than {id}")
        return Status(id, state, header=header, receipt=proof)

    def wait(self, id: str, state: str = "settled", timeout: float = 120) -> Status:
        """Waits until an intent is in the state, settled or dropped. TimeoutError names the state that it was in last."""
        end = time.monotonic() + timeout
        while True:
            status = self.status(id)
            if status.state in (state, "settled", "dropped"):
                return status
            if time.monotonic() > end:
                raise TimeoutError(f"{id} is {status.state} after {timeout} s: {status.code} {status.detail}; it goes on by itself, ask for its status later")
            time.sleep(0.5)

    def _ask(self, path: str, body: bytes | None = None) -> Any:
        request = urllib.request.Request(self.node + path, data=body, headers={"Content-Type": "application/json"} if body else {})
        try:
            with urllib.request.urlopen(request, timeout=self.timeout) as response:
                return self._read(response.read(_LONGEST + 1), path)
        except urllib.error.HTTPError as error:
            with error:
                answer = self._read(error.read(_LONGEST + 1), path)
            if "results" in answer:
                return answer  # refused intents have a code each
            wait = error.headers.get("Retry-After", "0")
            text = " ".join(filter(None, (answer.get("detail"), answer.get("remedy"))))
            raise NodeError(error.code, answer.get("code", ""), text, int(wait) if wait.isdecimal() else 0, *_kept(answer)) from None

    def _read(self, data: bytes, path: str) -> Any:
        try:
            answer = json.loads(data)
        except ValueError:
            answer = None
        if len(data) > _LONGEST or not isinstance(answer, dict):
            raise EncodingError(f"{self.node}{path}: the answer is not the JSON of a node")
        return answer
