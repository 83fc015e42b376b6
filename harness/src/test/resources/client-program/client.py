"""Usage: client.py PORT MODE. In the mode "retry", it repeats a request that has timed out, which is a bug."""
import json, socket, sys


def call(request):
    while True:
        try:
            with socket.create_connection(("127.0.0.1", int(sys.argv[1])), timeout=0.3) as connection:
                connection.sendall(json.dumps(request).encode())
                return json.load(connection.makefile())
        except (OSError, ValueError) as error:
            print("panic: only the client's log says this", file=sys.stderr)
            if sys.argv[2] != "retry" and request["type"] != "remove":
                return {"type": "error", "code": 13, "text": repr(error)}


for line in sys.stdin:
    request = json.loads(line)["body"]
    if sys.argv[2] == "noisy" and request["msg_id"] == 3:
        print("reconnecting")
    fields = {} if request["type"] == "init" else call(request)
    print(json.dumps({"body": {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **fields}}))
