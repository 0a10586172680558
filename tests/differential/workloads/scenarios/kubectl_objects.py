"""Everyday kubectl commands that read and change objects."""
import http.client
import json
import re
import socket
import tempfile

from workloads.cluster import at, pod_spec
from workloads.commands import background, outcome, run
from workloads.runner import scenario

IDLE = "schedulerName: nobody"
WEB = "mkdir /tmp/w; hostname >/tmp/w/index.html; httpd -p 8080 -h /tmp/w; trap 'exit 0' TERM; sleep 3600 & wait"


def _deployment(image="busybox", spec=IDLE, **fields):
    return json.dumps({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "d"}, "spec": {
        "selector": {"matchLabels": {"app": "d"}}, **fields,
        "template": {"metadata": {"labels": {"app": "d"}}, "spec": pod_spec(spec=spec, fields={"image": image})}}})


def _controller(replicas, spec=None):
    return json.dumps({"apiVersion": "v1", "kind": "ReplicationController", "metadata": {"name": "rc"}, "spec": {
        "replicas": replicas, "template": {"metadata": {"labels": {"app": "rc"}}, "spec": pod_spec(WEB, spec)}}})


def _headings(text):
    return re.findall(r"^(\w[\w -]*):", text, re.MULTILINE)


@scenario
def cluster_information(c):
    c.observe("api-versions", "v1" in run(c, "api-versions").split())
    c.observe("cluster-info", re.sub(r"\x1b\[[\d;]*m", "", run(c, "cluster-info")).split(" at ")[0])
    version = json.loads(run(c, "version", "-o", "json"))["serverVersion"]
    c.observe("version", {name: bool(version[name]) for name in ("major", "minor", "gitVersion", "gitCommit", "buildDate", "platform")})


@scenario
def proxy_on_port_zero(c):
    with background(c, "proxy", "--port=0") as process:
        connection = http.client.HTTPConnection(process.stdout.readline().split()[-1], timeout=30)
        connection.request("GET", "/api/")
        c.observe("versions", json.load(connection.getresponse())["versions"])


@scenario
def proxy_on_a_unix_socket(c):
    with tempfile.TemporaryDirectory() as directory, background(c, "proxy", f"--unix-socket={directory}/s") as process, socket.socket(socket.AF_UNIX) as unix:
        process.stdout.readline()
        unix.connect(directory + "/s")
        connection = http.client.HTTPConnection("localhost")
        connection.sock = unix
        connection.request("GET", "/api")
        c.observe("versions", json.load(connection.getresponse())["versions"])


@scenario
def diff(c):
    run(c, "apply", "-f", "-", stdin=_deployment())
    c.wait_for("Deployment", "d", lambda thing: at(thing, "status.unavailableReplicas") and at(thing, "status.updatedReplicas"))
    c.observe("unchanged", outcome(c, "diff", "-f", "-", stdin=_deployment()))
    for flags in ([], ["--server-side", "--force-conflicts"]):
        code, output, _ = outcome(c, "diff", *flags, "-f", "-", stdin=_deployment("nginx"))
        c.observe(f"changed {flags}", [code, [line for line in output.splitlines() if re.match(r"[-+] +(image|generation)", line)]])


@scenario
def apply(c):
    for title, manifest in (("created", _deployment(minReadySeconds=3)), ("again", _deployment(minReadySeconds=3)), ("field removed", _deployment())):
        c.observe(title, [run(c, "apply", "-f", "-", stdin=manifest), at(c.get("Deployment", "d"), "spec.minReadySeconds")])
    c.observe("unknown field", outcome(c, "create", "-f", "-", stdin=_deployment(replica=2)))
    c.observe("invalid", outcome(c, "apply", "-f", "-", stdin=_deployment(replicas=-1)))


@scenario
def label_annotate_and_patch(c):
    run(c, "create", "-f", "-", stdin=_controller(1, IDLE))
    pod = c.until(lambda: c.list("Pod"))[0]["metadata"]["name"]
    c.alias(pod, "pod")
    c.observe("label", [run(c, "label", "pod", pod, "tier=web"), run(c, "get", "pods", "-l", "tier=web", "-o", "name")])
    c.observe("label removed", [run(c, "label", "pod", pod, "tier-"), run(c, "get", "pods", "-l", "tier", "-o", "name")])
    run(c, "patch", "pod", pod, "-p", '{"metadata":{"annotations":{"x":"y"}}}')
    run(c, "annotate", "pod", pod, "z=1")
    c.observe("annotations", at(c.get("Pod", pod), "metadata.annotations"))


