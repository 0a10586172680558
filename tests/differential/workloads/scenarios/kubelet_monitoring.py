"""The kubelet's paths, and the labels and JSON fields that monitoring programs read there."""
import json
import re

from workloads.runner import scenario


def _read(c, path):
    return c.server.get(f"/api/v1/nodes/{c.nodes[0]}/proxy/{path}", accept="*/*", raw=True)


def _start_pod(c):
    c.pod("p", spec={"nodeName": c.nodes[0], "automountServiceAccountToken": False},
          fields={"resources": {"limits": {"cpu": "500m", "memory": "64Mi"}}, "readinessProbe": {"exec": {"command": ["true"]}}})
    c.ready("p")


def _fields(value, path, found):
    """Collects the names of the scalar fields of each object, by its path."""
    for each in value if isinstance(value, list) else [value]:
        for name, field in each.items():
            if isinstance(field, (dict, list)):
                _fields(field, f"{path}.{name}", found)
            else:
                found.setdefault(path, set()).add(name)
    return found


@scenario
def paths(c):
    for path in ("healthz", "healthz/ping", "healthz/log", "healthz/syncloop", "pods", "runningpods/", "configz", "logs/", "metrics", "metrics/cadvisor",
                 "metrics/probes", "metrics/resource", "metrics/slis", "metrics/other", "stats/summary", "stats/summary?only_cpu_and_memory=true",
                 "stats/other", "spec", "other"):
        answer = _read(c, path)
        c.observe(path, [answer.code, answer.ok and answer.headers.get("content-type", "").split(";")[0]])


@scenario
def label_sets(c):
    def series(path):
        found = {}
        for name, labels in re.findall(r"(?m)^(\w+)\{(.*)\} ", _read(c, path).body):
            # The disks in use depend on the page cache.
            if f'namespace="{c.namespace}"' in labels and not re.match("container_(fs|blkio)_", name):
                # Prometheus drops a label with an empty value.
                found.setdefault(name, set()).update(re.findall(r'(\w+)="[^"]', labels))
        return found
    _start_pod(c)
    for path, last in (("metrics/cadvisor", "container_cpu_usage_seconds_total"), ("metrics/resource", "container_cpu_usage_seconds_total"),
                       ("metrics/probes", "prober_probe_total")):
        c.until(lambda: "container" in series(path).get(last, ()))
        for name, labels in series(path).items():
            c.observe(f"{path} {name}", sorted(labels))


@scenario
def summary_fields(c):
    def fields():
        summary = json.loads(_read(c, "stats/summary").body)
        return _fields([pod for pod in summary["pods"] if pod["podRef"]["namespace"] == c.namespace], "pod", _fields(summary["node"], "node", {}))
    _start_pod(c)
    # Upstream has these only after cAdvisor's second sample.
    late = {"pod.cpu": "usageNanoCores", "pod.containers.cpu": "usageNanoCores", "pod.containers.memory": "pageFaults", "pod.process_stats": "process_count"}
    c.until(lambda: all(name in fields().get(path, ()) for path, name in late.items()), 150)
    for path, names in fields().items():
        c.observe(path, sorted(names))


@scenario
def pod_list(c):
    _start_pod(c)
    listed = json.loads(_read(c, "pods").body)
    c.observe("list", {**listed, "items": None})
    pod = next(pod for pod in listed["items"] if pod["metadata"]["namespace"] == c.namespace)
    c.observe("annotations", pod["metadata"].get("annotations"))
