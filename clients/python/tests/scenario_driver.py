"""Makes one step of clients/testdata/scenarios.json, and prints how each payment ended.

python scenario_driver.py NODE NETWORK KEY OUTBOX PAYEE PAYMENTS
"""

import json
import sys
from concurrent.futures import ThreadPoolExecutor

import paradox
from driver_outbox import open_outbox

node, network, key, outbox, payee, payments = sys.argv[1:]
client = paradox.Client(node, paradox.read_network(network), timeout=120, outbox=open_outbox(outbox))
ENDS = {paradox.UncertainError: "uncertain", paradox.IntentError: "refused", paradox.RefundError: "not refundable"}


def pay(payment):
    signer, amount = paradox.Keypair.read(key), payment.pop("amount")
    try:
        if "order" in payment:
            part = str(amount) if amount else None
            reference, wallet = payment.get("reference"), payment.get("wallet")
            sent = client.refund(signer, payment["order"], part, reference=reference, wallet=wallet)
        else:
            sent = client.send(signer, payee, "TUSD", str(amount), **payment)
    except paradox.NodeError as error:
        return "incomplete" if error.first else str(error)
    except paradox.ReferenceConflictError as error:
        return str(error)
    except tuple(ENDS) as error:
        if getattr(error, "field", "") == "reference":
            return "no reference"
        return next(end for kind, end in ENDS.items() if isinstance(error, kind))
    try:
        client.wait(sent.id)
    except paradox.DroppedError:
        return "dropped"
    return "paid"


with ThreadPoolExecutor() as threads:
    print(json.dumps(list(threads.map(pay, json.loads(payments)))))