@scenario
def run_dry_run_and_replace(c):
    c.observe("run", run(c, "run", "p", "--image=busybox", "--image-pull-policy=IfNotPresent", "--restart=Never", "--command", "--", "true"))
    c.observe("image", at(c.phase("p", "Succeeded"), "spec.containers.0.image"))
    patched = run(c, "patch", "pod", "p", "--dry-run=server", "-p", '{"spec":{"containers":[{"name":"p","image":"nginx"}]}}', "-o", "jsonpath={..containers[0].image}")
    c.observe("dry run", [patched, at(c.get("Pod", "p"), "spec.containers.0.image")])
    pod = json.loads(run(c, "get", "pod", "p", "-o", "json"))
    pod["spec"]["containers"][0]["image"] = "nginx"
    del pod["metadata"]["resourceVersion"]
    c.observe("replace", [run(c, "replace", "-f", "-", stdin=json.dumps(pod)), at(c.get("Pod", "p"), "spec.containers.0.image")])


@scenario
def expose(c):
    run(c, "create", "-f", "-", stdin=_controller(1))
    run(c, "expose", "rc", "rc", "--name=one", "--port=1234", "--target-port=8080")
    run(c, "expose", "service", "one", "--name=two", "--port=2345", "--target-port=8080")
    for name in ("one", "two"):
        endpoints = c.wait_for("Endpoints", name, lambda thing: at(thing, "subsets.0.addresses"))
        c.observe(name, [at(c.get("Service", name), "spec.ports"), at(endpoints, "subsets.0.ports")])


@scenario
def scale_a_replication_controller(c):
    run(c, "create", "-f", "-", stdin=_controller(2))
    for step, replicas in enumerate((2, 1, 2)):
        run(c, "scale", "rc", "rc", f"--replicas={replicas}", "--timeout=2m")
        c.until(lambda wanted=replicas: [at(pod, "status.phase") for pod in c.list("Pod")] == ["Running"] * wanted)
        c.observe(f"step {step}", len(c.list("Pod")))
    c.observe("delete", run(c, "delete", "rc", "rc"))
    c.observe("pods are gone", c.until(lambda: not c.list("Pod")))


@scenario
def describe(c):
    run(c, "create", "-f", "-", stdin=_controller(1, {"nodeName": c.nodes[0]}))
    run(c, "expose", "rc", "rc", "--port=8080")
    pod = c.until(lambda: c.list("Pod"))[0]["metadata"]["name"]
    c.alias(pod, "pod")
    c.alias(c.ready(pod)["status"]["podIP"], "pod address")
    c.alias(c.get("Service", "rc")["spec"]["clusterIP"], "cluster IP")
    c.until(lambda: c.events(pod, "Started") and at(c.list("EndpointSlice"), "0.endpoints.0.conditions.ready"))
    text = run(c, "describe", "pod", pod)
    c.observe("pod", [_headings(text), re.findall(r"^ *(?:Node|Status|Controlled By|State|Ready|Restart Count|QoS Class):.*", text, re.MULTILINE)])
    c.observe("pod events", sorted(re.findall(r"^  Normal +(\w+) +\w+ +(\S+)", text, re.MULTILINE)))
    c.observe("controller", run(c, "describe", "rc", "rc", "--show-events=false"))
    c.observe("service", run(c, "describe", "service", "rc", "--show-events=false"))
    c.observe("namespace", run(c, "describe", "namespace", c.namespace))
    c.observe("node", [each for each in _headings(run(c, "describe", "node", c.nodes[0])) if each not in ("ProviderID", "PodCIDR", "PodCIDRs")])


