"""Updates and adoption of DaemonSet pods, and the effect of node taints on pods."""
from workloads.cluster import at, condition
from workloads.controllers import (
    active,
    ago,
    await_events,
    await_pods,
    bare_pod,
    image_of,
    name_of,
    owners,
    remove,
    set_image,
    set_ready,
    template,
    workload,
)
from workloads.runner import scenario
from workloads.scenarios.daemon_sets import pods_of, replacement, revisions, status, target


@scenario
def unready_pods_are_updated_at_once(c):
    workload(c, "DaemonSet")
    await_pods(c, 2)
    set_image(c, "DaemonSet", "two")
    pods_of(c, "two", 2)
    c.observe("status", status(c, updatedNumberScheduled=2))


@scenario
def percentage_rounds_up(c):
    workload(c, "DaemonSet", "updateStrategy: {rollingUpdate: {maxUnavailable: 51%}}")
    set_ready(c, await_pods(c, 2))
    status(c, numberAvailable=2)
    set_image(c, "DaemonSet", "two")
    c.observe("status", status(c, updatedNumberScheduled=2))


@scenario
def min_ready_seconds_delay_the_next_node(c):
    workload(c, "DaemonSet", "minReadySeconds: 600")
    set_ready(c, await_pods(c, 2), since=3600)
    status(c, numberAvailable=2)
    set_image(c, "DaemonSet", "two")
    set_ready(c, pods_of(c, "two", 1))
    c.observe("waiting", [status(c, numberReady=2, updatedNumberScheduled=1), c.holds(lambda: "one" in map(image_of, active(c)), 2)])


@scenario
def surge_replaces_unready_pods(c):
    workload(c, "DaemonSet", "updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}")
    await_pods(c, 2)
    set_image(c, "DaemonSet", "two")
    pods_of(c, "two", 2)
    c.observe("old pods", pods_of(c, "one", 0))


@scenario
def duplicate_pod_is_deleted(c):
    workload(c, "DaemonSet")
    pod = await_pods(c, 2)[0]
    c.until(lambda: pod["metadata"]["creationTimestamp"] < ago(0))
    c.create({"kind": "Pod", "metadata": {"name": "duplicate", "labels": pod["metadata"]["labels"]}, "spec": pod["spec"]})
    c.observe("deleted", [c.gone("Pod", "duplicate"), bool(c.get("Pod", name_of(pod))), await_events(c, "w", "SuccessfulDelete")])


@scenario
def terminating_pod_delays_its_replacement(c):
    workload(c, "DaemonSet")
    pod = await_pods(c, 2)[0]
    c.patch("Pod", name_of(pod), "metadata: {finalizers: [a.example/b]}")
    c.delete("Pod", name_of(pod))
    # The pod garbage collector fails such a pod every 20 seconds, and a failed pod is replaced.
    c.observe("no replacement", c.holds(lambda: len(active(c)) == 1 or at(c.get("Pod", name_of(pod)), "status.phase") == "Failed", 2))
    c.patch("Pod", name_of(pod), "metadata: {finalizers: null}")
    c.observe("replaced", target(replacement(c, pod)) == target(pod))


@scenario
def recreated_set_keeps_its_pods(c):
    workload(c, "DaemonSet")
    pods = await_pods(c, 2)
    set_ready(c, pods)
    c.delete("DaemonSet", "w", propagationPolicy="Orphan")
    c.gone("DaemonSet", "w")
    workload(c, "DaemonSet")
    c.observe("status", status(c, numberAvailable=2, updatedNumberScheduled=2))
    c.observe("adopted", [list(map(name_of, active(c))) == list(map(name_of, pods)), list(map(owners, revisions(c, 1)))])


@scenario
def kubectl_rollout_undo(c):
    workload(c, "DaemonSet", metadata="annotations: {kubernetes.io/change-cause: first}")
    pods_of(c, "one", 2)
    set_image(c, "DaemonSet", "two", annotations={"kubernetes.io/change-cause": "second"})
    pods_of(c, "two", 2)
    c.observe("undo", c.kubectl("rollout", "undo", "daemonset/w").stdout)
    c.observe("generation label", [pod["metadata"]["labels"]["pod-template-generation"] for pod in pods_of(c, "one", 2)])
    c.observe("revisions", [[each["revision"], each["metadata"]["annotations"]] for each in revisions(c, 2)])


def tainted_node(c):
    """Creates a node without a kubelet. Returns a function that sets its taints."""
    c.create({"kind": "Node", "metadata": {"name": c.namespace, "labels": {"own": c.namespace}}})
    c.patch("Node", c.namespace, {"status": {"conditions": [{"type": "Ready", "status": "True", "lastHeartbeatTime": ago(0)}]}}, "status")
    c.wait_for("Node", c.namespace, lambda node: not at(node, "spec.taints"), 40)
    c.afterwards(lambda: [remove(c, pod) for pod in c.list("Pod")])
    return lambda *taints: c.patch("Node", c.namespace, {"spec": {"taints": [{"key": key, "effect": effect} for key, effect in taints]}})


@scenario(exclusive=True)
def node_taints(c):
    taint = tainted_node(c)
    workload(c, "DaemonSet", {"template": template(spec={"nodeSelector": {"own": c.namespace}})})
    status(c, currentNumberScheduled=1)

    def reconciled(misscheduled, desired):
        """Upstream ignores a change to a node whose pod is not bound, so this changes the DaemonSet too."""
        def reached():
            found = c.patch("DaemonSet", "w", {"metadata": {"annotations": {"time": ago(0)}}})["status"]
            return (found["numberMisscheduled"], found["currentNumberScheduled"], found["desiredNumberScheduled"]) == (misscheduled, desired, desired)
        c.until(reached, 8)
        return [status(c), len(active(c))]
    for effect, counts in (("NoSchedule", (1, 0)), ("NoExecute", (0, 0)), ("PreferNoSchedule", (0, 1))):
        taint(("a", effect))
        c.observe(effect, reconciled(*counts))
    c.delete("Node", c.namespace)
    c.observe("node deleted", reconciled(0, 0)[0])
    c.observe("pod deleted", c.until(lambda: not active(c), 8))


@scenario(exclusive=True)
def toleration_seconds(c):
    taint = tainted_node(c)
    for name, seconds in (("brief", [1, 600]), ("long", [600, 600]), ("negative", [-1, 600]), ("forever", [None, None]), ("partly", [None])):
        tolerations = [{"key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": each} for key, each in zip("ab", seconds)]
        bare_pod(c, name, spec={"nodeName": c.namespace, "tolerations": tolerations})
    taint(("a", "NoExecute"), ("b", "NoExecute"))
    evicted = c.wait_for("Pod", "brief", lambda pod: at(pod, "metadata.deletionTimestamp"), 20)
    c.observe("condition", condition(evicted, "DisruptionTarget"))
    c.observe("remaining", list(map(name_of, await_pods(c, 2))))
    taint()
    c.observe("cancelled", await_events(c, "long", "TaintManagerEviction"))
