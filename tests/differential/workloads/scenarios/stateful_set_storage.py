"""Claims, revisions and blocked rollouts of StatefulSets."""
from workloads.cluster import at
from workloads.controllers import await_events, await_pods, bare_pod, name_of, owners, set_image, set_ready, workload
from workloads.runner import scenario
from workloads.scenarios.owner_references import config_map, reference
from workloads.scenarios.stateful_sets import CLAIMS, revisions, stable, start, status

CLAIM = "PersistentVolumeClaim"


def claim(c, **metadata):
    spec = {"storageClassName": "", "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "5Mi"}}}
    return c.create({"kind": CLAIM, "metadata": {"name": "data-w-0", **metadata}, "spec": spec})


@scenario
def existing_claim_is_used(c):
    claim(c)
    workload(c, "StatefulSet", CLAIMS, pod="volumes: [{name: other, emptyDir: {}}, {name: data, emptyDir: {}}]")
    c.observe("volumes", await_pods(c, 1)[0]["spec"]["volumes"])
    c.patch("StatefulSet", "w", "spec: {replicas: 0}")
    status(c, replicas=0)
    kept = c.get(CLAIM, "data-w-0")
    c.observe("claim", [at(kept, "metadata.labels"), owners(kept), kept["spec"]["resources"]])


@scenario
def terminating_claim_blocks_the_pod(c):
    claim(c, finalizers=["a.example/b"])
    c.delete(CLAIM, "data-w-0")
    workload(c, "StatefulSet", CLAIMS)
    c.observe("events", await_events(c, "w", "FailedCreate"))
    c.patch(CLAIM, "data-w-0", "metadata: {finalizers: null}")
    await_pods(c, 1)
    c.observe("new claim", c.get(CLAIM, "data-w-0")["spec"]["resources"])


@scenario
def claim_quota(c):
    c.create("{kind: ResourceQuota, metadata: {name: q}, spec: {hard: {persistentvolumeclaims: '0'}}}")
    c.wait_for("ResourceQuota", "q", lambda quota: at(quota, "status.used"))
    workload(c, "StatefulSet", CLAIMS)
    c.until(lambda: len(c.events("w", "FailedCreate")) >= 2, 30)
    c.observe("events", await_events(c, "w", "FailedCreate"))


@scenario
def retention_returns_to_retain(c):
    workload(c, "StatefulSet", "{persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}, " + CLAIMS + "}")
    start(c, 0)
    c.observe("Delete", owners(c.wait_for(CLAIM, "data-w-0", owners, 40)))
    c.patch("StatefulSet", "w", "spec: {persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain}}")
    c.observe("Retain", owners(c.wait_for(CLAIM, "data-w-0", lambda thing: not owners(thing), 40)))


@scenario
def claim_of_another_controller(c):
    claim(c, ownerReferences=[reference(config_map(c, "operator"), controller=True)])
    workload(c, "StatefulSet", "{persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}, " + CLAIMS + "}")
    start(c, 0)
    status(c, readyReplicas=1)
    c.observe("events", await_events(c, "w", "ConflictingController"))
    c.observe("owners", owners(c.get(CLAIM, "data-w-0")))


@scenario
def revision_metadata(c):
    workload(c, "StatefulSet", metadata="{annotations: {kubernetes.io/change-cause: first}, labels: {own: label}}")
    status(c, replicas=1)
    revision = c.list("ControllerRevision")[0]
    c.observe("revision", [sorted(revision["metadata"]["labels"]), revision["metadata"]["annotations"], owners(revision)])


@scenario
def kubectl_rollout_undo(c):
    workload(c, "StatefulSet", "replicas: 0")
    status(c)
    set_image(c, "StatefulSet", "two")
    c.observe("updated without pods", status(c))
    c.observe("undo", c.kubectl("rollout", "undo", "statefulset/w").stdout)
    c.observe("rolled back", [status(c), revisions(c)])


@scenario
def broken_revision_blocks_the_rollback(c):
    workload(c, "StatefulSet")
    start(c, 0)
    status(c, readyReplicas=1)
    set_image(c, "StatefulSet", "broken")
    status(c, updatedReplicas=1, readyReplicas=0)
    set_image(c, "StatefulSet", "one")
    c.observe("blocked", [status(c), stable(c)])
    c.delete("Pod", "w-0")
    start(c, 0)
    c.observe("after the pod is deleted", status(c, readyReplicas=1))


@scenario
def scaling_up_below_the_partition(c):
    workload(c, "StatefulSet", "{updateStrategy: {rollingUpdate: {partition: 2}}, podManagementPolicy: Parallel}")
    start(c, 0)
    status(c, readyReplicas=1)
    set_image(c, "StatefulSet", "two")
    c.observe("staged", status(c))
    c.patch("StatefulSet", "w", "spec: {replicas: 3}")
    c.observe("scaled", [status(c, replicas=3), stable(c)])


@scenario
def min_ready_seconds_delay_the_next_pod(c):
    workload(c, "StatefulSet", "{replicas: 2, minReadySeconds: 600}")
    start(c, 0)
    c.observe("waiting", [status(c, readyReplicas=1), stable(c)])
    c.patch("StatefulSet", "w", "spec: {minReadySeconds: 1}")
    c.observe("continued", status(c, replicas=2))


@scenario
def bare_pods_are_adopted_by_name(c):
    set_ready(c, [bare_pod(c, "w-0", spec="hostname: w-0"), bare_pod(c, "stranger"), bare_pod(c, "w-5")])
    workload(c, "StatefulSet", "updateStrategy: {type: OnDelete}")
    c.gone("Pod", "w-5")
    c.observe("status", status(c, replicas=1))
    c.observe("pods", {name_of(pod): [len(owners(pod)), pod["metadata"]["labels"]] for pod in c.list("Pod")})


@scenario
def name_too_long_for_the_revision_label(c):
    name = "n" * 60
    workload(c, "StatefulSet", name=name)
    c.alias(c.until(lambda: c.list("ControllerRevision"), 40)[0]["metadata"]["name"], "revision")
    c.observe("events", await_events(c, name, "FailedCreate"))


@scenario
def deleted_set_only_reports(c):
    workload(c, "StatefulSet", "replicas: 2", metadata="finalizers: [a.example/b]")
    c.afterwards(lambda: c.patch("StatefulSet", "w", "metadata: {finalizers: null}"))
    status(c, replicas=1)
    c.delete("StatefulSet", "w")
    status(c)
    start(c, 0)
    c.observe("status", [status(c, readyReplicas=1), stable(c)])


@scenario
def revision_name_collision(c):
    workload(c, "StatefulSet", "replicas: 0")
    status(c)
    taken = c.list("ControllerRevision")[0]
    c.delete("StatefulSet", "w")
    c.gone("ControllerRevision", name_of(taken))
    c.create({"kind": "ControllerRevision", "metadata": {"name": name_of(taken)}, "revision": 9, "data": {"other": "data"}})
    workload(c, "StatefulSet", "replicas: 0")
    c.observe("status", [status(c), revisions(c).get("one")])
