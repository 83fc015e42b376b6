"""An in-memory store that answers one JSON request per connection. Usage: server.py PORT"""
import json, socket, sys

data = {}


def step(function, key, value):
    if function == "append":
        data[key] = data.get(key, []) + [value]
    elif function == "w":
        data[key] = value
    return [function, key, data.get(key) if function == "r" else value]


def handle(request):
    match request:
        case {"type": "read", "key": key}:
            return {"value": data[key]} if key in data else {"type": "error", "code": 20}
        case {"type": "add", "key": key, "delta": delta}:
            data[key] = data.get(key, 0) + delta
        case {"type": "txn", "txn": steps}:
            return {"txn": [step(*each) for each in steps]}
        case {"type": "place", "id": order}:
            step("append", "orders", order)
        case {"type": "list"}:
            return {"value": data.get("orders")}
        case {"type": "remove", "prefix": prefix}:
            print("removed", len([data.pop(key) for key in list(data) if key.startswith(prefix)]), "left", len(data))
    return {}


listener = socket.create_server(("127.0.0.1", int(sys.argv[1])))
print(listener.getsockname()[1])
while True:
    with listener.accept()[0] as connection:
        try:
            connection.sendall(json.dumps(handle(json.loads(connection.recv(4096)))).encode())
        except (OSError, ValueError):
            pass
