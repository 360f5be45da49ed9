"""A user's program that spreads its own records into payments, and prints the id or the error of each.

It runs in clients/python of each version: python -c SOURCE NODE NETWORK KEY RECORDS
"""

import json
import sys

from paradox import Client, IntentError, Keypair, read_network

node, network, key_file, records = sys.argv[1:]
client = Client(node, read_network(network))
key = Keypair.read(key_file)
mint = client.network.mint("TUSD")
results = []

for record in json.loads(records):
    amount = int(record["amount"]) * 10**mint.decimals
    terms = {"kind": "pay", "from": key.address, "mint": mint.mint, "amount": amount, "fee": client.network.fee(amount)}
    try:
        results.append({"id": client.submit([client.sign(key, {**record, **terms})])[0]})
    except IntentError as error:
        results.append({"error": str(error)})

print(json.dumps(results))
