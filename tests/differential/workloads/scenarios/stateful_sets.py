"""The StatefulSet controller."""
from workloads.cluster import at
from workloads.controllers import (
    active,
    await_events,
    await_pods,
    await_status,
    bind_to_absent_node,
    finish,
    image_of,
    limit_pods,
    name_of,
    orphan,
    owners,
    remove,
    set_image,
    set_ready,
    unlabel,
    workload,
)
from workloads.runner import scenario

CLAIMS = ("volumeClaimTemplates: [{metadata: {name: data, labels: {l: '1'}, annotations: {a: '1'}}, "
          "spec: {storageClassName: '', accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]")


def status(c, **counts):
    summary, current = await_status(c, "StatefulSet", **counts), c.get("StatefulSet", "w")["status"]
    return {**summary, "revisions equal": current["currentRevision"] == current["updateRevision"]}


def images(c):
    return {name_of(pod): image_of(pod) for pod in active(c)}


def stable(c):
    """Returns the pods' images, or False if they change within two seconds."""
    before = images(c)
    return c.holds(lambda: images(c) == before, 2) and before


def start(c, ordinal, image="one"):
    set_ready(c, await_pods(c, 1, lambda pod: name_of(pod) == f"w-{ordinal}" and image_of(pod) == image))


def revisions(c):
    return {at(each, "data.spec.template.spec.containers.0.image"): each["revision"] for each in c.list("ControllerRevision")}


@scenario
def ordered_scaling(c):
    workload(c, "StatefulSet", "{replicas: 3, serviceName: s}")
    c.observe("first pod unready", [status(c, replicas=1), stable(c)])
    for ordinal in range(3):
        start(c, ordinal)
    c.observe("ready", status(c, readyReplicas=3))
    pods = active(c)
    set_ready(c, pods, False)
    status(c, readyReplicas=0)
    c.patch("StatefulSet", "w", "spec: {replicas: 0}")
    c.observe("scaling down halts", [status(c), stable(c)])
    bind_to_absent_node(c, pods[2])
    set_ready(c, pods[2:])
    await_pods(c, 2)
    c.observe("last pod terminates", [status(c, currentReplicas=2), stable(c)])
    remove(c, pods[2])
    set_ready(c, pods[1:2])
    c.observe("the first unready pod is deleted", status(c, replicas=0))
    c.observe("events", await_events(c, "w", "SuccessfulCreate", "SuccessfulDelete"))


@scenario
def parallel_scaling(c):
    workload(c, "StatefulSet", "{replicas: 3, podManagementPolicy: Parallel, ordinals: {start: 5}}")
    c.observe("created", [status(c, replicas=3), images(c)])
    set_image(c, "StatefulSet", "two")
    c.observe("one unready pod is updated at a time", [status(c, replicas=3, updatedReplicas=1), stable(c)])
    c.patch("StatefulSet", "w", "spec: {ordinals: {start: 6}}")
    c.observe("ordinals moved", [status(c, replicas=3, updatedReplicas=2), stable(c)])
    c.patch("StatefulSet", "w", "spec: {replicas: 0}")
    c.observe("deleted", status(c, replicas=0))


@scenario
def rolling_update_and_rollback(c):
    workload(c, "StatefulSet", "{replicas: 2, updateStrategy: {rollingUpdate: {partition: 1}}}")
    start(c, 0)
    start(c, 1)
    status(c, readyReplicas=2)
    set_image(c, "StatefulSet", "two")
    start(c, 1, "two")
    c.observe("canary", [status(c, readyReplicas=2, updatedReplicas=1), stable(c)])
    c.delete("Pod", "w-0")
    start(c, 0)
    c.observe("restored below the partition", images(c))
    c.patch("StatefulSet", "w", "spec: {updateStrategy: {rollingUpdate: {partition: 0}}}")
    start(c, 0, "two")
    c.observe("updated", [status(c, readyReplicas=2, currentReplicas=2), revisions(c)])
    set_image(c, "StatefulSet", "one")
    start(c, 1)
    start(c, 0)
    c.observe("rolled back", [status(c, readyReplicas=2, currentReplicas=2), revisions(c)])
    c.patch("StatefulSet", "w", "spec: {revisionHistoryLimit: 0}")
    c.until(lambda: len(revisions(c)) == 1, 40)
    c.observe("history removed", revisions(c))


