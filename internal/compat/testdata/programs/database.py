"""The job of database.mjs in Python."""

import json
import sys
import threading
import time
import urllib.request

import psycopg
from paradox.postgres import PostgresOutbox
from psycopg_pool import ConnectionPool
from user import PATIENCE, SCRIPT, connect, pay_with, play

TICK = 0.05  # seconds


def until_settled(id):
    while json.load(urllib.request.urlopen(f"{SCRIPT['node']}/api/intents/{id}"))["state"] != "settled":
        time.sleep(TICK)


def read_within(limit, read, id, result):
    """Gives a read a limit that a loaded machine cannot exceed: only ticks in which it waits for a thread count."""
    states = []
    reader = threading.Thread(target=lambda: states.append(read(id).state), daemon=True)
    reader.start()

    waited = 0
    while reader.is_alive() and waited < limit:
        reader.join(TICK)
        frame = sys._current_frames().get(reader.ident)
        if frame and frame.f_code.co_filename == threading.__file__:
            waited += TICK

    result["waits"].append(round(waited, 2))
    if states != ["settled"]:
        result["error"] = f"the read has returned {states}"
    if waited >= limit:
        result["isLate"] = True


def mark_prizes(call):
    is_pool = call["shares"] == "pool"
    if is_pool:
        settings = {"min_size": call["size"], "timeout": PATIENCE, "kwargs": {"autocommit": True}}
        source = ConnectionPool(SCRIPT["database"], open=True, **settings)
    else:
        source = psycopg.connect(SCRIPT["database"], autocommit=True)

    client = connect(PostgresOutbox(source, name=SCRIPT["store"]))
    ids = [pay_with(client.send, call, number).id for number in range(call["count"])]
    for id in ids:
        until_settled(id)

    held = [source.getconn() for _ in range(call["size"])] if is_pool else [source]
    db = held[0]
    result = {"waits": []}

    db.execute("CREATE TEMPORARY TABLE paid (id text)")
    with db.transaction():
        db.execute("INSERT INTO paid SELECT unnest(%s::text[])", [ids])
        for id in ids:
            read_within(call["limit"], client.status if call["method"] == "status" else client.wait, id, result)

    return {**result, "marks": db.execute("SELECT FROM paid").rowcount}


play(mark_prizes)
