"""Helpers for scenarios that extend the API: CRDs, and an HTTPS server for webhooks."""
import base64
import http.server
import json
import pathlib
import ssl
import subprocess
import tempfile
import threading

from workloads.cluster import at, condition, parse

CRD = "CustomResourceDefinition"
OPEN = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}


def version(name="v1", schema=None, storage=True, **fields):
    return {"name": name, "served": True, "storage": storage, "schema": {"openAPIV3Schema": parse(schema) or OPEN}, **fields}


def group_of(c, prefix=""):
    return f"{prefix}{c.namespace}.example.com"


def definition(c, kind, *versions, prefix="", **spec):
    group, plural = group_of(c, prefix), kind.lower() + "s"
    return {"kind": CRD, "metadata": {"name": f"{plural}.{group}", "labels": {"scenario": c.namespace}}, "spec": {
        "group": group, "scope": "Namespaced", "names": {"plural": plural, "kind": kind}, "versions": list(versions) or [version()], **spec}}


def define(c, kind, *versions, **spec):
    """Creates a CRD, waits until its first version is served, and returns its name."""
    created = c.create(definition(c, kind, *versions, **spec))
    name, spec = created["metadata"]["name"], created["spec"]
    c.wait_for(CRD, name, lambda thing: condition(thing, "Established").get("status") == "True")
    c.serve(kind, f"{spec['group']}/{spec['versions'][0]['name']}", spec["names"]["plural"])
    c.until(lambda: c.server.get(c.path(kind)).ok)
    return name


def use_version(c, kind, name):
    c.serve(kind, f"{group_of(c)}/{name}", kind.lower() + "s")


def dry_run(c, thing):
    thing = parse(thing)
    path = c.path(thing["kind"])
    api_version = path.split("/namespaces/")[0].split("/", 2)[2] if "/namespaces/" in path else "/".join(path.split("/")[2:4])
    return c.server.ask("POST", path + "?dryRun=All", {"apiVersion": api_version, **thing})


def outcome(answer):
    return [answer.code] if answer.ok else [answer.code, at(answer.body, "reason"), at(answer.body, "message")]


def events(c, kind, resource_version, count, query=""):
    """Returns the first events after a resourceVersion, as pairs of type and object."""
    connection = c.server.connect()
    try:
        connection.request("GET", f"{c.path(kind)}?watch=true&timeoutSeconds=60&resourceVersion={resource_version}&{query}", None, c.server.credentials)
        response = connection.getresponse()
        return [(event["type"], event["object"]) for event in (json.loads(response.readline()) for _ in range(count))]
    finally:
        connection.close()


def list_version(c, kind):
    return c.server.get(c.path(kind) + "?limit=1").body["metadata"]["resourceVersion"]


class Webhooks:
    """Listens on the tester's address in the cluster's lab network until the scenario ends."""

    def __init__(self, c):
        self._handlers = handlers = []
        self.requests = requests = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                request = review.pop("request")
                requests.append(request)
                response = handlers[int(self.path.split("?")[0][1:])](request)
                body = json.dumps({**review, "response": {"uid": request["uid"], **response}}).encode()
                self.send_response(200)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        host = c.server.address.rsplit(".", 1)[0] + ".253"
        server = http.server.ThreadingHTTPServer((host, 0), Handler)
        server.handle_error = lambda *_: None  # the API server closes connections when it times out
        tls, self._certificate = _self_signed(host)
        server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        self._address = f"{host}:{server.server_port}"
        c.alias(self._address, "webhook")
        threading.Thread(target=server.serve_forever, daemon=True).start()
        c.afterwards(server.server_close)
        c.afterwards(server.shutdown)

    def client(self, handler):
        """Returns the clientConfig of a webhook. `handler` maps the request of a review to its response."""
        self._handlers.append(handler)
        return {"url": f"https://{self._address}/{len(self._handlers) - 1}", "caBundle": self._certificate}


def _self_signed(host):
    with tempfile.TemporaryDirectory() as directory:
        key, certificate = (pathlib.Path(directory, name) for name in ("key", "certificate"))
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "1", "-subj", "/CN=webhook",
                        "-addext", f"subjectAltName=IP:{host}", "-keyout", key, "-out", certificate], check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)
        return tls, base64.b64encode(certificate.read_bytes()).decode()
