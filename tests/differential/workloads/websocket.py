"""A WebSocket client for the streaming subresources of pods."""
import base64
import os
import struct

from workloads.cluster import PATIENCE

TEXT, BINARY, CLOSE, PING, PONG = 1, 2, 8, 9, 10


class WebSocket:
    """Opens the connection at once. `code` is 101 on success; otherwise `body` holds the response."""

    def __init__(self, server, path, *protocols):
        self._connection = server.connect()
        self._connection.connect()
        self._socket = self._connection.sock
        self._socket.settimeout(40 * PATIENCE)
        headers = {"Host": server.address, "Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13", "Origin": "http://localhost",
                   "Sec-WebSocket-Key": base64.b64encode(os.urandom(16)).decode(), **server.credentials}
        if protocols:
            headers["Sec-WebSocket-Protocol"] = ", ".join(protocols)
        self._socket.sendall("".join([f"GET {path} HTTP/1.1\r\n", *(f"{name}: {value}\r\n" for name, value in headers.items()), "\r\n"]).encode())
        self._input = self._socket.makefile("rb")
        self.code, received = int(self._input.readline().split()[1]), {}
        while line := self._input.readline().decode().strip():
            name, _, value = line.partition(":")
            received[name.lower()] = value.strip()
        self.protocol = received.get("sec-websocket-protocol", "")
        self.body = self._input.read(int(received.get("content-length", 0))).decode()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._input.close()
        self._connection.close()

    def send(self, payload, kind=BINARY):
        size = len(payload)
        length = bytes([0x80 | size]) if size < 126 else struct.pack(">BH", 0xfe, size) if size < 1 << 16 else struct.pack(">BQ", 0xff, size)
        self._socket.sendall(bytes([0x80 | kind]) + length + bytes(4) + payload)  # a mask of zeros leaves the payload unchanged

    def messages(self):
        """Yields (kind, payload) until the server closes the connection."""
        kind = 0
        while self.code == 101 and len(head := self._input.read(2)) == 2 and head[0] & 15 != CLOSE:
            length = head[1] & 127
            if length > 125:
                length = int.from_bytes(self._input.read(2 if length == 126 else 8), "big")
            payload = self._input.read(length)
            if head[0] & 15 == PING:
                self.send(payload, PONG)
            elif head[0] & 15 != PONG:
                kind = head[0] & 15 or kind
                yield kind, payload

    def channels(self, is_complete=lambda received: False):
        """Returns the text received on each channel of a channel.k8s.io protocol."""
        received = {}
        for _, payload in self.messages():
            channel, data = (payload[0] - ord("0"), base64.b64decode(payload[1:])) if "base64" in self.protocol else (payload[0], payload[1:])
            if data:
                received[channel] = received.get(channel, "") + data.decode("latin-1")
            if is_complete(received):
                break
        return received
