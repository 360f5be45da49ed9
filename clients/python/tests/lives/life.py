"""A program pays and lists through drawn mishaps. When they end, its user does only what the errors say."""

import contextlib
import importlib
import json
import math
import random
import re
import tempfile
import uuid
import warnings
from collections.abc import Iterator
from dataclasses import dataclass, replace
from types import ModuleType
from typing import Any

import paradox
from paradox import Keypair, Share
from references import fresh

from .book import FILE, FILE_TEXT, LONGEST, PLAYER, WALLET
from .world import FAULTS, LIE, World

STEPS = 30
TRIES = 8  # enough to follow each piece of advice once
WAIT = 8  # seconds, which are four heights
PRIZE, TIP = 1000, 2000  # the amounts of equal jobs, and of the other device's
ORDER = 3000  # the amount of the order that a second machine refunds
# PostgreSQL's clock is not the life's, and a row must be idle before other calls send it.
AGE_ROWS = "UPDATE paradox.wishes SET written = written - interval '1 minute' WHERE outbox = %s"
MEMORY, FILE_STORE = "memory", "file"
PLATFORM = Keypair(bytes([7]) * 32).address  # It gets a tenth of a split.
GOODS = ({"item": f"{WALLET.address}/sword"}, {"item": FILE.network.mint("GEM").mint, "quantity": 3})


@dataclass
class Job:
    """A payment, or the refund of an order. Its amount identifies it."""

    amount: int
    key: Keypair
    reference: str
    order: str = ""
    owed: int = 1  # the payments of its amount once it is paid
    renew: bool = False
    is_split: bool = False
    node: str = ""  # set once an error has named it
    was_only_refused: bool = True
    was_refused: bool = False  # in its last call
    was_seen_paid: bool = False