@scenario
def on_delete(c):
    workload(c, "StatefulSet", "{updateStrategy: {type: OnDelete}, minReadySeconds: 2}")
    start(c, 0)
    status(c, availableReplicas=1)
    set_image(c, "StatefulSet", "two")
    c.observe("template changed", [status(c), stable(c)])
    c.delete("Pod", "w-0")
    start(c, 0, "two")
    c.observe("pod replaced", status(c, updatedReplicas=1, availableReplicas=1))


@scenario
def identity_and_claims(c):
    workload(c, "StatefulSet", "{serviceName: s, replicas: 2, podManagementPolicy: Parallel, " + CLAIMS + "}", pod="volumes: [{name: own, emptyDir: {}}]")
    pod = await_pods(c, 2)[0]
    labels = dict(pod["metadata"]["labels"])
    c.observe("revision label", labels.pop("controller-revision-hash") == c.wait_for("StatefulSet", "w", lambda thing: at(thing, "status.updateRevision"))
              ["status"]["updateRevision"])
    c.observe("pod", [labels, pod["metadata"].get("generateName"), owners(pod), *(pod["spec"][key] for key in ("hostname", "subdomain", "volumes"))])
    claim = c.get("PersistentVolumeClaim", "data-w-0")
    c.observe("claim", [claim["metadata"]["labels"], claim["metadata"]["annotations"], owners(claim)])
    c.until(lambda: sum(event["reason"] == "SuccessfulCreate" for event in c.events("w")) >= 4, 30)
    c.observe("events", await_events(c, "w", "SuccessfulCreate"))
    c.patch("Pod", "w-0", {"metadata": {"labels": {"statefulset.kubernetes.io/pod-name": None}}})
    c.observe("label restored", await_events(c, "w", "SuccessfulUpdate"))
    c.patch("StatefulSet", "w", "spec: {persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}}")
    c.observe("claim owners", owners(c.wait_for("PersistentVolumeClaim", "data-w-1", owners, 40)))
    c.patch("StatefulSet", "w", "spec: {replicas: 1}")
    c.observe("claim deleted when scaled", c.gone("PersistentVolumeClaim", "data-w-1"))
    c.delete("StatefulSet", "w")
    c.observe("claim deleted with the set", c.gone("PersistentVolumeClaim", "data-w-0"))


@scenario
def finished_pods_are_recreated(c):
    workload(c, "StatefulSet")
    for code in (1, 0):
        pod = await_pods(c, 1)[0]
        finish(c, pod, code)
        c.observe(f"after exit code {code}", len(await_pods(c, 1, lambda other, old=pod: other["metadata"]["uid"] != old["metadata"]["uid"])))
    c.observe("events", await_events(c, "w", "SuccessfulDelete"))
    c.observe("other events", sorted({f"{event['type']} {event['reason']}: {event['message']}" for event in c.events("w") if "Recreating" in event["reason"]}))


@scenario
def adoption(c):
    workload(c, "StatefulSet")
    pod = await_pods(c, 1)[0]
    status(c, replicas=1)
    c.observe("adopted", orphan(c, pod))
    c.delete("StatefulSet", "w", propagationPolicy="Orphan")
    c.gone("StatefulSet", "w")
    workload(c, "StatefulSet")
    c.observe("new set", [status(c, replicas=1), active(c)[0]["metadata"]["uid"] == pod["metadata"]["uid"]])
    c.until(lambda: all(map(owners, c.list("ControllerRevision"))), 20)
    c.observe("revisions adopted", list(map(owners, c.list("ControllerRevision"))))
    c.observe("released", owners(unlabel(c, pod)))


@scenario
def quota(c):
    limit_pods(c, 0)
    workload(c, "StatefulSet")
    c.observe("events", await_events(c, "w", "FailedCreate"))
    c.observe("status", status(c))
