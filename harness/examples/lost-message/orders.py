#!/usr/bin/python3 -B
"""An order service with a transactional outbox. A relay publishes the outbox to NATS until shipping acknowledges it.

Usage: orders.py PORT DATABASE_HOST:PORT NATS_HOST:PORT fixed=yes|no

The bug: the relay deletes messages from the outbox as it fetches them. If the service crashes before it has published
them, their orders are never shipped. The fix deletes a message only after it was acknowledged.
"""
import json
import logging
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2

from connections import Database, Nats

PORT = int(sys.argv[1])
FIXED = sys.argv[4] == "fixed=yes"
ACKNOWLEDGEMENTS = f"acknowledgements.{PORT}"

database = Database(sys.argv[2])
nats = Nats(sys.argv[3], ACKNOWLEDGEMENTS)


def place(order):
    database.execute("insert into orders values (%s); insert into outbox values (%s)", order, order)


def relay_batch():
    orders = database.execute("select order_id from outbox" if FIXED else "delete from outbox returning order_id")
    if orders:
        publish(json.dumps(orders))
        if FIXED:
            database.execute("delete from outbox where order_id = any(%s)", orders)


def publish(message):
    """Publishes message until shipping has acknowledged it."""
    while True:
        try:
            nats.publish("orders", message, reply_to=ACKNOWLEDGEMENTS)
            while nats.receive()[0] != message:
                pass  # This acknowledges an earlier message.
            return
        except OSError as error:
            logging.warning("publishing %s: %s", message, error)
            time.sleep(0.2)


def relay():
    while True:
        try:
            relay_batch()
        except psycopg2.Error as error:
            logging.warning("relay: %s", str(error).partition("\n")[0])
        time.sleep(0.2)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_PUT(self):
        try:
            place(int(self.path.rpartition("/")[2]))
            self.send_response_only(201)
        except psycopg2.Error:
            self.send_response_only(503)
        self.send_header("Content-Length", "0")
        self.end_headers()


class Server(ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, request, address):
        if not isinstance(sys.exc_info()[1], ConnectionError):  # Clients may give up.
            super().handle_error(request, address)


logging.basicConfig(format="%(asctime)s %(message)s")
threading.Thread(target=relay, daemon=True).start()
Server(("", PORT), Handler).serve_forever()
