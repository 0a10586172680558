"""The DaemonSet controller and ControllerRevisions."""
from workloads.cluster import at, pod_spec
from workloads.controllers import (
    active,
    ago,
    await_events,
    await_pods,
    await_status,
    finish,
    image_of,
    limit_pods,
    name_of,
    orphan,
    owners,
    set_image,
    set_ready,
    unlabel,
    workload,
)
from workloads.runner import scenario

REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"


def status(c, **counts):
    return await_status(c, "DaemonSet", **counts)


def pods_of(c, image, count):
    return await_pods(c, count, lambda pod: image_of(pod) == image)


def target(pod):
    return at(pod, f"spec.affinity.nodeAffinity.{REQUIRED}.nodeSelectorTerms.0.matchFields.0.values.0")


def revisions(c, count):
    c.until(lambda: len(c.list("ControllerRevision")) == count, 40)
    return sorted(c.list("ControllerRevision"), key=lambda each: each["revision"])


def replacement(c, pod):
    return await_pods(c, 1, lambda other: target(other) == target(pod) and name_of(other) != name_of(pod))[0]


@scenario
def one_pod_per_node(c):
    affinity = {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/os", "operator": "Exists"}]}]}}}
    toleration = {"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 5}
    workload(c, "DaemonSet", pod={"hostNetwork": True, "affinity": affinity, "tolerations": [toleration]})
    pods = sorted(await_pods(c, 2), key=target)
    c.observe("affinity", pods[0]["spec"]["affinity"])
    c.observe("tolerations", pods[0]["spec"]["tolerations"])
    c.observe("metadata", [sorted(pods[0]["metadata"]["labels"]), owners(pods[0])])
    c.observe("created", status(c, currentNumberScheduled=2))
    set_ready(c, pods)
    c.observe("ready", status(c, numberAvailable=2))
    c.delete("Pod", name_of(pods[0]))
    failing = replacement(c, pods[0])
    finish(c, failing, 1)
    finish(c, replacement(c, failing))
    c.observe("events", await_events(c, "w", "FailedDaemonPod", "SucceededDaemonPod", "SuccessfulCreate", "SuccessfulDelete"))
    c.observe("adopted", orphan(c, pods[1]))
    c.observe("released", owners(unlabel(c, pods[1])))
    c.observe("replaced", len(await_pods(c, 2, owners)))


@scenario
def node_selector(c):
    workload(c, "DaemonSet", "updateStrategy: {type: OnDelete}", pod="nodeSelector: {kubernetes.io/hostname: none}")
    c.observe("no node", status(c))
    for step, node in enumerate(c.nodes):
        c.patch("DaemonSet", "w", {"spec": {"minReadySeconds": step + 1}})
        c.patch("DaemonSet", "w", {"spec": {"template": {"spec": {"nodeSelector": {"kubernetes.io/hostname": node}}}}})
        pod = await_pods(c, 1, lambda each, node=node: target(each) == node)[0]
        set_ready(c, [pod])
        c.observe(f"node {step}", [status(c, numberAvailable=1, numberMisscheduled=0), pod["metadata"]["labels"]["pod-template-generation"], len(active(c))])
    set_image(c, "DaemonSet", "two")
    c.observe("OnDelete", [status(c, updatedNumberScheduled=0), c.holds(lambda: list(map(image_of, active(c))) == ["one"], 2)])


@scenario(exclusive=True)
def node_labels(c):
    label = "a.example/" + c.namespace
    workload(c, "DaemonSet", pod=pod_spec(spec={"schedulerName": "default-scheduler", "nodeSelector": {label: "blue"}}))
    c.afterwards(lambda: c.patch("Node", c.nodes[0], {"metadata": {"labels": {label: None}}}))
    for colour, count in (("blue", 1), ("green", 0)):
        c.patch("Node", c.nodes[0], {"metadata": {"labels": {label: colour}}})
        c.observe(colour, [status(c, currentNumberScheduled=count, numberAvailable=count, numberMisscheduled=0), list(map(target, active(c)))])


@scenario
def rolling_update_and_rollback(c):
    workload(c, "DaemonSet")
    set_ready(c, await_pods(c, 2))
    status(c, numberAvailable=2)
    set_image(c, "DaemonSet", "two")
    pods_of(c, "two", 1)
    c.observe("one node at a time", status(c, updatedNumberScheduled=1, currentNumberScheduled=2))
    kept = pods_of(c, "one", 1)[0]
    set_image(c, "DaemonSet", "one")
    pods = pods_of(c, "one", 2)
    c.observe("rollback keeps the old pod", name_of(kept) in map(name_of, pods))
    c.observe("revisions", [each["revision"] for each in revisions(c, 2)])
    set_ready(c, pods)
    status(c, numberAvailable=2)
    set_image(c, "DaemonSet", "three")
    set_ready(c, pods_of(c, "three", 1))
    set_ready(c, pods_of(c, "three", 2))
    c.observe("updated", status(c, updatedNumberScheduled=2, numberAvailable=2))
    c.patch("DaemonSet", "w", "spec: {revisionHistoryLimit: 0}")
    c.observe("history removed", [each["revision"] for each in revisions(c, 1)])


@scenario
def surge(c):
    workload(c, "DaemonSet", "updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}")
    old = await_pods(c, 2)
    set_ready(c, old)
    status(c, numberAvailable=2)
    # Creation times have a resolution of one second, and decide which pod of a node the status counts.
    c.until(lambda: all(pod["metadata"]["creationTimestamp"] < ago(0) for pod in old))
    set_image(c, "DaemonSet", "two")
    first = pods_of(c, "two", 1)
    c.observe("surging", [c.holds(lambda: len(active(c)) == 3, 2), status(c)])
    set_ready(c, first)
    set_ready(c, pods_of(c, "two", 2))
    await_pods(c, 2)
    c.observe("updated", status(c, updatedNumberScheduled=2, numberAvailable=2))


@scenario
def controller_revisions(c):
    workload(c, "DaemonSet", pod="nodeSelector: {kubernetes.io/hostname: none}")
    first = revisions(c, 1)[0]
    c.observe("revision", [first["revision"], sorted(first["metadata"]["labels"]), owners(first), at(first, "data.spec.template.$patch")])
    c.observe("patched", at(c.patch("ControllerRevision", name_of(first), "metadata: {labels: {patched: 'yes'}}"), "metadata.labels.patched"))
    status(c)
    c.delete("ControllerRevision", name_of(first))
    c.observe("created again", [(name_of(each) == name_of(first), each["revision"]) for each in revisions(c, 1)])
    c.create({"kind": "ControllerRevision", "metadata": {"name": "copy", "labels": {"app": "a", "controller-revision-hash": "copy", "copy": "yes"},
                                                         "ownerReferences": first["metadata"]["ownerReferences"]},
              "revision": 2, "data": {"spec": {"template": {"$patch": "replace"}}}})
    set_image(c, "DaemonSet", "two")
    c.until(lambda: any(at(each, "data.spec.template.spec.containers.0.image") == "two" for each in c.list("ControllerRevision")), 40)
    c.server.ask("DELETE", c.path("ControllerRevision") + "?labelSelector=copy")
    c.observe("after the collection is deleted", len(revisions(c, 2)))


@scenario
def quota(c):
    limit_pods(c, 0)
    workload(c, "DaemonSet")
    c.observe("events", await_events(c, "w", "FailedCreate"))
    c.observe("status", status(c, desiredNumberScheduled=2))
