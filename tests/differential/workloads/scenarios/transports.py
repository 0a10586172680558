"""HTTP/1.1 and WebSocket: the bytes around a response, disconnects and large messages."""
import hashlib
import json
import socket as sockets

from workloads.cluster import FOREVER, PATIENCE
from workloads.runner import scenario
from workloads.websocket import WebSocket

LARGE = bytes(range(256)) * (8 << 12)


@scenario
def bytes_around_responses(c):
    def observe(title, answer):
        ending = answer.body[len(answer.body.rstrip()):]
        c.observe(title, [answer.code, answer.headers.get("content-type"), answer.body[:1], ending])
    maps = c.path("ConfigMap")
    observe("create", c.server.ask("POST", maps, {"metadata": {"name": "a"}}, raw=True))
    for path in (maps, f"{maps}?pretty=true", f"{maps}/a", f"{maps}/a?pretty=true", f"{maps}/missing", f"{maps}?watch=1&timeoutSeconds=1",
                 f"{maps}?labelSelector=none", "/api", "/apis", "/api/v1", "/apis/apps", "/version", "/healthz", "/livez"):
        observe(path.replace(maps, "maps"), c.server.get(path, raw=True))
    for accept in ("application/yaml", "application/json;as=Table;v=v1;g=meta.k8s.io", "application/json, */*", "text/html, */*;q=0.2"):
        observe(accept, c.server.get(f"{maps}/a", accept=accept, raw=True))
    for agent in ("curl/8", "Wget/1", "Mozilla/5.0", "OpenAPI-Generator/22/python"):
        c.observe(f"indented for {agent}", c.server.get(f"{maps}/a", headers={"User-Agent": agent}, raw=True).body.count("\n") > 1)
    indented = c.server.get(f"{maps}?pretty=true&fieldSelector=metadata.name%3Da", raw=True).body
    c.observe("indentation", indented == json.dumps(json.loads(indented), indent=2))
    observe("delete", c.server.ask("DELETE", f"{maps}/a", raw=True))


@scenario
def a_disconnect_ends_a_quiet_stream(c):
    def is_ended(path):
        connection = c.server.connect()
        connection.request("GET", path, headers=c.server.credentials)
        response = connection.getresponse()
        response.readline()
        with sockets.socket(fileno=connection.sock.detach()) as plain:
            plain.settimeout(15 * PATIENCE)
            plain.shutdown(sockets.SHUT_WR)
            try:
                while plain.recv(4096):
                    pass
            except OSError as error:
                return isinstance(error, ConnectionResetError)
        return True
    c.pod("p", "echo up; " + FOREVER)
    c.ready("p")
    c.observe("watch", is_ended(c.path("Pod") + "?watch=true"))
    c.observe("log", is_ended(c.path("Pod", "p", "log") + "?follow=true"))


@scenario
def large_messages(c):
    c.pod("p")
    c.ready("p")
    for protocol in ("v4.channel.k8s.io", "v5.channel.k8s.io"):
        path = c.path("Pod", "p", "exec") + "?stdout=True&command=sh&command=-c&command="
        with WebSocket(c.server, f"{path}head+-c+{len(LARGE)}%7Csha256sum&stdin=True", protocol) as socket:
            socket.send(b"\0" + LARGE)
            c.observe(f"input, {protocol}", socket.channels().get(1, "").startswith(hashlib.sha256(LARGE).hexdigest()))
        with WebSocket(c.server, f"{path}head+-c+{len(LARGE)}+/dev/zero", protocol) as socket:
            c.observe(f"output, {protocol}", sum(len(payload) - 1 for _, payload in socket.messages() if payload[:1] == b"\1"))


@scenario
def chunked_request_and_websocket_watch(c):
    body = json.dumps({"metadata": {"name": "a"}, "data": {"a": "x" * 900_000}}).encode()
    connection = c.server.connect()
    headers = {"Content-Type": "application/json; charset=utf-8", "Expect": "100-continue", **c.server.credentials}
    connection.request("POST", c.path("ConfigMap"), iter([body[:10], body[10:]]), headers)
    c.observe("create", connection.getresponse().status)
    connection.close()
    with WebSocket(c.server, c.path("ConfigMap") + "?watch=True&fieldSelector=metadata.name%3Da&timeoutSeconds=2") as socket:
        c.observe("watch", [socket.code, [[kind, len(json.loads(payload)["object"]["data"]["a"]), payload[-1]] for kind, payload in socket.messages()]])
