"""Access to PostgreSQL and NATS, shared by orders.py and shipping.py."""
import socket

import psycopg2


class Database:
    """A pool of connections. Thread-safe."""

    def __init__(self, address):
        self.url = f"postgresql://postgres@{address}/postgres?connect_timeout=2&sslmode=disable&gssencmode=disable"
        self.idle = []

    def execute(self, sql, *parameters):
        """Executes sql as one transaction, and returns the first column of its result."""
        try:
            connection = self.idle.pop()
        except IndexError:
            connection = psycopg2.connect(self.url)
            connection.autocommit = True
        try:
            cursor = connection.cursor()
            cursor.execute(sql, parameters)
            values = [row[0] for row in cursor] if cursor.description else []
        except psycopg2.Error:
            connection.close()
            raise
        self.idle.append(connection)
        return values


class Nats:
    """A minimal NATS client with one subscription. After an OSError, it reconnects on its next use."""

    def __init__(self, address, subject):
        host, port = address.rsplit(":", 1)
        self.address = (host, int(port))
        self.subject = subject
        self.socket = None

    def publish(self, subject, text, reply_to=""):
        self._send(f"PUB {subject} {reply_to} {len(text)}\r\n{text}\r\n")

    def receive(self):
        """Returns the next message's text and reply subject. Raises an OSError after two seconds of silence."""
        self._send("")
        while True:
            words = self._read_line().split()
            if words[:1] == ["PING"]:
                self._send("PONG\r\n")
            elif words[:1] == ["MSG"]:
                return self._read_line(), words[3] if len(words) == 5 else ""

    def _send(self, text):
        try:
            if self.socket is None:
                self.socket = socket.create_connection(self.address, timeout=2)
                self.lines = self.socket.makefile()
                text = f'CONNECT {{"verbose": false}}\r\nSUB {self.subject} 1\r\n{text}'
            if text:
                self.socket.sendall(text.encode())
        except OSError:
            self.socket = self.lines = None
            raise

    def _read_line(self):
        try:
            line = self.lines.readline()
            if not line.endswith("\n"):
                raise ConnectionError("NATS closed the connection")
            return line.strip()
        except OSError:
            self.socket = self.lines = None
            raise
