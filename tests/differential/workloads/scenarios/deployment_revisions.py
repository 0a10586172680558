"""Revisions, adoption and manual changes of a Deployment's ReplicaSets, and the pods that a ReplicaSet counts and deletes."""
from workloads.cluster import at, condition
from workloads.controllers import (
    APP,
    ago,
    await_events,
    await_pods,
    await_status,
    bare_pod,
    bind_to_absent_node,
    finish,
    generic,
    image_of,
    name_of,
    owners,
    set_image,
    set_ready,
    template,
    workload,
)
from workloads.runner import scenario
from workloads.scenarios.deployments import CAUSE, pods_of, progress, rolled_out, sizes


@scenario
def long_name(c):
    workload(c, "Deployment", name="n" * 60)
    pod = await_pods(c, 1)[0]
    c.observe("pod", [name_of(pod)[:-5], pod["metadata"]["generateName"] == owners(pod)[0]["name"] + "-"])


@scenario
def recreated_deployment_adopts_its_history(c):
    workload(c, "Deployment", "replicas: 0")
    sizes(c, one=0)
    set_image(c, "Deployment", "two")
    sizes(c, one=0, two=0)
    c.patch("Deployment", "w", "spec: {replicas: 1}")
    rolled_out(c, "two", 1)
    c.delete("Deployment", "w", propagationPolicy="Orphan")
    c.gone("Deployment", "w")
    workload(c, "Deployment", {"template": template("two")})
    c.observe("status", progress(c, "NewReplicaSetAvailable", availableReplicas=1))
    c.observe("revisions", [c.get("Deployment", "w")["metadata"]["annotations"], sizes(c, one=0, two=1)])


@scenario
def released_replica_set_causes_a_collision(c):
    workload(c, "Deployment", "replicas: 0")
    sizes(c, one=0)
    first = name_of(c.list("ReplicaSet")[0])
    c.patch("ReplicaSet", first, "metadata: {labels: {app: other}}")
    c.until(lambda: len(c.list("ReplicaSet")) == 2, 40)
    c.observe("status", progress(c, "NewReplicaSetAvailable", collisionCount=1))
    c.observe("released", owners(c.get("ReplicaSet", first)))


@scenario
def manual_changes_to_the_replica_set(c):
    workload(c, "Deployment")
    rolled_out(c, "one", 1)
    first = c.list("ReplicaSet")[0]
    c.patch("ReplicaSet", name_of(first), "spec: {replicas: 3}", "scale")
    c.until(lambda: any("Scaled down" in event["message"] for event in c.events("w")), 40)
    c.observe("scaled back", [sizes(c, one=1), await_events(c, "w", "ScalingReplicaSet")])
    c.delete("ReplicaSet", name_of(first))
    again = c.wait_for("ReplicaSet", name_of(first), lambda thing: thing["metadata"]["uid"] != first["metadata"]["uid"], 40)
    c.observe("created again", again["metadata"]["annotations"])


@scenario
def paused_history_counts_active_replica_sets(c):
    workload(c, "Deployment")
    rolled_out(c, "one", 1)
    set_image(c, "Deployment", "two")
    sizes(c, one=1, two=1)
    set_image(c, "Deployment", "three")
    sizes(c, one=1, two=0, three=1)
    set_image(c, "Deployment", "four")
    sizes(c, one=1, two=0, three=0, four=1)
    c.patch("Deployment", "w", "spec: {paused: true, revisionHistoryLimit: 1}")
    c.until(lambda: len(c.list("ReplicaSet")) < 4, 40)
    c.observe("kept", [c.holds(lambda: len(c.list("ReplicaSet")) == 3, 1), sorted(map(image_of, c.list("ReplicaSet")))])


@scenario
def no_progress_deadline(c):
    workload(c, "Deployment")
    progress(c, "ReplicaSetUpdated", replicas=1)
    c.patch("Deployment", "w", "spec: {progressDeadlineSeconds: 2147483647}")
    c.observe("status", await_status(c, "Deployment", check=lambda thing: not condition(thing, "Progressing")))


