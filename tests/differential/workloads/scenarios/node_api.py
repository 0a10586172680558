"""The API operations that the conformance tests of sig-node require, and taint-based eviction."""
import json

from workloads.cluster import at, condition, pod_spec
from workloads.runner import scenario

UNSCHEDULED = {"schedulerName": "nobody"}


def given_part(value, given):
    """Omits the fields that controllers add, such as a node's pod CIDR."""
    return {key: value[key] for key in given} if isinstance(given, dict) else value


def life_cycle(c, kind, fields, change):
    """Creates three objects; reads, patches, replaces, lists, watches and deletes them."""
    names, selector = [f"{c.namespace}-{index}" for index in range(3)], f"labelSelector=test%3D{c.namespace}"
    created = [c.create({"kind": kind, "metadata": {"name": name, "labels": {"test": c.namespace}}, **fields}) for name in names]

    def listed():
        return [each["metadata"]["name"] for each in c.list(kind, f"test={c.namespace}")]
    c.observe("listed", listed())
    read = c.get(kind, names[0])
    c.observe("read", {key: given_part(read[key], given) == given_part(created[0][key], given) for key, given in fields.items()})
    patched = c.patch(kind, names[0], {**change, "metadata": {"labels": {"patched": "yes"}}})
    c.observe("patched", [patched["metadata"]["labels"]["patched"], {key: patched[key] for key in change}])
    replaced = c.update(kind, names[0], lambda thing: thing["metadata"].update(annotations={"replaced": "yes"}))
    c.observe("replaced", replaced["metadata"]["annotations"]["replaced"])
    c.delete(kind, names[0])
    c.observe("deleted", c.gone(kind, names[0]))
    c.observe("collection deleted", c.server.ask("DELETE", f"{c.path(kind)}?{selector}", {}).code)
    c.observe("none left", c.until(lambda: not listed()))
    since = created[-1]["metadata"]["resourceVersion"]
    watched = c.server.get(f"{c.path(kind)}?{selector}&watch=1&timeoutSeconds=1&resourceVersion={since}", raw=True).body
    c.observe("watched", sorted({json.loads(line)["type"] for line in watched.splitlines()}))


@scenario
def config_maps(c):
    life_cycle(c, "ConfigMap", {"data": {"a": "1"}}, {"data": {"a": "2"}})
    c.observe("empty key", c.try_create({"kind": "ConfigMap", "metadata": {"name": "x"}, "data": {"": "1"}}).code)


@scenario
def secrets(c):
    life_cycle(c, "Secret", {"data": {"a": "MQ=="}}, {"data": {"a": "Mg=="}})
    c.observe("empty key", c.try_create({"kind": "Secret", "metadata": {"name": "x"}, "data": {"": "MQ=="}}).code)


@scenario
def leases(c):
    spec = {"holderIdentity": "a", "leaseDurationSeconds": 30, "leaseTransitions": 0, "renewTime": "2026-01-02T03:04:05.000006Z"}
    life_cycle(c, "Lease", {"spec": spec}, {"spec": {"holderIdentity": "b", "leaseTransitions": 1}})


@scenario
def pod_templates(c):
    life_cycle(c, "PodTemplate", {"template": {"spec": pod_spec()}}, {})


@scenario
def pods(c):
    life_cycle(c, "Pod", {"spec": pod_spec(spec=UNSCHEDULED)}, {})


@scenario(exclusive=True)
def nodes(c):
    life_cycle(c, "Node", {"spec": {"unschedulable": True}}, {})


@scenario
def runtime_classes(c):
    life_cycle(c, "RuntimeClass", {"handler": "runc"}, {})
    c.observe("discovery", [each["verbs"] for each in c.server.get("/apis/node.k8s.io/v1").body["resources"]])

    def attempt(name, runtime_class):
        return c.try_create({"kind": "Pod", "metadata": {"name": name}, "spec": pod_spec(spec={"runtimeClassName": runtime_class})})
    c.observe("missing class", attempt("missing", "none").code)
    c.observe("deleted class", attempt("deleted", c.namespace + "-0").code)
    for name, fields in (("plain", {}), ("overhead", {"overhead": {"podFixed": {"cpu": "10m", "memory": "1Mi"}}})):
        c.create({"kind": "RuntimeClass", "metadata": {"name": f"{c.namespace}-{name}"}, "handler": "runc", **fields})
        c.until(lambda name=name: attempt(name, f"{c.namespace}-{name}").ok)
        pod = c.wait_for("Pod", name, lambda thing: condition(thing, "PodScheduled").get("status") == "True")
        c.observe(name, [at(pod, "spec.overhead"), condition(pod, "PodScheduled")["status"]])


@scenario
def running_pod_is_deleted(c):
    c.pod("p", metadata="labels: {a: b}")
    since = c.ready("p")["metadata"]["resourceVersion"]
    c.delete("Pod", "p", gracePeriodSeconds=30)
    c.gone("Pod", "p")
    watched = c.server.get(f"{c.path('Pod')}?labelSelector=a%3Db&watch=1&timeoutSeconds=1&resourceVersion={since}", raw=True).body
    last = json.loads(watched.splitlines()[-1])
    metadata = last["object"]["metadata"]
    c.observe("last event", [last["type"], metadata["deletionTimestamp"], metadata["deletionGracePeriodSeconds"], last["object"]["status"]["phase"]])
    c.observe("listed", c.list("Pod", "a=b"))


@scenario(exclusive=True)
def no_execute_taint(c):
    """Uses a Node without a kubelet, so that no other pod is evicted."""
    node, taint = c.namespace, {"key": "a.example/evict", "effect": "NoExecute"}
    c.create({"kind": "Node", "metadata": {"name": node}})
    for name, seconds in (("short", 1), ("longer", 7), ("spared", 14)):
        c.pod(name, spec={"nodeName": node, "tolerations": [{**taint, "operator": "Exists", "tolerationSeconds": seconds}]})
        c.afterwards(lambda name=name: c.delete("Pod", name, gracePeriodSeconds=0))

    def evicted():
        staying = {pod["metadata"]["name"] for pod in c.list("Pod") if "deletionTimestamp" not in pod["metadata"]}
        return sorted({"short", "longer", "spared"} - staying)
    c.patch("Node", node, {"spec": {"taints": [taint]}})
    c.observe("first", c.until(evicted))
    c.observe("second", c.until(lambda: len(names := evicted()) > 1 and names))
    c.patch("Node", node, {"spec": {"taints": None}})
    c.observe("removing the taint cancels the eviction", c.holds(lambda: "spared" not in evicted(), 9))
