"""The Deployment, ReplicaSet and ReplicationController controllers."""
from workloads.cluster import at, condition, pod_spec
from workloads.controllers import (
    APP,
    active,
    await_events,
    await_pods,
    await_status,
    bare_pod,
    bind_to_absent_node,
    generic,
    image_of,
    limit_pods,
    name_of,
    orphan,
    owners,
    remove,
    set_image,
    set_ready,
    template,
    unlabel,
    workload,
)
from workloads.runner import scenario

CAUSE = "kubernetes.io/change-cause"


def sizes(c, **expected):
    """Waits for ReplicaSets with these sizes, by image, and returns their annotations."""
    c.until(lambda: {image_of(each): (each["spec"]["replicas"], at(each, "status.replicas")) for each in c.list("ReplicaSet")}
            == {image: (count, count) for image, count in expected.items()}, 40)
    return {image_of(each): [each["spec"]["replicas"], each["metadata"].get("annotations")] for each in c.list("ReplicaSet")}


def progress(c, reason, **counts):
    return await_status(c, "Deployment", check=lambda thing: condition(thing, "Progressing").get("reason") == reason, **counts)


def pods_of(c, image, count):
    return await_pods(c, count, lambda pod: image_of(pod) == image)


def rolled_out(c, image, count):
    set_ready(c, pods_of(c, image, count))
    return progress(c, "NewReplicaSetAvailable", replicas=count, updatedReplicas=count, availableReplicas=count)


@scenario
def rolling_update_and_rollback(c):
    workload(c, "Deployment", "{replicas: 2, strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}", metadata={"annotations": {CAUSE: "first"}})
    c.observe("starting", progress(c, "ReplicaSetUpdated", replicas=2))
    c.observe("available", rolled_out(c, "one", 2))
    c.observe("condition order", [each["type"] for each in c.get("Deployment", "w")["status"]["conditions"]])
    first = c.list("ReplicaSet")[0]
    c.observe("ReplicaSet", [generic(name_of(first)), sorted(first["metadata"]["labels"]), sorted(at(first, "spec.selector.matchLabels")), owners(first)])
    set_image(c, "Deployment", "two", annotations={CAUSE: "second"})
    c.observe("surge", sizes(c, one=2, two=1))
    c.observe("during the update", progress(c, "ReplicaSetUpdated", replicas=3, updatedReplicas=1))
    set_ready(c, pods_of(c, "two", 1))
    sizes(c, one=1, two=2)
    c.observe("updated", rolled_out(c, "two", 2))
    c.patch("Deployment", "w", "spec: {replicas: 1}", "scale")
    c.observe("scaled", sizes(c, one=0, two=1))
    set_image(c, "Deployment", "one", annotations={CAUSE: "third"})
    rolled_out(c, "one", 1)
    c.observe("rolled back", sizes(c, one=1, two=0))
    c.observe("annotations", c.get("Deployment", "w")["metadata"]["annotations"])
    c.observe("events", await_events(c, "w", "ScalingReplicaSet"))
    c.patch("Deployment", "w", "spec: {revisionHistoryLimit: 0}")
    c.observe("history removed", list(sizes(c, one=1)))


@scenario
def recreate(c):
    workload(c, "Deployment", "{replicas: 1, strategy: {type: Recreate}}")
    rolled_out(c, "one", 1)
    old = active(c)[0]
    bind_to_absent_node(c, old)
    set_image(c, "Deployment", "two")
    c.observe("old pod terminates", sizes(c, one=0))
    c.observe("no new ReplicaSet yet", c.holds(lambda: len(c.list("ReplicaSet")) == 1, 2))
    c.observe("status meanwhile", await_status(c, "Deployment", replicas=0))
    remove(c, old)
    c.observe("recreated", rolled_out(c, "two", 1))


@scenario
def proportional_scaling(c):
    workload(c, "Deployment", "{replicas: 4, strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}}")
    rolled_out(c, "one", 4)
    set_image(c, "Deployment", "two")
    c.observe("stuck", sizes(c, one=3, two=2))
    c.patch("Deployment", "w", "spec: {replicas: 9}")
    c.observe("scaled up", sizes(c, one=6, two=4))
    c.patch("Deployment", "w", "spec: {replicas: 0}")
    c.observe("scaled to zero", sizes(c, one=0, two=0))


@scenario
def rollover_of_adopted_replica_set(c):
    workload(c, "ReplicaSet", "replicas: 1", "old", {"labels": APP})
    set_ready(c, await_pods(c, 1))
    await_status(c, "ReplicaSet", "old", availableReplicas=1)
    workload(c, "Deployment", {"replicas": 1, "template": template("two")})
    c.observe("adopted", [sizes(c, one=1, two=1), owners(c.get("ReplicaSet", "old"))])
    set_image(c, "Deployment", "three")
    c.observe("rollover", sizes(c, one=1, two=0, three=1))
    c.observe("complete", rolled_out(c, "three", 1))