@scenario
def lost_availability_is_no_rollout(c):
    workload(c, "Deployment", "replicas: 2")
    rolled_out(c, "one", 2)
    c.patch("Deployment", "w", "spec: {progressDeadlineSeconds: 1}")
    set_ready(c, await_pods(c, 2), False)
    await_status(c, "Deployment", availableReplicas=0)
    c.holds(lambda: condition(c.get("Deployment", "w"), "Progressing")["status"] == "True", 2)
    c.observe("status", await_status(c, "Deployment"))


@scenario
def update_of_unhealthy_pods(c):
    workload(c, "Deployment", "{replicas: 4, strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 50%}}}")
    set_ready(c, await_pods(c, 4)[:1])
    await_status(c, "Deployment", availableReplicas=1)
    set_image(c, "Deployment", "two")
    c.observe("started", sizes(c, one=2, two=2))
    set_ready(c, pods_of(c, "two", 2)[:1])
    c.observe("the ready old pod stays", [sizes(c, one=1, two=3), await_status(c, "Deployment", replicas=4, updatedReplicas=3, availableReplicas=2)])


@scenario
def strategy_changes_during_a_rollout(c):
    workload(c, "Deployment", "replicas: 2")
    rolled_out(c, "one", 2)
    set_image(c, "Deployment", "two")
    sizes(c, one=2, two=1)
    c.patch("Deployment", "w", "spec: {strategy: {type: Recreate, rollingUpdate: null}}")
    c.observe("recreated", sizes(c, one=0, two=2))
    c.until(lambda: any("from 1 to 2" in event["message"] for event in c.events("w")), 40)
    c.observe("events", await_events(c, "w", "ScalingReplicaSet"))


@scenario
def annotations_are_copied(c):
    annotations = {"note": "1", "kubectl.kubernetes.io/last-applied-configuration": "{}", "deployment.kubernetes.io/revision": "7"}
    workload(c, "Deployment", metadata={"annotations": annotations, "labels": {"own": "label"}})
    c.observe("created", [sizes(c, one=1), sorted(c.list("ReplicaSet")[0]["metadata"]["labels"])])
    c.patch("Deployment", "w", "metadata: {annotations: {note: null, other: '2', deployment.kubernetes.io/revision: null}}")
    c.until(lambda: "other" in c.list("ReplicaSet")[0]["metadata"]["annotations"], 40)
    c.observe("changed", sizes(c, one=1))
    c.observe("revision restored", c.wait_for("Deployment", "w", lambda thing: len(thing["metadata"]["annotations"]) == 3, 40)["metadata"]["annotations"])


@scenario
def kubectl_rollout_undo(c):
    workload(c, "Deployment", "replicas: 0", metadata={"annotations": {CAUSE: "first"}})
    sizes(c, one=0)
    set_image(c, "Deployment", "two", annotations={CAUSE: "second"})
    sizes(c, one=0, two=0)
    c.observe("undo", c.kubectl("rollout", "undo", "deployment/w").stdout)
    c.wait_for("Deployment", "w", lambda thing: thing["metadata"]["annotations"]["deployment.kubernetes.io/revision"] == "3", 40)
    c.observe("history", c.kubectl("rollout", "history", "deployment/w").stdout)


@scenario
def deleted_deployment_only_reports(c):
    workload(c, "Deployment", metadata="finalizers: [a.example/b]")
    c.afterwards(lambda: c.patch("Deployment", "w", "metadata: {finalizers: null}"))
    progress(c, "ReplicaSetUpdated", replicas=1)
    c.delete("Deployment", "w")
    c.patch("Deployment", "w", "spec: {replicas: 2}")
    set_ready(c, await_pods(c, 1))
    c.observe("status", [await_status(c, "Deployment", readyReplicas=1), sizes(c, one=1)])


@scenario
def missing_service_account(c):
    workload(c, "ReplicaSet", pod="serviceAccountName: late")
    c.observe("rejected", await_status(c, "ReplicaSet", check=lambda thing: condition(thing, "ReplicaFailure")))
    c.create("{kind: ServiceAccount, metadata: {name: late}}")
    c.observe("recovered", await_status(c, "ReplicaSet", check=lambda thing: not condition(thing, "ReplicaFailure"), replicas=1))


@scenario
def finished_pods_are_replaced_and_kept(c):
    workload(c, "ReplicaSet", "replicas: 2")
    for code, pod in enumerate(await_pods(c, 2)):
        finish(c, pod, code)
    await_pods(c, 2)
    c.observe("pods", sorted([pod["status"]["phase"], len(owners(pod))] for pod in c.list("Pod")))
    c.observe("status", await_status(c, "ReplicaSet", replicas=2))