class Life:
    """`releases` are packages, of which the first ends the life. `store` is MEMORY, FILE_STORE or a connection."""

    def __init__(self, seed: int, releases: list[ModuleType], store: Any, directory: str) -> None:
        self.random = random.Random(seed)
        self.releases, self.store, self.path = releases, store, f"{directory}/{uuid.uuid4()}"
        self.after: str | None = None  # the outbox's option
        self.losses = 0
        self.is_lost = False  # set until the user has noticed the loss of the outbox
        self.world = World()
        self.has_liar = seed % 4 == 0
        self.is_shared = store not in (MEMORY, FILE_STORE)

        self.jobs: list[Job] = []
        self.given_up: list[tuple[Job, int]] = []  # each with its sendings until then
        self.closed: list[Job] = []  # the history has shown them as paid after a loss
        self.stored_splits: set[tuple[str, int]] = set()  # the path of the outbox, and the amount
        self.prizes = 0
        self.asks: dict[str, Any] = {}  # the last one for each item
        self.listed: dict[str, int] = {}  # the expiry of each item's offer
        self.keys: dict[str, Keypair] = {}
        self.faults: list[str] = []
        self.outbox: Any = paradox.Outbox(":memory:")
        self.device = paradox.Client("http://archive.test", FILE, outbox=paradox.Outbox(":memory:"))
        self.restart(releases[seed % 5 % len(releases)] if store == FILE_STORE else releases[0])
        self.replace_key()

    def restart(self, release: ModuleType | None = None) -> None:
        """Starts the program again. In memory it would forget its payments, so it keeps its outbox and release."""
        self.release = release or self.random.choice(self.releases)
        if self.store == MEMORY:
            self.release = self.releases[0]
        options = {"after": self.after} if self.after else {}
        if self.outbox and self.store != MEMORY:
            self.outbox.close()
        if self.is_shared:
            postgres = importlib.import_module(f"{self.release.__name__}.postgres")
            self.outbox = postgres.PostgresOutbox(self.store, name=self.path, **options)
        elif self.store == FILE_STORE:
            self.outbox = self.release.Outbox(self.path, **options)
            self.outbox._db.execute("PRAGMA synchronous = OFF")  # No life loses power.

        # The last release keeps its old network file, because it cannot read one that has adopted shares.
        is_updated = self.release is paradox and self.world.amendments
        updated = json.dumps(json.loads(FILE_TEXT) | {"amendments": self.world.amendments})
        file = self.release.parse_network(updated if is_updated else FILE_TEXT)
        self.clients = {n: self.release.Client(f"http://{n}.test", file, outbox=self.outbox) for n in self.world.nodes}

    def any_node(self) -> str:
        return self.random.choice(["first", "second"])

    # What happens to the program.

    def replace_key(self) -> None:
        sessions = self.world.book.sessions
        sessions |= {key: min(end, self.world.now) for key, end in sessions.items()}
        self.key = Keypair(self.random.randbytes(32))
        self.keys[self.key.address] = self.key
        sessions[self.key.address] = math.inf
        for job in self.jobs:
            if job.key is not WALLET and not job.was_seen_paid:
                job.key = self.key

    def mishap(self) -> None:
        book, node = self.world.book, self.world.nodes[self.any_node()]
        match self.random.randrange(7):
            case 0 | 1:
                node.fault = self.random.choice([*FAULTS, *[LIE] * 2 * self.has_liar])
            case 2:
                node.behind = book.copy()
                node.is_stuck = self.world.now % 2 == 0
            case 3:
                node.prune()
            case 4:
                book.is_funded = False
            case 5:
                book.has_entry = False
            case _:
                self.world.sleep(2)
                book.undo()

    def lose_outbox(self) -> None:
        """Starts the program with an empty outbox, where it repeats its jobs. The user then goes back to the old one,
        or compares the jobs with the history.

        It repeats no job that meets a limit of docs/spec/new-outbox.md: its node knows a payment of its key."""
        old, self.losses = self.path, self.losses + 1
        self.path, self.is_lost = f"{old}-{self.losses}", True
        self.restart(paradox)

        accepted = int(self.after.partition("@")[0]) if self.after else 0
        for job in self.jobs:
            node = job.node or self.any_node()
            if not job.order and self.world.nodes[node].shows_payment_of(job.key.address, accepted):
                self.call(replace(job, node=node))
                self.want("signatures of a job in a lost outbox", len(self.outbox.attempts(job.reference)), 0)

        self.is_lost = False
        if self.random.randrange(2):
            self.path = old
            self.restart(paradox)
            return

        self.world.sleep(4000)  # The user waits for the end of the pending payments.
        self.closed += [job for job in self.jobs if self.world.paid(job.amount)]
        self.jobs = [job for job in self.jobs if not self.world.paid(job.amount)]

    def accept_earlier_payments(self, error: Exception) -> bool:
        """Passes the `after` of an error, unless the user has yet to compare the jobs. It reports whether it has."""
        if not isinstance(error, self.release.EarlierPaymentsError) or self.is_lost:
            return False

        if not self.losses:  # Only the other device has paid without this outbox.
            self.want("the key that stops an outbox which was never lost", error.key, WALLET.address)
        if error.after in (None, self.after):
            return False
        self.after = error.after
        self.restart(self.release)
        return True

    def pass_time(self) -> None:
        self.world.sleep(self.random.choice([40, 4000, 4000, 90_000, 2 * LONGEST]))

    def use_device(self) -> None:
        with contextlib.suppress(paradox.ParadoxError):
            if self.random.randrange(2):
                self.device.send(WALLET, PLAYER.address, "USDC", str(TIP), reference=fresh())
            else:
                self.device.submit(self.device.ask(WALLET, f"{WALLET.address}/shield", "USDC", "1", reference=fresh()))

    # What the program does.

    def call(self, job: Job, *, waits: bool = True) -> str:
        """Makes a job's call, and returns "settled" or what the program is told instead."""
        client = self.clients[job.node or self.any_node()]
        if job.is_split and self.release is not paradox:
            return self.repeat_without_share(client, job)

        options = {"renew": job.renew} | ({"shares": {PLATFORM: "10%"}} if job.is_split else {})
        was_only_refused, job.was_only_refused = job.was_only_refused, False
        status, job.was_refused = None, False
        try:
            if job.order:
                status = client.refund(WALLET, job.order, str(job.amount))
            else:
                options |= {"wallet": WALLET.address, "reference": job.reference}
                status = client.send(job.key, PLAYER.address, "USDC", str(job.amount), **options)
            if waits and status.state != "dropped":
                status = client.wait(status, timeout=WAIT)
        except (self.release.ParadoxError, OSError) as error:
            is_refusal = type(error) in (self.release.IntentError, self.release.EarlierPaymentsError)
            job.was_only_refused = was_only_refused and not status and is_refusal
            if self.accept_earlier_payments(error):
                return self.call(job, waits=waits)
            is_uncertain = isinstance(error, self.release.UncertainError)
            job.was_refused = isinstance(error, self.release.IntentError) and not is_uncertain
            if getattr(error, "state", "") != "settled":  # Otherwise an earlier key has paid.
                return f"{error}{'; ask an archive' if getattr(error, 'first', 0) else ''}"
        else:
            if status.state != "settled":
                job.was_refused = status.state == "dropped"
                return f"{status.state}: {status.detail}"
        finally:
            if job.is_split and self.release is paradox and self.outbox.attempts(job.reference):
                self.stored_splits.add((self.path, job.amount))

        job.was_seen_paid = True
        self.want("payments of a job that is called settled", self.world.paid(job.amount), job.owed)
        return "settled"

    def repeat_without_share(self, client: Any, job: Job) -> str:
        """Gives the last release, which knows no shares, a split that has left this outbox. It must refuse that."""
        if (self.path, job.amount) in self.stored_splits:
            with contextlib.suppress(self.release.ParadoxError, OSError):
                options = {"wallet": WALLET.address, "reference": job.reference, "renew": True}
                client.send(job.key, PLAYER.address, "USDC", str(job.amount), **options)
                self.faults.append("the last release has taken a split for a plain payment")
        return "the program needs an upgrade"

    def begin_job(self) -> None:
        amount = len(self.jobs) + len(self.given_up) + len(self.closed) + 1
        job = Job(amount, self.random.choice([WALLET, self.key]), f"job {amount}", renew=self.random.randrange(4) == 0)
        if self.random.randrange(5) == 0:
            job.key = WALLET
            order = self.device.send(PLAYER, WALLET.address, "USDC", str(amount), reference=job.reference)
            job.order = self.device.wait(order).id
        else:
            job.is_split = self.release is paradox and amount % 2 == 0
        self.jobs.append(job)
        self.call(job, waits=self.random.randrange(2) == 0)

    def repeat_job(self) -> None:
        if self.jobs:
            self.call(self.random.choice(self.jobs))

    def roll_back(self) -> None:
        """Restarts as the last release, which gets all splits again."""
        self.restart(self.releases[-1])
        for job in self.jobs:
            if job.is_split:
                self.call(job)

    def give_up(self) -> None:
        """Ends a job that the program was told is refused or dropped."""
        if refused := [job for job in self.jobs if job.was_refused]:
            self.jobs.remove(job := self.random.choice(refused))
            self.given_up.append((job, self.world.sent(job.amount)))

    def pay_prize(self) -> None:
        """Signs one of many equal payments, and gives the same intent to the second node if the first fails."""
        first, second, release = self.clients["first"], self.clients["second"], self.release
        self.prizes += 1
        job = Job(PRIZE, WALLET, f"prize {self.prizes}", owed=self.prizes)
        try:
            prize, client = first.pay(WALLET, PLAYER.address, "USDC", str(PRIZE), reference=job.reference), first
        except (release.EarlierPaymentsError, release.NodeError, release.IntentError):  # The outbox is new to the key.
            self.world.heal()
            self.finish(job)
            return

        try:
            first.submit(prize)
        except (self.release.ParadoxError, OSError):
            client = second

        self.world.heal()
        with contextlib.suppress(self.release.IntentError):
            if client.wait(client.submit(prize)).state == "settled":
                return
        self.finish(job)

    def list_item(self) -> None:
        goods, client = self.random.choice(GOODS), self.clients[self.any_node()]
        if self.world.offers(item := goods["item"]):
            return
        if item in self.asks:
            with contextlib.suppress(self.release.NodeError):
                client.status(self.asks[item])

        is_calm = not any(node.fault or node.behind for node in self.world.nodes.values())
        with contextlib.suppress(self.release.ParadoxError, OSError):
            terms = {"kind": "ask", "from": WALLET.address, "mint": FILE.network.mint("USDC").mint, "amount": 1}
            self.asks[item] = client.sign(WALLET, terms | goods, 86_400, reference=fresh())
            client.submit(self.asks[item])
        if is_calm:
            self.want("offers of an item that was just listed", self.world.offers(item), 1)

    # The end.

    def obey(self, job: Job, told: str) -> None:
        job.renew |= "renew=True" in told
        is_last_resort = job.node == "archive" or "not signed again" in told
        if "only the payee can tell" in told and is_last_resort and self.is_unprovable(job):
            self.outbox.forget(job.reference)
        if "archive" in told:
            job.node = "archive"
        if key := re.search(r"new session for the key (\w+)", told):
            job.key = self.keys[key[1]]
            self.world.book.sessions[key[1]] = math.inf
        if blocker := re.search(r"(\w+) is in the way; wait for its end or cancel it", told):
            self.listed.pop(self.world.book.entries[blocker[1]].signed.get("item", ""), None)
            with contextlib.suppress(paradox.IntentError):  # It has ended.
                self.device.submit(self.device.cancel(WALLET, blocker[1]))
        if lost := re.search(r"cancel the ask (\w+) with this outbox", told):  # It would outlast all tries.
            client = self.clients[job.node or "first"]
            client.submit(client.cancel(WALLET, lost[1]))
        self.world.sleep(4000 if "let it expire" in told else WAIT)

    def is_unprovable(self, job: Job) -> bool:
        """Reports whether a job is unpaid, and so old that the network can have forgotten its key's nonces."""
        first = self.outbox.attempts(job.reference)[:1]
        is_old = any("signer" in i and i["created"] + LONGEST < self.world.now + FILE.lifetime for i in first)
        return is_old and not self.world.paid(job.amount)

    def finish(self, job: Job) -> None:
        for _ in range(TRIES):
            if (told := self.call(job)) == "settled":
                return
            if job.key is not WALLET and "unknown_session" in told:
                self.world.book.sessions[job.key.address] = math.inf
            self.obey(job, told)
        self.faults.append(f"a job of {'the wallet' if job.key is WALLET else 'a session key'} is stuck: {told}")

    def want(self, what: str, got: object, want: object) -> None:
        if got != want:
            self.faults.append(f"{what}: got {got}, want {want}")

    def run(self) -> None:
        self.world.amendments = [{"height": 1, "time": json.loads(FILE_TEXT)["time"], "version": 5}]
        self.restart(self.release)

        if self.random.randrange(2):  # The nodes began at a snapshot.
            self.world.nodes["first"].prune()
            self.world.nodes["second"].prune()

        weights = {self.begin_job: 5, self.repeat_job: 3, self.mishap: 7, self.pass_time: 3, self.use_device: 2}
        weights |= {self.restart: 2, self.replace_key: 1, self.world.heal: 1, self.give_up: 2}
        if not self.is_shared:  # PostgreSQL serves no asks.
            weights |= {self.pay_prize: 3, self.list_item: 3}
        if self.store != MEMORY:
            weights |= {self.lose_outbox: 1}
        if self.store != MEMORY and len(self.releases) > 1:
            weights |= {self.roll_back: 1}
        for step in self.random.choices(list(weights), list(weights.values()), k=STEPS):
            step()
            self.world.now += 1
            if self.is_shared:
                self.store.execute(AGE_ROWS, [self.path])

        self.world.heal()
        self.restart(self.releases[0])
        self.world.sleep(WAIT)
        self.check_progress()
        self.check_stuck_node()
        self.check_memory()
        self.check_given_up()
        self.check_shares()

    def check_progress(self) -> None:
        resting = [entry.signed for entry in self.world.book.having("pending").values()]
        self.listed = {i["item"]: i["expires"] for i in resting if i.get("item") in self.asks}
        for job in self.jobs:
            if job.was_only_refused and not self.has_liar:
                self.want("payments of a refused job that nobody has repeated", self.world.paid(job.amount), 0)
            self.finish(job)

        for job in self.closed:
            self.want("payments of a job that the history has shown", self.world.paid(job.amount), 1)
        self.want("paid prizes", self.world.paid(PRIZE), self.prizes)
        for item, expires in self.listed.items():
            self.want("offers of a listed item", self.world.offers(item), int(expires > self.world.now))

    def check_given_up(self) -> None:
        for job, sendings in self.given_up:
            self.want("sendings of a job after it was given up", self.world.sent(job.amount) - sendings, 0)
            most = 0 if job.was_only_refused and not self.has_liar else 1
            self.want("surplus payments of a job that was given up", max(0, self.world.paid(job.amount) - most), 0)

    def check_shares(self) -> None:
        """Checks that each job has had its share in all of its signatures that have left, or in none."""
        for job in [*self.jobs, *self.closed, *(job for job, _ in self.given_up)]:
            want = (Share(PLATFORM, job.amount * 10**5),) if job.is_split else ()
            for got in self.world.shares[job.amount * 10**6]:
                self.want("the shares of a job", got, want)

    def check_stuck_node(self) -> None:
        """A node stops before an order is paid, or before it is refunded. A second machine then asks that node."""
        name, stops_at = self.any_node(), self.random.choice(["order", "refund"])
        node, request = self.world.nodes[name], self.device.request(WALLET.address, "USDC", str(ORDER), "order 7")
        node.is_stuck = True
        node.behind = self.world.book.copy()
        sent = self.device.send(PLAYER, WALLET.address, "USDC", str(ORDER), memo="order 7", reference="order 7")
        order = self.device.wait(sent)
        if stops_at == "refund":
            node.behind = self.world.book.copy()
        self.device.wait(self.device.refund(WALLET, order))

        with contextlib.closing(paradox.Outbox(":memory:")) as outbox:
            machine = paradox.Client(f"http://{name}.test", FILE, outbox=outbox)
            with contextlib.suppress(paradox.NodeError):
                self.want("a paid order at a stuck node", machine.find_payment(request) is not None, True)
            with contextlib.suppress(paradox.ParadoxError):
                machine.refund(self.key, order)

        self.world.heal()
        self.world.sleep(WAIT)
        self.want("refunds of an order", self.world.paid(ORDER), 1)

    def check_memory(self) -> None:
        """Repeats the paid jobs after the nodes have deleted all heights and forgotten the session keys' nonces."""
        self.replace_key()
        self.world.sleep(2 * LONGEST)
        self.world.book.sessions = dict.fromkeys(self.keys, math.inf)
        for node in self.world.nodes.values():
            node.prune()

        for job in self.jobs:
            if job.was_seen_paid:
                self.want("the repeat of a paid job after a pruning", self.call(job), "settled")
            self.want("surplus payments of a job", max(0, self.world.paid(job.amount) - 1), 0)


@contextlib.contextmanager
def living(seed: int, releases: list[ModuleType], store: Any) -> Iterator[Life]:
    """Yields a life that has not begun, in its virtual time."""
    with tempfile.TemporaryDirectory() as directory, warnings.catch_warnings(action="ignore"):
        life = Life(seed, releases, store, directory)
        with life.world.running(), contextlib.closing(life.device.outbox):
            yield life
        life.clients["first"].outbox.close()
