"""The status and events of PodDisruptionBudgets."""
from workloads.cluster import condition, parse
from workloads.controllers import APP, ago, await_events, await_pods, await_status, bare_pod, finish, name_of, set_ready, template, workload
from workloads.runner import scenario

KIND = "PodDisruptionBudget"


def budget(c, spec):
    return c.create({"kind": KIND, "metadata": {"name": "b"}, "spec": {"selector": {"matchLabels": APP}, **parse(spec)}})


def status(c, **counts):
    return await_status(c, KIND, "b", check=lambda thing: not thing["status"].get("disruptedPods"), **counts)


def failed(c):
    thing = c.wait_for(KIND, "b", lambda each: condition(each, "DisruptionAllowed").get("reason") == "SyncFailed", 40)
    return [condition(thing, "DisruptionAllowed").get(key) for key in ("status", "message")] + [thing["status"]["disruptionsAllowed"]]


@scenario(quick=True)
def bare_pods(c):
    budget(c, "minAvailable: 2")
    c.observe("no pods", [status(c), await_events(c, "b", "NoPods")])
    pods = [bare_pod(c, name) for name in ("p", "q", "r")]
    set_ready(c, pods[:2])
    finish(c, pods[2])
    c.observe("none to spare", status(c, currentHealthy=2, expectedPods=3))
    c.observe("eviction blocked", c.evict("p").code)
    c.patch(KIND, "b", "spec: {minAvailable: 1}")
    c.observe("one to spare", status(c, disruptionsAllowed=1))
    c.observe("eviction allowed", c.evict("p").code)
    c.observe("evicted", status(c, currentHealthy=1, expectedPods=2))
    c.patch(KIND, "b", "spec: {minAvailable: null, maxUnavailable: 1}")
    c.observe("unmanaged", [status(c), await_events(c, "b", "UnmanagedPods")])
    c.patch(KIND, "b", "spec: {maxUnavailable: null}")
    c.observe("no limit", status(c))


@scenario
def percentages(c):
    workload(c, "Deployment", "replicas: 3")
    pods = await_pods(c, 3)
    set_ready(c, pods)
    budget(c, "minAvailable: 50%")
    c.observe("minAvailable", status(c, currentHealthy=3))
    c.patch(KIND, "b", "spec: {minAvailable: null, maxUnavailable: 50%}")
    c.observe("maxUnavailable", status(c))
    set_ready(c, pods[:2], False)
    c.observe("unready", status(c, currentHealthy=1))
    c.observe("IfHealthyBudget", c.evict(name_of(pods[0])).code)
    c.patch(KIND, "b", "spec: {maxUnavailable: 0, unhealthyPodEvictionPolicy: AlwaysAllow}")
    status(c)
    c.observe("AlwaysAllow", [c.evict(name_of(pod)).code for pod in pods[1:]])


@scenario
def custom_controller(c):
    group = c.namespace + ".example"
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}},
               "subresources": {"scale": {"specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas"}}}
    c.create({"kind": "CustomResourceDefinition", "metadata": {"name": "herds." + group},
              "spec": {"group": group, "scope": "Namespaced", "names": {"kind": "Herd", "plural": "herds"}, "versions": [version]}})
    c.serve("Herd", group + "/v1", "herds")
    c.until(lambda: c.try_create("{kind: Herd, metadata: {name: h}, spec: {replicas: 2}}").ok)
    owner = {"apiVersion": group + "/v1", "kind": "Herd", "name": "h", "uid": c.get("Herd", "h")["metadata"]["uid"], "controller": True}
    set_ready(c, [bare_pod(c, name, {"ownerReferences": [owner]}) for name in "pq"])
    budget(c, "maxUnavailable: 1")
    c.wait_for(KIND, "b", lambda thing: thing["status"].get("expectedPods"), 120)
    c.observe("status", status(c, disruptionsAllowed=1))
    c.observe("evictions", [c.evict(name).code for name in "pq"])


@scenario
def controller_without_scale(c):
    c.create({"kind": "Job", "metadata": {"name": "w"}, "spec": {"template": template(spec="restartPolicy: Never")}})
    set_ready(c, await_pods(c, 1))
    budget(c, "maxUnavailable: 1")
    c.observe("status", failed(c))
    c.observe("events", await_events(c, "b", "CalculateExpectedPodCountFailed"))


@scenario
def stale_disruption_target(c):
    bare_pod(c, "p")
    c.patch("Pod", "p", {"status": {"conditions": [{"type": "DisruptionTarget", "status": "True", "reason": "Test", "lastTransitionTime": ago(600)}]}}, "status")
    pod = c.wait_for("Pod", "p", lambda thing: condition(thing, "DisruptionTarget")["status"] == "False", 40)
    c.observe("condition", condition(pod, "DisruptionTarget"))