@scenario
def overlapping_replica_sets(c):
    workload(c, "ReplicaSet")
    first = await_pods(c, 1)[0]
    workload(c, "ReplicaSet", {"selector": {"matchExpressions": [{"key": "app", "operator": "Exists"}]}}, "other")
    c.observe("each has its own pod", sorted(owners(pod)[0]["name"] for pod in await_pods(c, 2)))
    c.patch("Pod", name_of(first), "metadata: {labels: {app: b}}")
    c.observe("the relabelled pod moves", [await_events(c, "other", "SuccessfulDelete") != [], await_status(c, "ReplicaSet", replicas=1)])


def deletion_order(c, statuses):
    """Adopts bound pods of these statuses, and scales down one by one."""
    for name, status in statuses.items():
        bind_to_absent_node(c, bare_pod(c, name, spec="initContainers: [{name: sidecar, image: one, restartPolicy: Always}]"))
        c.patch("Pod", name, {"status": status}, "status")
    workload(c, "ReplicaSet", {"replicas": len(statuses)})
    await_status(c, "ReplicaSet", replicas=len(statuses))
    order = []
    for count in reversed(range(len(statuses))):
        c.patch("ReplicaSet", "w", {"spec": {"replicas": count}})
        order += sorted(set(statuses) - set(order) - set(map(name_of, await_pods(c, count))))
    return order


def running(ready_since, restarts=0, sidecar_restarts=0):
    def container(name, count):
        return [{"name": name, "image": "one", "imageID": "", "ready": True, "restartCount": count}]
    return {"phase": "Running", "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": ready_since}],
            "containerStatuses": container("c", restarts), "initContainerStatuses": container("sidecar", sidecar_restarts)}


@scenario
def scale_down_by_phase_and_readiness(c):
    c.observe("order", deletion_order(c, {"a-long-ready": running(ago(90000)), "b-just-ready": running(ago(5)), "c-unready": {"phase": "Running"},
                                          "d-unknown": {"phase": "Unknown"}, "e-pending": {"phase": "Pending"}}))


@scenario
def scale_down_by_restarts(c):
    since = ago(3600)
    c.observe("order", deletion_order(c, {"a-sidecar": running(since, 0, 5), "b-container": running(since, 1), "c-none": running(since),
                                          "d-sidecar": running(since, 0, 2)}))


@scenario
def template_metadata_reaches_pods(c):
    pod = template()
    pod["metadata"].update(name="ignored", annotations={"note": "1"}, finalizers=["a.example/b"], labels={**APP, "tier": "1"})
    workload(c, "ReplicationController", {"template": pod})
    created = await_pods(c, 1)[0]
    c.patch("Pod", name_of(created), "metadata: {finalizers: null}")
    c.observe("pod", [generic(name_of(created)), *(at(created, "metadata." + key) for key in ("annotations", "finalizers", "labels"))])
    c.patch("ReplicationController", "w", "spec: {template: {metadata: {labels: {tier: '2'}}}}")
    c.observe("the old pod is not fully labelled", await_status(c, "ReplicationController", replicas=1, fullyLabeledReplicas=0))


@scenario
def paused_recreate_scales_the_old_pods(c):
    workload(c, "Deployment", "strategy: {type: Recreate}")
    rolled_out(c, "one", 1)
    c.patch("Deployment", "w", "spec: {paused: true}")
    set_image(c, "Deployment", "two")
    c.patch("Deployment", "w", "spec: {replicas: 2}")
    c.observe("paused", [sizes(c, one=2), progress(c, "DeploymentPaused", replicas=2)])
    c.patch("Deployment", "w", "spec: {paused: false}")
    c.observe("resumed", sizes(c, one=0, two=2))


@scenario
def scaling_down_during_a_stuck_rollout(c):
    workload(c, "Deployment", "{replicas: 3, strategy: {rollingUpdate: {maxSurge: 2, maxUnavailable: 0}}}")
    rolled_out(c, "one", 3)
    set_image(c, "Deployment", "two")
    sizes(c, one=3, two=2)
    c.patch("Deployment", "w", "spec: {replicas: 1}")
    c.observe("scaled down", sizes(c, one=1, two=1))
