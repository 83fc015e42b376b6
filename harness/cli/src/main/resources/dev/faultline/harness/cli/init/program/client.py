#!/usr/bin/env python3
"""Performs Faultline's operations on the node at HOST:PORT. Print logs to standard error only."""
import json
import socket
import sys

host, port = sys.argv[1].rsplit(":", 1)


def call(*words):
    """Replace this function with calls of your client library."""
    with socket.create_connection((host, int(port))) as connection:
        connection.sendall(" ".join(map(str, words)).encode() + b"\n")
        return json.loads(connection.makefile().readline())


def handle(request):
    if request["type"] == "init":
        return {"type": "init_ok"}
    if request["type"] == "read":  # The value is None if the key does not exist.
        return {"type": "read_ok", "value": call("get", request["key"])}
    if request["type"] == "write":
        call("set", request["key"], request["value"])
        return {"type": "write_ok"}
    if request["type"] == "cas":
        swapped = call("cas", request["key"], request["to"], request["from"])
        return {"type": "cas_ok"} if swapped else {"type": "error", "code": 22}
    return {"type": "error", "code": 10}  # Not supported.


for line in sys.stdin:
    message = json.loads(line)
    try:
        reply = handle(message["body"])
    except ConnectionRefusedError as error:  # Code 11: nothing was sent. Remove this if your library retries.
        reply = {"type": "error", "code": 11, "text": repr(error)}
    except Exception as error:  # Code 13 is always safe: the operation may have taken effect.
        reply = {"type": "error", "code": 13, "text": repr(error)}
    reply["in_reply_to"] = message["body"]["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
