"""One scenario's view of a cluster: its own namespace, requests, waits and observations."""
import functools
import json
import os
import pathlib
import re
import secrets
import subprocess
import time
import traceback
import urllib.parse

import yaml

from client import Server

KUBECTL = pathlib.Path(__file__).parents[3] / "dist/target/kvorum/programs/bin/kubectl"
MERGE, STRATEGIC = "application/merge-patch+json", "application/strategic-merge-patch+json"
JSON_PATCH, APPLY = "application/json-patch+json", "application/apply-patch+yaml"
# Multiplies every timeout, for a slow or busy host.
PATIENCE = float(os.environ.get("DIFFERENTIAL_PATIENCE", "1"))
FOREVER = "trap 'exit 0' TERM; while :; do sleep 3600 & wait; done"
VERSIONS = ("v1 apps/v1 batch/v1 policy/v1 autoscaling/v2 networking.k8s.io/v1 discovery.k8s.io/v1 storage.k8s.io/v1 scheduling.k8s.io/v1 node.k8s.io/v1 "
            "rbac.authorization.k8s.io/v1 coordination.k8s.io/v1 certificates.k8s.io/v1 apiextensions.k8s.io/v1 apiregistration.k8s.io/v1 "
            "admissionregistration.k8s.io/v1 flowcontrol.apiserver.k8s.io/v1 resource.k8s.io/v1 authentication.k8s.io/v1 authorization.k8s.io/v1").split()


class Rejected(Exception):
    pass


def parse(thing):
    """Accepts an object or patch as YAML text or as a Python value."""
    return yaml.safe_load(thing) if isinstance(thing, str) else thing


def at(value, path, default=None):
    """Returns the value at a path such as status.containerStatuses.0.ready."""
    for step in path.split("."):
        try:
            value = value[int(step)] if isinstance(value, list) else value[step]
        except (KeyError, IndexError, TypeError):
            return default
    return value


def condition(thing, name):
    return next((each for each in at(thing, "status.conditions") or [] if each["type"] == name), {})


def container(script=FOREVER, fields=None, name="c"):
    return {"name": name, "image": "busybox", "imagePullPolicy": "IfNotPresent", "command": ["sh", "-c", script], **(parse(fields) or {})}


def pod_spec(script=FOREVER, spec=None, fields=None):
    """Returns a pod with one busybox container. `spec` overrides fields of the pod, and `fields` those of the container."""
    return {"containers": [container(script, fields)], "terminationGracePeriodSeconds": 2, **(parse(spec) or {})}


@functools.cache
def _built_in(kubeconfig):
    server, kinds = Server(kubeconfig), {}
    for version in VERSIONS:
        for resource in server.get(_prefix(version)).body["resources"]:
            if "/" not in resource["name"]:
                kinds.setdefault(resource["kind"], (version, resource["name"], resource["namespaced"]))
    return kinds


def _prefix(version):
    return ("/apis/" if "/" in version else "/api/") + version


