#!/usr/bin/python3 -B
"""Records a shipment for each order that it receives from NATS, and then acknowledges the message.

Usage: shipping.py DATABASE_HOST:PORT NATS_HOST:PORT
"""
import json
import logging
import sys
import time

import psycopg2

from connections import Database, Nats

database = Database(sys.argv[1])
nats = Nats(sys.argv[2], "orders")

logging.basicConfig(format="%(asctime)s %(message)s")
while True:
    try:
        message, reply_to = nats.receive()
        # A message may arrive more than once.
        database.execute("insert into shipments select unnest(%s) on conflict do nothing", json.loads(message))
        nats.publish(reply_to, message)
    except TimeoutError:
        pass  # There were no orders, or the connection is dead.
    except (OSError, psycopg2.Error) as error:
        logging.warning("%s", str(error).partition("\n")[0])
        time.sleep(0.2)
