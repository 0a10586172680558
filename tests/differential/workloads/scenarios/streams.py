"""Logs, exec, attach and port-forward over WebSocket."""
import base64
import json
import urllib.parse

from workloads.cluster import FOREVER, at
from workloads.runner import scenario
from workloads.websocket import TEXT, WebSocket


def _exec(c, script, protocol, flags="stdout=true&stderr=true"):
    return WebSocket(c.server, c.path("Pod", "p", "exec") + f"?{flags}&command=sh&command=-c&command={urllib.parse.quote(script)}", protocol)


def _result(socket):
    received = socket.channels()
    if received.get(3, "").startswith("{"):
        status = json.loads(received[3])
        received[3] = [status.get("status"), status.get("reason"), at(status, "details.causes")]
    elif 3 in received:
        received[3] = "an error as text"
    return [socket.code, socket.protocol, received]


@scenario(quick=True)
def logs(c):
    c.output("echo one; echo two; echo three", name="p")
    for title, query, protocols in (("binary", "", ["binary.k8s.io"]), ("base64", "", ["base64.binary.k8s.io"]), ("no protocol", "", []),
                                    ("first known protocol", "", ["other", "base64.binary.k8s.io", "binary.k8s.io"]),
                                    ("tail", "?tailLines=1", ["binary.k8s.io"]), ("follow", "?follow=true", ["binary.k8s.io"]),
                                    ("unknown protocol", "", ["other"]), ("unknown container", "?container=x", ["binary.k8s.io"])):
        with WebSocket(c.server, c.path("Pod", "p", "log") + query, *protocols) as socket:
            messages = list(socket.messages())
            text = b"".join(base64.b64decode(payload) if "base64" in socket.protocol else payload for _, payload in messages).decode()
            c.observe(title, [socket.code, socket.protocol, sorted({kind for kind, _ in messages}), text, [len(payload) for _, payload in messages[:1]]])


@scenario
def logs_of_an_unscheduled_pod(c):
    c.pod("p", spec="schedulerName: nobody")
    answer = c.server.get(c.path("Pod", "p", "log"), accept="*/*", raw=True)
    c.observe("plain", [answer.code, answer.body])
    with _exec(c, "true", "v4.channel.k8s.io") as socket:
        c.observe("exec", [socket.code, json.loads(socket.body)["message"]])


@scenario
def exec_protocols(c):
    c.pod("p")
    c.ready("p")
    for protocol in ("channel.k8s.io", "base64.channel.k8s.io", "v4.channel.k8s.io", "v4.base64.channel.k8s.io", "v5.channel.k8s.io"):
        for code in (0, 3):
            with _exec(c, f"echo out; echo err >&2; exit {code}", protocol) as socket:
                c.observe(f"{protocol}, exit code {code}", _result(socket))
    with _exec(c, "true", "other") as socket:
        c.observe("unknown protocol is accepted", socket.code == 101)
    with _exec(c, "true", "v4.channel.k8s.io", "stdout=false") as socket:
        c.observe("no stream", socket.code)
    c.observe("no upgrade", c.server.ask("POST", c.path("Pod", "p", "exec") + "?stdout=true&command=true").code)


@scenario
def exec_input_and_terminal(c):
    c.pod("p")
    c.ready("p")
    with _exec(c, "wc -c", "v5.channel.k8s.io", "stdin=true&stdout=true") as socket:
        for _ in range(4):
            socket.send(b"\0" + b"x" * 30000)
        socket.send(b"\xff\0")
        c.observe("closed input", _result(socket))
    with _exec(c, "read a; echo got $a", "v4.base64.channel.k8s.io", "stdin=true&stdout=true") as socket:
        socket.send(b"0" + base64.b64encode(b"line\n"), TEXT)
        c.observe("base64 input", _result(socket))
    for protocol in ("v4.channel.k8s.io", "v5.channel.k8s.io"):
        with _exec(c, "until stty size 2>&1 | grep '31 101'; do sleep 1; done; echo err >&2", protocol, "stdin=true&stdout=true&tty=true") as socket:
            socket.send(b'\4{"Width":101,"Height":31}')
            c.observe(f"terminal size, {protocol}", _result(socket))


@scenario
def attach(c):
    c.pod("p", "while read a; do echo got $a; done", fields="stdin: true")
    c.ready("p")
    for protocol in ("v4.channel.k8s.io", "v5.channel.k8s.io"):
        with WebSocket(c.server, c.path("Pod", "p", "attach") + "?stdin=true&stdout=true", protocol) as socket:
            socket.send(b"\0" + protocol.encode() + b"\n")
            c.observe(protocol, [socket.protocol, socket.channels(lambda received: received.get(1, "").endswith("\n"))])
    c.observe("restarts", at(c.get("Pod", "p"), "status.containerStatuses.0.restartCount"))


@scenario
def port_forward(c):
    c.pod("p", "mkdir /tmp/w; echo page >/tmp/w/index.html; httpd -p 127.0.0.1:8080 -h /tmp/w; echo up; " + FOREVER)
    c.ready("p")
    c.until(lambda: c.logs("p") == "up\n")
    with WebSocket(c.server, c.path("Pod", "p", "portforward") + "?ports=8080", "v4.channel.k8s.io") as socket:
        socket.send(b"\0GET / HTTP/1.0\r\n\r\n")
        received = socket.channels(lambda received: received.get(0, "").endswith("page\n"))
        c.observe("ports", {channel: int.from_bytes(text[:2].encode("latin-1"), "little") for channel, text in received.items()})
        c.observe("body", received[0].split("\r\n\r\n")[1])
    with WebSocket(c.server, c.path("Pod", "p", "portforward") + "?ports=9", "v4.channel.k8s.io") as socket:
        c.observe("a closed port is reported", len(socket.channels(lambda received: len(received.get(1, "")) > 2).get(1, "")) > 2)
    for query in ("", "?ports=x", "?ports=0"):
        with WebSocket(c.server, c.path("Pod", "p", "portforward") + query, "v4.channel.k8s.io") as socket:
            c.observe(f"query '{query}'", socket.code)