@scenario
def application_with_two_tiers(c):
    store = ("mkdir -p /tmp/w/cgi-bin; cd /tmp/w; printf '#!/bin/sh\\necho \"$QUERY_STRING\" >/tmp/w/entry; echo; echo stored\\n' >cgi-bin/set; "
             "chmod +x cgi-bin/set; exec httpd -f -p 8080")
    front = ("mkdir -p /tmp/w/cgi-bin; cd /tmp/w; printf '#!/bin/sh\\necho; timeout 5 wget -qO- \"http://store$PATH_INFO?$QUERY_STRING\"\\n' >cgi-bin/store; "
             "chmod +x cgi-bin/store; exec httpd -f -p 8080")
    items = []
    for name, script in (("store", store), ("front", front)):
        labels = {"app": name}
        items += [{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name},
                   "spec": {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod_spec(script)}}},
                  {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": {"selector": labels, "ports": [{"port": 80, "targetPort": 8080}]}}]
    manifest = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    c.observe("create", run(c, "create", "-f", "-", stdin=manifest))
    c.until(lambda: c.server.get(c.path("Service", "front", "proxy/cgi-bin/store/cgi-bin/set?hello")).body == "stored\n")
    c.observe("entry", c.server.get(c.path("Service", "front", "proxy/cgi-bin/store/entry")).body)
    run(c, "delete", "-f", "-", stdin=manifest)
    c.observe("stopped", c.until(lambda: not c.list("Pod")))


@scenario
def explain(c):
    for field in ("pod.spec.containers.ports", "deployment.spec.strategy", "controllerrevision.data", "service.spec.type", "crd.spec.versions.subresources"):
        c.observe(field, re.findall(r"^(?:KIND|VERSION|FIELD):.*|^  \w+\t<.*", run(c, "explain", field), re.MULTILINE))
    c.observe("OpenAPI v2", re.findall(r"^   \w+\t<.*", run(c, "explain", "pod.spec.containers.ports", "--output=plaintext-openapiv2"), re.MULTILINE))
    c.observe("unknown field", outcome(c, "explain", "pod.spec.none")[0])


@scenario
def rollout(c):
    run(c, "apply", "-f", "-", stdin=_deployment(spec=None))
    for step in (["annotate", "deployment/d", "kubernetes.io/change-cause=first"], ["set", "env", "deployment/d", "A=1"], ["rollout", "undo", "deployment/d"],
                 ["rollout", "restart", "deployment/d"]):
        c.observe(" ".join(step[:2]), [run(c, *step), run(c, "rollout", "status", "deployment/d", "--timeout=110s").splitlines()[-1]])
    c.observe("history", run(c, "rollout", "history", "deployment/d"))
    c.observe("pause", [run(c, "rollout", "pause", "deployment/d"), outcome(c, "rollout", "restart", "deployment/d"), run(c, "rollout", "resume", "deployment/d")])


@scenario
def wait(c):
    c.pod("p")
    c.observe("condition", outcome(c, "wait", "--for=condition=Ready", "pod/p", "--timeout=110s"))
    c.observe("JSONPath", outcome(c, "wait", "--for=jsonpath={.status.phase}=Running", "pod/p"))
    c.observe("timeout", outcome(c, "wait", "--for=condition=Other", "pod/p", "--timeout=1s")[0])
    c.observe("get", [line.split()[:4] for line in run(c, "get", "pod", "p").splitlines()])
    c.delete("Pod", "p")
    c.observe("deletion", outcome(c, "wait", "--for=delete", "pod/p", "--timeout=110s")[0])


@scenario
def auth(c):
    run(c, "create", "rolebinding", "view", "--clusterrole=view", "--user=alice")
    c.until(lambda: c.server.get(c.path("Pod"), headers={"Impersonate-User": "alice"}).ok)
    for question in ("list pods", "get pods --subresource=log", "delete pods", "get secrets", "list pods -A", "get /healthz"):
        c.observe(question, outcome(c, "auth", "can-i", *question.split(), "--as=alice")[:2])
    c.observe("whoami", run(c, "auth", "whoami", "--as=alice", "--as-group=shop"))
    c.observe("forbidden", outcome(c, "get", "secrets", "--as=alice"))


@scenario
def drain_as_a_dry_run(c):
    c.pod("p", metadata={"labels": {"test": c.namespace}})
    node = c.ready("p")["spec"]["nodeName"]
    c.alias(node, "node")
    drain = ["drain", node, "--pod-selector=test=" + c.namespace]
    c.observe("a pod without a controller", outcome(c, *drain, "--dry-run=client")[0])
    for mode in ("client", "server"):
        c.observe(mode, outcome(c, *drain, "--force", "--dry-run=" + mode)[:2])
    c.observe("unchanged", [at(c.get("Node", node), "spec.unschedulable"), at(c.get("Pod", "p"), "metadata.deletionTimestamp")])


@scenario
def generators(c):
    for command in ("create configmap a --from-literal=k=v", "create secret generic a --from-literal=k=v", "create job a --image=busybox",
                    "create cronjob a --image=busybox --schedule=@daily", "create deployment a --image=busybox --port=80", "create quota a --hard=pods=1",
                    "create poddisruptionbudget a --selector=a=b --min-available=1", "create ingress a --rule=a.example/*=a:80",
                    "create service clusterip a --tcp=80:8080 --clusterip=None", "create role a --verb=get --resource=pods"):
        made = json.loads(run(c, *command.split(), "--dry-run=server", "-o", "json"))
        c.observe(command, {name: value for name, value in made.items() if name != "metadata"})
