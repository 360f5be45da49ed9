"""The program of device.mjs in Python."""

from paradox import Outbox, ParadoxError
from user import connect, pay_with, play


def pay(call):
    client = connect(Outbox(call["device"] + ".db"))
    if call.get("isLost"):
        pay_with(client.pay, call)
        return {"error": "the payment is signed, and not sent"}

    options = {"renew": True} if call.get("renews") else {}
    try:
        status = client.wait(pay_with(client.send, call, lifetime=call.get("lifetime"), **options).id)
    except ParadoxError as error:
        return {"error": str(error)}
    return {"id": status.id} if status.state == "settled" else {"error": status.state}


play(pay)
