"""The Node object, and the logs and other data that the kubelet serves."""
import json
import re
import urllib.parse

from workloads.cluster import at, container
from workloads.pod_status import container_status, stopped, wait_for_container
from workloads.runner import scenario


@scenario(quick=True)
def node_status(c):
    node = c.get("Node", c.nodes[1])
    status = node["status"]
    for each in status["conditions"]:
        if each["type"] in ("MemoryPressure", "DiskPressure", "PIDPressure", "Ready"):
            c.observe(each["type"], each)
    c.observe("resources", [sorted(name for name in status[key] if "/" not in name and "hugepages" not in name) for key in ("capacity", "allocatable")])
    c.observe("pods", [status[key]["pods"] for key in ("capacity", "allocatable")])
    c.observe("addresses", status["addresses"])
    c.observe("endpoints", status["daemonEndpoints"])
    c.observe("labels", [node["metadata"]["labels"].get(name) for name in ("kubernetes.io/hostname", "kubernetes.io/os", "beta.kubernetes.io/os")])
    lease = c.server.get(f"/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{c.nodes[1]}").body
    c.observe("lease", [lease["spec"], lease["metadata"]["ownerReferences"]])


@scenario
def log_options(c):
    def read(pod="p", **query):
        answer = c.server.get(f"{c.path('Pod', pod, 'log')}?{urllib.parse.urlencode(query)}", accept="*/*", raw=True)
        return answer.body if answer.ok else [answer.code, json.loads(answer.body)["message"]]
    c.pod("p", "seq 1 5; head -c 20000 /dev/zero | tr '\\0' x; echo; printf last", "restartPolicy: Never")
    c.pod("waiting", fields={"image": "missing:1", "imagePullPolicy": "Never"})
    c.pod("failed", spec={"restartPolicy": "Never", "initContainers": [container("false", name="init")]})
    stopped(c, "p")
    c.observe("line lengths", [len(line) for line in read().split("\n")])
    for title, query in {"tail": {"tailLines": 1}, "no tail": {"tailLines": 0}, "limit": {"limitBytes": 3}, "future": {"sinceTime": "2100-01-01T00:00:00Z"},
                         "past": {"sinceSeconds": 3600, "limitBytes": 4}, "follow": {"follow": "true", "tailLines": 1},
                         "previous": {"previous": "true"}}.items():
        c.observe(title, read(**query))
    c.observe("timestamps", re.sub(r"\d", "0", read(timestamps="true").split("\n")[0]))
    wait_for_container(c, "waiting", "state.waiting.reason", "ErrImageNeverPull")
    c.observe("waiting", read("waiting"))
    stopped(c, "failed")
    c.observe("initializing", read("failed", container="c"))


@scenario
def endpoints_of_the_kubelet(c):
    def read(path):
        return c.server.get(f"/api/v1/nodes/{c.nodes[0]}/proxy/{path}", accept="*/*", raw=True)
    c.pod("p", spec={"nodeName": c.nodes[0]})
    identifier = container_status(c.ready("p"))["containerID"]
    c.observe("healthz", read("healthz").body)
    listed = json.loads(read("pods").body)
    own = [pod for pod in listed["items"] if pod["metadata"]["namespace"] == c.namespace]
    c.observe("pods", [listed["kind"], [(at(pod, "status.phase"), container_status(pod)["containerID"] == identifier) for pod in own]])
    c.observe("configz", list(json.loads(read("configz").body)))
