"""A register in etcd, through its JSON gateway."""

import base64
import json
import os
import sys
import urllib.request


def call(method, replica=None, **fields):
    body = {name: base64.b64encode(str(value).encode()).decode() for name, value in fields.items()}
    url = os.environ["URL"]
    if replica:
        # A serializable read returns the member's own copy.
        url = f"http://{replica}:2379"
        body["serializable"] = True
    with urllib.request.urlopen(f"{url}/v3/kv/{method}", json.dumps(body).encode(), timeout=2) as response:
        return json.load(response)


for line in sys.stdin:
    operation = json.loads(line)
    try:
        if operation["f"] == "write":
            call("put", key=operation["key"], value=operation["value"])
        else:
            operation["node"] = operation.get("replica")
            found = call("range", operation["node"], key=operation["key"]).get("kvs")
            operation["value"] = int(base64.b64decode(found[0]["value"])) if found else None
        operation["type"] = "ok"
    except OSError as error:
        # The request may have arrived, so a write's outcome is unknown.
        operation.update(type="info", error=str(error))
    print(json.dumps(operation), flush=True)
