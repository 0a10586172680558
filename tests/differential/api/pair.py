"""Sends requests to upstream and Kvorum, and counts the matching and differing responses."""
import collections
import concurrent.futures
import json
import time

import intended
from api import compare
from client import Answer

NAMESPACE = "apidiff"
MERGE = "application/merge-patch+json"


def prefix(api_version):
    return ("/apis/" if "/" in api_version else "/api/") + api_version


class Pair:
    def __init__(self, upstream, kvorum, log):
        self.servers = self.upstream, self.kvorum = upstream, kvorum
        self.log = log
        self.tally = collections.defaultdict(collections.Counter)
        self.left_out = 0
        self.unexpected = 0
        self.section = None
        self._resources = {}
        self._stored = []
        self._thread = concurrent.futures.ThreadPoolExecutor(1)

    def resources(self, api_version):
        """Returns upstream's resources and subresources of one group and version."""
        if not self._resources.get(api_version):
            answer = self.upstream.get(prefix(api_version))
            self._resources[api_version] = answer.body.get("resources", []) if answer.ok else []
        return self._resources[api_version]

    def resource(self, thing):
        return next((entry for entry in self.resources(thing["apiVersion"]) if entry["kind"] == thing["kind"] and "/" not in entry["name"]), None)

    def collection(self, thing):
        resource = self.resource(thing)
        return f"{prefix(thing['apiVersion'])}{f'/namespaces/{NAMESPACE}' if resource['namespaced'] else ''}/{resource['name']}"

    def path(self, thing):
        return f"{self.collection(thing)}/{thing['metadata']['name']}"

    def each(self, ask):
        """Calls `ask` for both servers concurrently."""
        theirs = self._thread.submit(ask, self.upstream)
        try:
            ours = ask(self.kvorum)
        finally:
            concurrent.futures.wait([theirs])
        return [theirs.result(), ours]

    def both(self, *request, **options):
        return self.each(lambda server: server.ask(*request, **options))

    def case(self, name, *request, view=None, **options):
        """Sends the same request to both servers. `view` selects the part of a successful response to compare."""
        answers = self.both(*request, **options)
        self.count(name, [viewed(answer, view) for answer in answers], sent=request)
        return answers

    def fact(self, name, theirs, ours):
        self.count(name, [Answer(200, theirs), Answer(200, ours)])

    def count(self, name, answers, known=(), sent=None):
        """Counts one case and returns its differences; those at or below the paths in `known` are already counted."""
        if intended.explains_case(name, *answers):
            self.left_out += 1
            return []
        verdict, details = compare.judge(*answers, lambda found: found[0].startswith(tuple(known)) or intended.explains(name, *found))
        self.tally[self.section][verdict] += 1
        self.unexpected += verdict != compare.SAME and not intended.is_known_bug(name)
        if self.log and verdict != compare.SAME:
            entry = {"section": self.section, "case": name, "verdict": verdict, "codes": [answer.code for answer in answers], "details": details,
                     "upstream": _gist(answers[0]), "kvorum": _gist(answers[1]), "sent": str(sent)[:3000]}
            print(json.dumps(entry), file=self.log, flush=True)
        return details

    def store(self, thing):
        """Creates the object on both servers, without a dry run. `clear` deletes it."""
        answers = self.both("POST", self.collection(thing), thing)
        self._stored += [(server, self.path(thing)) for server, answer in zip(self.servers, answers) if answer.ok]
        return answers

    def define(self, definition):
        """Stores a CustomResourceDefinition and waits until both serve it."""
        answers, spec = self.store(definition), definition["spec"]
        if all(answer.ok for answer in answers):
            for version in (f"{spec['group']}/{entry['name']}" for entry in spec["versions"] if entry["served"]):
                self.wait(lambda server: _serves(server, version, spec["names"]["plural"]))
                self._resources.pop(version, None)
        return answers

    def wait(self, condition, seconds=60):
        """Waits until `condition(server)` is true for both."""
        self.each(lambda server: server.wait(condition, seconds))

    def settle(self, path):
        """Waits until the object has been unchanged for half a second, so that controllers and admission caches are up to date."""
        seen = {}

        def is_unchanged(server):
            version = server.get(path).body.get("metadata", {}).get("resourceVersion")
            if seen.get(server, ("",))[0] != version:
                seen[server] = version, time.monotonic()
            return time.monotonic() - seen[server][1] > 0.5
        self.wait(is_unchanged)

    def clear(self):
        while self._stored:
            server, path = self._stored.pop()
            server.wait(lambda live: _remove(live, path))
        self._resources.clear()

    def run(self, section, step):
        """Deletes the objects that a section stored, so that each section can be recorded and run on its own."""
        self.section = section
        self.upstream.begin(section)
        self.wait(_provide_namespace)
        try:
            step(self)
        finally:
            self.clear()
        self.upstream.end(section)


def _provide_namespace(server):
    server.ask("POST", "/api/v1/namespaces", {"metadata": {"name": NAMESPACE}})
    return all(server.get(f"/api/v1/namespaces/{NAMESPACE}/{path}").ok for path in ("serviceaccounts/default", "configmaps/kube-root-ca.crt"))


def _serves(server, version, plural):
    discovery = server.get(prefix(version))
    return discovery.ok and any(entry["name"] == plural for entry in discovery.body["resources"]) and server.get(f"{prefix(version)}/{plural}").ok


def _remove(server, path):
    server.ask("DELETE", path, {"gracePeriodSeconds": 0, "propagationPolicy": "Background"})
    if "customresourcedefinitions" not in path and server.get(path).ok:
        server.ask("PATCH", path, {"metadata": {"finalizers": None}}, MERGE)
    return not server.get(path).ok


def viewed(answer, view):
    if not view or not answer.ok:
        return answer
    try:
        return Answer(answer.code, view(answer), answer.warnings)
    except (KeyError, IndexError, TypeError, ValueError, AttributeError):
        return Answer(answer.code, {"unexpected": str(answer.body)[:300]}, answer.warnings)


def _gist(answer):
    if answer.ok:
        return answer.warnings
    return str(answer.body.get("message") if isinstance(answer.body, dict) else answer.body)[:1200]
