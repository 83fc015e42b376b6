"""A store that logs each value that declared.yaml passes, and whether it is the one in expected.txt."""

import json
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlparse

EXPECTED = Path(__file__).with_name("expected.txt").read_text()
store: dict[str, int] = {}


def report(place: str, value: str) -> None:
    os.write(1, f"{place} {'intact' if value == EXPECTED else 'changed'}: {value}\n".encode())


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        url = urlparse(self.path)
        query = parse_qs(url.query)
        report(url.path + " query", query["q"][0])
        if url.path != "/setup":
            report("header", self.headers["X-Grant"])
        value = store.get(query.get("key", [""])[0])
        if url.path != "/read":
            body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            report(url.path + " body", body["q"])
            value = store[body.get("key", "")] = body.get("value", 0)
        self.send_response(404 if value is None else 200)
        self.end_headers()
        self.wfile.write(str(value).encode())

    do_PUT = do_POST = do_GET


report("file", Path(sys.argv[2]).read_text())
report("environment", os.environ["GRANT"])
for index, argument in enumerate(sys.argv[3:]):
    report(f"argument {index}", argument)
ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