@scenario
def pause_and_deadline(c):
    workload(c, "Deployment", "{replicas: 1, paused: true}")
    c.observe("created paused", [progress(c, "DeploymentPaused"), c.list("ReplicaSet")])
    c.patch("Deployment", "w", "spec: {paused: false}")
    progress(c, "ReplicaSetUpdated", replicas=1)
    c.patch("Deployment", "w", "spec: {paused: true}")
    progress(c, "DeploymentPaused")

    def pause_long_ago(thing):
        condition(thing, "Progressing")["lastUpdateTime"] = "2020-01-01T00:00:00Z"
    c.update("Deployment", "w", pause_long_ago, "status")
    c.patch("Deployment", "w", "spec: {paused: false}")
    c.observe("resumed", progress(c, "DeploymentResumed"))
    c.patch("Deployment", "w", "spec: {progressDeadlineSeconds: 1}")
    c.observe("deadline exceeded", progress(c, "ProgressDeadlineExceeded"))
    c.observe("recovered", rolled_out(c, "one", 1))
    c.patch("Deployment", "w", {"metadata": {"annotations": {"note": "paused"}}, "spec": {"paused": True, "replicas": 0}})
    c.observe("annotated while paused", sizes(c, one=0))
    set_image(c, "Deployment", "two")
    c.patch("Deployment", "w", "spec: {replicas: 2}")
    c.observe("scaled while paused", sizes(c, one=2))


@scenario
def min_ready_seconds(c):
    workload(c, "Deployment", "{replicas: 3, minReadySeconds: 300}")
    first, second, _ = await_pods(c, 3)
    set_ready(c, [first])
    c.observe("ready but not available", await_status(c, "Deployment", replicas=3, readyReplicas=1))
    c.patch("Deployment", "w", "spec: {minReadySeconds: 3}")
    await_status(c, "Deployment", availableReplicas=1)
    set_ready(c, [second])
    c.observe("available beside an unready pod", await_status(c, "Deployment", availableReplicas=2))


@scenario
def quota(c):
    limit_pods(c, 0)
    workload(c, "Deployment")
    c.observe("pods rejected", await_status(c, "Deployment", check=lambda thing: condition(thing, "ReplicaFailure")))
    c.create("{kind: ResourceQuota, metadata: {name: sets}, spec: {hard: {count/replicasets.apps: '1'}}}")
    c.wait_for("ResourceQuota", "sets", lambda thing: at(thing, "status.used"))
    set_image(c, "Deployment", "two")
    c.observe("ReplicaSet rejected", await_events(c, "w", "ReplicaSetCreateError"))
    rejected = c.wait_for("Deployment", "w", lambda thing: condition(thing, "Progressing").get("status") == "False", 40)
    c.observe("condition", condition(rejected, "Progressing")["reason"])


def replicas(c, kind):
    bare = bare_pod(c, "bare")
    workload(c, kind, {"replicas": 3, "template": template(labels={**APP, "tier": "b"})})
    c.observe("adopted on creation", [await_status(c, kind, replicas=3), owners(c.get("Pod", "bare"))])
    c.observe("adopted again", orphan(c, bare))
    c.observe("released", owners(unlabel(c, bare)))
    pods = await_pods(c, 3, labels="app=a")
    c.patch("Pod", name_of(pods[0]), {"metadata": {"annotations": {"controller.kubernetes.io/pod-deletion-cost": "-5"}}})
    set_ready(c, pods[:2])
    c.observe("ready", await_status(c, kind, replicas=3, readyReplicas=2))
    for count in (2, 1):
        c.patch(kind, "w", {"spec": {"replicas": count}}, "scale")
        kept = {name_of(pod) for pod in await_pods(c, count, labels="app=a")}
        c.observe(f"kept of {count}", [name_of(pod) in kept for pod in pods])
    c.observe("events", await_events(c, "w", "SuccessfulCreate", "SuccessfulDelete"))


@scenario(quick=True)
def replica_set(c):
    replicas(c, "ReplicaSet")


@scenario
def replication_controller(c):
    replicas(c, "ReplicationController")


@scenario
def replication_controller_quota(c):
    limit_pods(c, 1)
    workload(c, "ReplicationController", "replicas: 2")
    c.observe("exceeded", await_status(c, "ReplicationController", check=lambda thing: condition(thing, "ReplicaFailure"), replicas=1))
    c.observe("events", await_events(c, "w", "FailedCreate"))
    c.patch("ReplicationController", "w", "spec: {replicas: 1}")
    c.observe("satisfied", await_status(c, "ReplicationController", check=lambda thing: not condition(thing, "ReplicaFailure")))


@scenario
def similar_events_are_combined(c):
    workload(c, "ReplicaSet", "replicas: 12")
    c.until(lambda: sum(event["count"] for event in c.events("w")) == 12, 40)
    c.observe("events", sorted([generic(event["message"]), event["count"], event["source"]] for event in c.events("w")))


@scenario
def replicas_serve(c):
    for kind, name in (("ReplicaSet", "rs"), ("ReplicationController", "rc")):
        labels, spec = {"app": name}, pod_spec("mkdir /tmp/w; hostname >/tmp/w/index.html; exec httpd -f -p 8080 -h /tmp/w",
                                               fields="readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}")
        workload(c, kind, {"selector": {"matchLabels": labels} if name == "rs" else labels, "template": {"metadata": {"labels": labels}, "spec": spec}}, name)
    for pod in await_pods(c, 2):
        c.ready(name_of(pod))
        page = c.server.get(c.path("Pod", name_of(pod) + ":8080", "proxy/"), accept="*/*", raw=True).body
        c.observe(pod["metadata"]["labels"]["app"], page.strip() == name_of(pod))