class Cluster:
    """Not thread-safe. Objects outside the namespace need names that contain `namespace`; they are deleted afterwards."""

    def __init__(self, kubeconfig):
        self.kubeconfig, self.server = kubeconfig, Server(kubeconfig)
        self.namespace = "d" + secrets.token_hex(4)
        self.observations, self.timeouts = {}, []
        self._kinds, self._cleanups, self._aliases = {}, [], {self.namespace: "<namespace>"}

    def __enter__(self):
        self._kinds.update(_built_in(self.kubeconfig))
        nodes = [node for node in self.list("Node") if re.fullmatch(r"h\d", node["metadata"]["name"])]
        self.nodes = [node["metadata"]["name"] for node in nodes]
        self.node_addresses = [at(node, "status.addresses.0.address") for node in nodes]
        for index, (name, address) in enumerate(zip(self.nodes, self.node_addresses)):
            self._aliases.update({name: f"<node{index}>", address: f"<node{index} address>"})
        self.create({"kind": "Namespace", "metadata": {"name": self.namespace}})
        self.until(lambda: self.get("ServiceAccount", "default") and self.get("ConfigMap", "kube-root-ca.crt"))
        return self

    def __exit__(self, *_):
        while self._cleanups:
            self._cleanups.pop()()

    def afterwards(self, cleanup):
        self._cleanups.append(cleanup)

    def serve(self, kind, version, plural, namespaced=True):
        """Registers a custom kind, or another version of a kind, for use by the other methods."""
        self._kinds[kind] = (version, plural, namespaced)

    def path(self, kind, name="", subresource=""):
        version, plural, namespaced = self._kinds[kind]
        return "/".join(filter(None, (_prefix(version), namespaced and f"namespaces/{self.namespace}", plural, name, subresource)))

    def try_create(self, thing):
        """Returns the response. The apiVersion may be omitted."""
        thing = parse(thing)
        kind = thing["kind"]
        answer = self.server.ask("POST", self.path(kind), {"apiVersion": self._kinds[kind][0], **thing})
        name = answer.ok and at(answer.body, "metadata.name")
        if name and not self._kinds[kind][2]:
            self.afterwards(lambda: self.delete(kind, name))
        return answer

    def create(self, thing):
        return _accepted(self.try_create(thing))

    def get(self, kind, name, subresource=""):
        """Returns the object, or None if it does not exist."""
        answer = self.server.get(self.path(kind, name, subresource))
        return None if answer.code == 404 else _accepted(answer)

    def list(self, kind, labels="", fields=""):
        query = urllib.parse.urlencode({"labelSelector": labels, "fieldSelector": fields})
        return _accepted(self.server.get(f"{self.path(kind)}?{query}"))["items"]

    def patch(self, kind, name, patch, subresource="", form=MERGE):
        return _accepted(self.server.ask("PATCH", self.path(kind, name, subresource), parse(patch), form))

    def update(self, kind, name, change, subresource=""):
        """Reads the object, lets `change` modify it in place, and writes it. Retries after a conflict."""
        for _ in range(20):
            thing = self.get(kind, name, subresource)
            change(thing)
            answer = self.server.ask("PUT", self.path(kind, name, subresource), thing)
            if answer.code != 409:
                break
        return _accepted(answer)

    def delete(self, kind, name, **options):
        """Returns the response."""
        return self.server.ask("DELETE", self.path(kind, name), options)

    def evict(self, pod):
        return self.server.ask("POST", self.path("Pod", pod, "eviction"), {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})

    def pod(self, name, script=FOREVER, spec=None, fields=None, metadata=None):
        return self.create({"kind": "Pod", "metadata": {"name": name, **(parse(metadata) or {})}, "spec": pod_spec(script, spec, fields)})

    def output(self, script, spec=None, fields=None, name="output"):
        """Runs a script in a pod to completion and returns its log."""
        self.pod(name, script, {"restartPolicy": "Never", **(parse(spec) or {})}, fields)
        self.phase(name, "Succeeded", "Failed")
        return self.logs(name)

    def logs(self, pod, **query):
        return self.server.get(f"{self.path('Pod', pod, 'log')}?{urllib.parse.urlencode(query)}", accept="*/*", raw=True).body

    def exec(self, pod, script, container_name="c"):
        return self.kubectl("exec", pod, "-c", container_name, "--", "sh", "-c", script).stdout

    def kubectl(self, *arguments, stdin=None):
        command = [KUBECTL, "--kubeconfig", self.kubeconfig, "--cache-dir", self.kubeconfig + ".cache", "-n", self.namespace, *arguments]
        return subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=120 * PATIENCE, check=False)

    def events(self, name, reason=""):
        return self.list("Event", fields=f"involvedObject.name={name}" + (f",reason={reason}" if reason else ""))

    def until(self, check, seconds=90):
        """Returns the first true value of `check`. A timeout is reported, and the scenario continues with the last value."""
        end, pause = time.monotonic() + seconds * PATIENCE, 0.1
        while not (value := check()):
            if time.monotonic() > end:
                caller = next(frame for frame in reversed(traceback.extract_stack()) if frame.filename != __file__)
                self.timeouts.append(f"  timed out at {pathlib.Path(caller.filename).name}:{caller.lineno}: {caller.line}")
                break
            time.sleep(pause)
            pause = min(1, pause * 1.5)
        return value

    def holds(self, check, seconds):
        """Returns true if `check` stays true for the whole period. Used to verify that something does not happen."""
        end = time.monotonic() + seconds
        while check():
            if time.monotonic() > end:
                return True
            time.sleep(1)
        return False

    def wait_for(self, kind, name, check, seconds=90):
        """Returns the object once it exists and satisfies `check`, or as it is at the timeout."""
        return self.until(lambda: (thing := self.get(kind, name)) and check(thing) and thing, seconds) or self.get(kind, name)

    def phase(self, pod, *phases):
        return self.wait_for("Pod", pod, lambda thing: at(thing, "status.phase") in phases)

    def ready(self, pod):
        return self.wait_for("Pod", pod, lambda thing: condition(thing, "Ready").get("status") == "True")

    def gone(self, kind, name):
        return self.until(lambda: self.get(kind, name) is None)

    def alias(self, text, name):
        """Replaces a value that differs between clusters, such as a pod's address, in later observations."""
        self._aliases[text] = f"<{name}>"

    def observe(self, name, value):
        if name in self.observations:
            raise ValueError(f"the observation {name} already exists")
        text = json.dumps(value)
        for own in sorted(self._aliases, key=len, reverse=True):
            text = re.sub(rf"(?:(?<=\\n)|(?<![0-9A-Za-z])){re.escape(own)}(?![0-9A-Za-z])", self._aliases[own], text)
        text = re.sub(r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", "<uid>", text)
        self.observations[name] = json.loads(re.sub(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z", "<time>", text))


def _accepted(answer):
    if not answer.ok:
        raise Rejected(f"{answer.code}: {at(answer.body, 'message', answer.body)}")
    return answer.body
