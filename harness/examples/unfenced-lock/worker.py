#!/usr/bin/python3
"""A worker that adds entries to a shared document in Redis, under a lock that expires.

Usage: worker.py PORT REDIS_HOST:PORT fixed=yes|no

The bug: a worker that is paused, or whose write is delayed, loses its lock without noticing. Its write then replaces
the entries that other workers have added meanwhile. The fix gives each lock a fencing token, and makes the store
reject a write once it has seen a higher token.
"""
import json
import logging
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import redis

PORT = int(sys.argv[1])
FIXED = sys.argv[3] == "fixed=yes"
LEASE_MILLIS = 500

store = redis.Redis.from_url(f"redis://{sys.argv[2]}", socket_timeout=5, socket_connect_timeout=1)

ACQUIRE = """if redis.call('exists', 'lock') == 1 then return nil end
    local token = redis.call('incr', 'last-token')
    redis.call('set', 'lock', token, 'px', ARGV[1])
    return token"""
RELEASE = "if redis.call('get', 'lock') == ARGV[1] then redis.call('del', 'lock') end"
FENCE = """if tonumber(ARGV[1]) < tonumber(redis.call('get', 'fence') or 0) then
        return redis.error_reply('stale fencing token')
    end
    redis.call('set', 'fence', ARGV[1])
    """


def read(token):
    if FIXED:
        return store.eval(FENCE + "return redis.call('get', 'document')", 0, token)
    return store.get("document")


def write(token, document):
    if FIXED:
        store.eval(FENCE + "redis.call('set', 'document', ARGV[2])", 0, token, document)
    else:
        store.set("document", document)


def add(entry):
    """Returns whether the lock was free."""
    token = store.eval(ACQUIRE, 0, LEASE_MILLIS)
    if token is None:
        return False
    try:
        write(token, json.dumps(json.loads(read(token) or "[]") + [entry]))
    finally:
        store.eval(RELEASE, 0, token)
    return True


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def do_GET(self):
        self.respond(lambda: (200, store.get("document") or b"[]"))

    def do_PUT(self):
        self.respond(lambda: (201 if add(int(self.path.rpartition("/")[2])) else 409, b""))

    def respond(self, handle):
        try:
            status, body = handle()
        except redis.RedisError as error:
            logging.warning("%s %s: %s", self.command, self.path, error)
            status, body = 503, str(error).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Server(ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, request, address):
        if not isinstance(sys.exc_info()[1], ConnectionError):  # Clients may give up.
            super().handle_error(request, address)


logging.basicConfig(format="%(asctime)s %(message)s")
Server(("", PORT), Handler).serve_forever()
