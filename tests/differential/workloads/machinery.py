"""Objects that need no node, and views of responses, for the scenarios about the API machinery."""
import json

from client import Server
from workloads.cluster import PATIENCE, at, parse


def idle_spec(resources=None, **spec):
    """A pod that is never scheduled."""
    return {"schedulerName": "nobody", "containers": [{"name": "c", "image": "busybox", "resources": parse(resources) or {}}], **spec}


def idle_pod(name, resources=None, metadata=None, **spec):
    return {"kind": "Pod", "metadata": {"name": name, **(metadata or {})}, "spec": idle_spec(resources, **spec)}


def workload(kind, name, replicas):
    labels = {"app": name}
    return {"kind": kind, "metadata": {"name": name}, "spec": {
        "replicas": replicas, "selector": labels if kind == "ReplicationController" else {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": idle_spec()}}}


def reference(owner, **fields):
    return {"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": owner["metadata"]["name"], "uid": owner["metadata"]["uid"], **fields}


def names(things):
    return sorted(thing["metadata"]["name"] for thing in things)


def outcome(answer):
    return [answer.code] if answer.ok else [answer.code, at(answer.body, "reason"), at(answer.body, "message")]


class Watch:
    """A watch on a separate connection, which is closed when the scenario finishes."""

    def __init__(self, c, kind, query):
        server = Server(c.kubeconfig)
        server.connection.request("GET", f"{c.path(kind)}?watch=true&timeoutSeconds={int(50 * PATIENCE)}&{query}", headers=server.credentials)
        self._response = server.connection.getresponse()
        c.afterwards(server.connection.close)

    def take(self, count):
        """Returns fewer events if the watch closes first."""
        return [json.loads(line) for _ in range(count) if (line := self._response.readline())]
