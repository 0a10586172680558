"""Query options as clients in other languages spell them."""
import json
import urllib.parse

from workloads.cluster import at
from workloads.runner import scenario
from workloads.websocket import WebSocket

BOOLEANS = ("True", "TRUE", "1", "t", "yes", "", "False", "FALSE", "0", "f", "no", "false&OPTION=true", "true&OPTION=false")
NUMBERS = ("1", "01", "%2B1", "1.0", "1e0", "0x1", "%201", "", "None", "-1", "0", "99999999999999999999", "1&OPTION=2")


def _each(c, option, values, request):
    for value in values:
        query = f"{option}={value.replace('OPTION', option)}"
        c.observe(query, request(query))


def _map(c, name=""):
    metadata = {"name": name} if name else {"generateName": "m-", "finalizers": ["example.com/keep"]}
    return c.create({"kind": "ConfigMap", "metadata": {**metadata, "labels": {"own": "yes"}}, "data": {"a": "1"}})


@scenario
def reads(c):
    def listed(query):
        answer = c.server.get(f"{c.path('ConfigMap')}?{query}&labelSelector=own&timeoutSeconds=1", raw=True)
        if not answer.ok:
            return answer.code
        return "watch" if answer.body.startswith('{"type"') else [len(json.loads(answer.body)["items"]), answer.body.count("\n") > 1]
    for name in "abc":
        _map(c, name)
    for option in ("watch", "pretty", "allowWatchBookmarks", "sendInitialEvents"):
        _each(c, option, BOOLEANS, listed)
    for option in ("limit", "timeoutSeconds"):
        _each(c, option, NUMBERS, listed)
    _each(c, "timeout", ("30s", "30", "1m30s", "0", "", "30S"), listed)
    _each(c, "resourceVersion", ("", "None", "-1"), listed)
    _each(c, "resourceVersionMatch", ("", "notolderthan&resourceVersion=1"), listed)
    _each(c, "continue", ("", "None"), listed)
    _each(c, "labelSelector", ("own=yes", "own%3D%3Dyes", "own+in+(yes,no)", "own%20in%20%28yes%29", "own,", "own&OPTION=other"), listed)
    _each(c, "fieldSelector", ("", "metadata.name=a", "metadata.name%3D%3Da", "metadata.name!=a", "metadata.name=a,", "metadata.name+=+a"), listed)
    _each(c, "Limit", ("1",), listed)


@scenario
def writes(c):
    def apply(query):
        body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"a": "2"}}
        return c.server.ask("PATCH", f"{c.path('ConfigMap', 'a')}?{query}&fieldManager=other&dryRun=All", body, "application/apply-patch+yaml").code

    def create(query):
        answer = c.server.ask("POST", f"{c.path('ConfigMap')}?{query}", {"metadata": {"generateName": "m-"}, "unknown": 1})
        return [answer.code, len(answer.warnings), answer.ok and c.get("ConfigMap", answer.body["metadata"]["name"]) is not None]

    def delete(query):
        name = _map(c)["metadata"]["name"]
        answer = c.server.ask("DELETE", f"{c.path('ConfigMap', name)}?{query}")
        c.patch("ConfigMap", name, {"metadata": {"finalizers": None}})
        return [answer.code, at(answer.body, "metadata.finalizers")]
    _map(c, "a")
    _each(c, "force", BOOLEANS, apply)
    _each(c, "dryRun", ("All", "all", "True", "", "All&OPTION=All", "All,All"), create)
    _each(c, "fieldValidation", ("Strict", "strict", "Ignore", ""), create)
    _each(c, "fieldManager", ("", "a+b", "%C3%A4", "%0A"), create)
    _each(c, "orphanDependents", BOOLEANS, delete)
    _each(c, "propagationPolicy", ("Orphan", "orphan", "Foreground", ""), delete)
    _each(c, "gracePeriodSeconds", NUMBERS, delete)


@scenario
def logs(c):
    def read(query):
        answer = c.server.get(f"{c.path('Pod', 'p', 'log')}?{query}", accept="*/*", raw=True)
        return [answer.code, answer.ok and len(answer.body)]
    c.output("echo one; echo two; echo three", name="p")
    for option in ("timestamps", "previous", "follow", "insecureSkipTLSVerifyBackend"):
        _each(c, option, BOOLEANS, read)
    for option in ("tailLines", "limitBytes"):
        _each(c, option, NUMBERS, read)
    _each(c, "sinceSeconds", ("3600", "3600.0", "", "0"), read)
    times = ("2020-01-01T00:00:00Z", "2020-01-01T00:00:00.123456+02:00", "2020-01-01 00:00:00+00:00", "2020-01-01T00:00:00", "2020-01-01", "", "null")
    _each(c, "sinceTime", [urllib.parse.quote(time) for time in times], read)
    _each(c, "container", ("", "c", "C"), read)


@scenario
def exec_streams(c):
    def run(query):
        results = []
        for protocol in ("v4.channel.k8s.io", "v5.channel.k8s.io"):
            script = urllib.parse.quote("echo out; echo err >&2; sleep 0.3")
            with WebSocket(c.server, f"{c.path('Pod', 'p', 'exec')}?{query}&stdout=1&command=sh&command=-c&command={script}", protocol) as socket:
                results.append([socket.code, {channel: text for channel, text in socket.channels().items() if channel != 3}])
        return results
    c.pod("p")
    c.ready("p")
    values = ("True", "yes", "", "False", "0")
    for option in ("stdin", "stdout", "stderr"):
        _each(c, option, values, run)
    # Without an input stream, a terminal can lose its output on both clusters.
    _each(c, "tty", values, lambda query: run(query + "&stdin=1"))
