"""A metrics adapter in the tester's process, for scenarios about autoscalers. Only exclusive scenarios may use it."""
import http.server
import json
import threading
import urllib.parse

from workloads.cluster import at, condition
from workloads.extensions import _self_signed


def serve(c, api_versions, answer):
    """Registers these APIs until the scenario ends. `answer` maps the path after the namespace, and the query, to a kind and its items."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            url = urllib.parse.urlsplit(self.path)
            steps = urllib.parse.unquote(url.path).split("/")[2:]
            api_version, body = "/".join(steps[:2]), None
            if len(steps) == 2 and api_version in api_versions:
                body = {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": api_version,
                        "resources": [{"name": "values", "singularName": "", "namespaced": True, "kind": "Value", "verbs": ["get"]}]}
            elif steps[2:4] == ["namespaces", c.namespace]:
                kind, items = answer(steps[4:], dict(urllib.parse.parse_qsl(url.query)))
                body = {"kind": kind, "apiVersion": api_version, "metadata": {}, "items": items}
            data = json.dumps(body or {}).encode()
            self.send_response(200 if body else 404)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(data)))
            self.end_headers()
            self.wfile.write(data)

        def log_message(self, *_):
            pass

    host = c.server.address.rsplit(".", 1)[0] + ".253"
    server = http.server.ThreadingHTTPServer((host, 0), Handler)
    server.handle_error = lambda *_: None  # the API server closes idle connections
    server.socket = _self_signed(host)[0].wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    c.afterwards(server.server_close)
    c.afterwards(server.shutdown)
    c.create("{kind: Service, metadata: {name: metrics}, spec: {ports: [{port: 443}]}}")
    c.create({"kind": "Endpoints", "metadata": {"name": "metrics"}, "subsets": [{"addresses": [{"ip": host}], "ports": [{"port": server.server_port}]}]})
    for api_version in api_versions:
        _register(c, api_version)


def _register(c, api_version):
    """Takes over the APIService of a packaged metrics server, and restores it afterwards."""
    group, version = api_version.split("/")
    name = f"{version}.{group}"
    spec = {"group": group, "version": version, "groupPriorityMinimum": 100, "versionPriority": 100, "insecureSkipTLSVerify": True,
            "service": {"namespace": c.namespace, "name": "metrics"}}
    if packaged := c.get("APIService", name):
        c.afterwards(lambda: c.update("APIService", name, lambda thing: thing.update(spec=packaged["spec"])))
        c.update("APIService", name, lambda thing: thing.update(spec=spec))
    else:
        c.create({"kind": "APIService", "metadata": {"name": name}, "spec": spec})
    c.wait_for("APIService", name, lambda thing: condition(thing, "Available").get("status") == "True", 30)
    c.until(lambda: at(c.server.get("/apis/" + api_version).body, "resources.0.name") == "values", 30)
