#!/usr/bin/python3
"""A durable store on one node. Arguments: its port, its data directory, and its quirks."""
import os, re, subprocess, sys, time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Lock

port, data, quirks = int(sys.argv[1]), sys.argv[2], sys.argv[3].split("+")
ready = time.monotonic() + 0.5
lock = Lock()
log = open(data + "/log", "a+")
log.seek(0)
values = {} if "forgets" in quirks else dict(re.findall(r"(/kv/[\w-]+) (\d+);", log.read()))
os.fsync(log.fileno())
if "large" in quirks:
    with open(data + "/large", "wb") as large:
        large.write(b"x" * 9_000_000)
if "daemon" in quirks:
    subprocess.Popen(["sleep", "600"], start_new_session=True)
if "buffers" in quirks:
    assertions = open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "w")
    assertions.write('{"antithesis_assert":{"assert_type":"unreachable","message":"lost"}}\n')


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        is_early = time.monotonic() < ready and ("no-routes" in quirks or "reads-early" in quirks)
        value = None if is_early else values.get(self.path)
        self.answer(200 if value else 404, value or "")

    def do_PUT(self):
        value = self.rfile.read(int(self.headers["Content-Length"])).decode()
        if time.monotonic() < ready and "no-routes" in quirks:
            return self.answer(404)
        if time.monotonic() < ready and "reads-early" in quirks:
            return self.answer(503)
        with lock:
            print(self.path, value + ";", file=log, flush=True)
            os.fsync(log.fileno())
            values[self.path] = value
        self.answer(200)

    def do_POST(self):
        self.answer(200)

    def answer(self, status, body=""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *unused):
        pass


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("127.0.0.1", port), Handler).serve_forever()
