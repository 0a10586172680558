"""The Job controller."""
from workloads.cluster import at, condition, parse, pod_spec
from workloads.controllers import (
    active,
    await_events,
    await_pods,
    await_status,
    bind_to_absent_node,
    finish,
    generic,
    limit_pods,
    name_of,
    orphan,
    owners,
    remove,
    set_ready,
    template,
    unlabel,
)
from workloads.runner import scenario

INDEX = "batch.kubernetes.io/job-completion-index"
IGNORE_DISRUPTIONS = "podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]}"


def job(c, spec, restart="Never"):
    return c.create({"kind": "Job", "metadata": {"name": "w"}, "spec": {"template": template(spec={"restartPolicy": restart}), **parse(spec)}})


def indexed(c, count, spec="{}"):
    job(c, {"completionMode": "Indexed", "completions": count, "parallelism": count, **parse(spec)})
    return sorted(await_pods(c, count), key=index)


def index(pod):
    return int(pod["metadata"]["annotations"][INDEX])


def counts(c, check=lambda thing: True, **expected):
    return await_status(c, "Job", check=lambda thing: at(thing, "status.uncountedTerminatedPods") == {} and check(thing), **expected)


def finished(c):
    return counts(c, lambda thing: condition(thing, "Complete") or condition(thing, "Failed"))


def successor(c, pod):
    return await_pods(c, 1, lambda other: index(other) == index(pod) and name_of(other) != name_of(pod))[0]


@scenario(quick=True)
def completions(c):
    job(c, "{completions: 3, parallelism: 2}")
    pods = await_pods(c, 2)
    c.observe("pod", [pods[0]["metadata"].get(key) for key in ("generateName", "labels", "annotations", "finalizers")] + owners(pods[0]))
    set_ready(c, pods[:1])
    c.observe("running", counts(c, active=2, ready=1))
    for pod in pods:
        finish(c, pod)
    c.observe("one left", counts(c, active=1, succeeded=2))
    finish(c, await_pods(c, 1)[0])
    c.observe("complete", finished(c))
    status = c.get("Job", "w")["status"]
    c.observe("condition order and times", [[each["type"] for each in status["conditions"]], status["startTime"], status["completionTime"]])
    c.observe("finalizers", [at(pod, "metadata.finalizers") for pod in c.list("Pod")])
    c.observe("events", await_events(c, "w", "SuccessfulCreate", "Completed"))
    c.patch("Job", "w", "spec: {ttlSecondsAfterFinished: 0}")
    c.observe("deleted after its TTL", [c.gone("Job", "w"), c.list("Pod")])


@scenario
def work_queue(c):
    job(c, "{parallelism: 3}")
    await_pods(c, 3)
    c.patch("Job", "w", "spec: {parallelism: 2}")
    first, second = await_pods(c, 2)
    c.observe("lower parallelism", counts(c, active=2, terminating=0))
    finish(c, first)
    c.observe("no replacement after a success", counts(c, active=1, succeeded=1))
    finish(c, second, 1)
    c.observe("complete", finished(c))


@scenario
def zero_completions(c):
    job(c, "{completions: 0}")
    c.observe("status", finished(c))


@scenario
def backoff_limit(c):
    job(c, "{backoffLimit: 1, completions: 2, parallelism: 2}")
    finish(c, await_pods(c, 2)[0], 1)
    c.observe("one failure", counts(c, active=2, failed=1))
    finish(c, await_pods(c, 2)[0], 1)
    c.observe("failed", finished(c))
    c.observe("events", await_events(c, "w", "SuccessfulDelete", "BackoffLimitExceeded"))


@scenario
def restarts_reach_backoff_limit(c):
    job(c, "{backoffLimit: 2}", "OnFailure")
    status = {"phase": "Running", "containerStatuses": [{"name": "c", "image": "one", "imageID": "", "ready": False, "restartCount": 2}]}
    c.patch("Pod", name_of(await_pods(c, 1)[0]), {"status": status}, "status")
    c.observe("status", finished(c))


@scenario
def active_deadline(c):
    job(c, "{activeDeadlineSeconds: 3600}")
    pod = await_pods(c, 1)[0]
    bind_to_absent_node(c, pod)
    c.patch("Job", "w", "spec: {activeDeadlineSeconds: 1}")
    c.observe("while its pod terminates", counts(c, failed=1, terminating=1))
    remove(c, pod)
    c.observe("failed", finished(c))
    c.observe("events", await_events(c, "w", "DeadlineExceeded"))


@scenario
def suspension(c):
    job(c, "{suspend: true, parallelism: 2, completions: 2}")
    c.observe("created suspended", counts(c, lambda thing: condition(thing, "Suspended")))
    c.observe("start time", at(c.get("Job", "w"), "status.startTime"))
    c.patch("Job", "w", "spec: {suspend: false}")
    c.observe("resumed", counts(c, active=2))
    c.patch("Job", "w", "spec: {suspend: true}")
    c.observe("suspended", counts(c, active=0, terminating=0))
    c.patch("Job", "w", "spec: {suspend: false}")
    c.observe("resumed again", counts(c, active=2))
    c.observe("events", await_events(c, "w", "Suspended", "Resumed", "SuccessfulDelete"))


@scenario
def adoption_and_deletion(c):
    job(c, "{parallelism: 2, completions: 4}")
    first, second = await_pods(c, 2)
    c.observe("adopted", orphan(c, first))
    released = unlabel(c, second)
    c.observe("released", [owners(released), at(released, "metadata.finalizers")])
    c.observe("replaced", len(await_pods(c, 2, owners)))
    c.delete("Job", "w", propagationPolicy="Foreground")
    c.gone("Job", "w")
    c.observe("only the released pod remains", [name_of(pod) for pod in c.list("Pod")] == [name_of(second)])


@scenario
def orphaning_deletion(c):
    job(c, "{manualSelector: true, selector: {matchLabels: {app: a}}}")
    pod = await_pods(c, 1)[0]
    c.observe("labels with a manual selector", pod["metadata"]["labels"])
    c.delete("Job", "w", propagationPolicy="Orphan")
    c.gone("Job", "w")
    c.observe("finalizers", at(c.wait_for("Pod", name_of(pod), lambda thing: not at(thing, "metadata.finalizers"), 40), "metadata.finalizers"))
    job(c, "{manualSelector: true, selector: {matchLabels: {app: a}}}")
    c.observe("adopted by a new Job", at(c.wait_for("Pod", name_of(pod), owners, 40), "metadata.finalizers"))
    finish(c, pod)
    c.observe("complete", [finished(c), len(c.list("Pod"))])


@scenario
def indexed_job_shrinks(c):
    pods = indexed(c, 5)
    c.observe("pod", [pods[1]["metadata"][key] for key in ("generateName", "labels", "annotations")])
    c.observe("hostname and variables", [pods[1]["spec"]["hostname"], at(pods[1], "spec.containers.0.env")])
    set_ready(c, pods[2:4])
    finish(c, pods[4])
    c.observe("before", counts(c, active=4, ready=2, succeeded=1))
    c.patch("Job", "w", "spec: {completions: 2, parallelism: 2}")
    c.observe("indexes kept", sorted(map(index, await_pods(c, 2))))
    c.observe("after", counts(c, active=2, terminating=0))
    for pod in pods[:2]:
        finish(c, pod)
    c.observe("complete", finished(c))


@scenario
def duplicate_index(c):
    pod = indexed(c, 2)[0]
    set_ready(c, [pod])
    counts(c, ready=1)
    metadata = {key: pod["metadata"][key] for key in ("labels", "annotations")}
    c.create({"kind": "Pod", "metadata": {"name": "duplicate", **metadata}, "spec": pod["spec"]})
    c.observe("duplicate deleted", c.until(lambda: c.get("Pod", "duplicate") is None, 40))
    c.observe("status", counts(c, active=2, terminating=0))


@scenario
def backoff_limit_per_index(c):
    pods = indexed(c, 3, "{backoffLimitPerIndex: 1, podFailurePolicy: {rules: [{action: FailIndex, onExitCodes: {operator: In, values: [42]}}, "
                         "{action: Ignore, onExitCodes: {operator: NotIn, values: [1]}}]}}")
    c.observe("started", counts(c, active=3))
    finish(c, pods[0], 42)
    c.observe("FailIndex", counts(c, active=2, failed=1))
    finish(c, pods[1], 7)
    second = successor(c, pods[1])
    c.observe("after an ignored failure", second["metadata"]["annotations"])
    finish(c, second, 1)
    third = successor(c, second)
    c.observe("after a counted failure", third["metadata"]["annotations"])
    finish(c, third, 1)
    finish(c, pods[2])
    c.observe("failed", finished(c))


@scenario
def max_failed_indexes(c):
    for pod in indexed(c, 3, "{backoffLimitPerIndex: 0, maxFailedIndexes: 1}")[:2]:
        finish(c, pod, 1)
    status = finished(c)
    c.observe("status", [status["conditions"], status["failed"]])


@scenario
def success_policy_all_indexes(c):
    for pod in indexed(c, 2, "successPolicy: {rules: [{succeededCount: 2}]}"):
        finish(c, pod)
    c.observe("status", finished(c))


@scenario
def success_policy_count(c):
    finish(c, indexed(c, 3, "successPolicy: {rules: [{succeededCount: 1}]}")[1])
    c.observe("status", finished(c))


@scenario
def success_policy_indexes(c):
    pods = indexed(c, 4, "successPolicy: {rules: [{succeededCount: 4}, {succeededIndexes: '0,2'}]}")
    finish(c, pods[0])
    finish(c, pods[1])
    c.observe("not met", counts(c, succeeded=2, active=2))
    finish(c, pods[2])
    c.observe("met", finished(c))


@scenario
def failure_policy_fails_job(c):
    job(c, "{parallelism: 2, completions: 2, podFailurePolicy: {rules: [{action: Count, onExitCodes: {operator: In, values: [1]}}, "
           "{action: FailJob, onExitCodes: {containerName: c, operator: In, values: [1, 42]}}]}}")
    finish(c, await_pods(c, 2)[0], 1)
    c.observe("Count", counts(c, failed=1, active=2))
    finish(c, await_pods(c, 2)[0], 42)
    c.observe("FailJob", finished(c))


@scenario
def ignored_failure_backs_off(c):
    job(c, IGNORE_DISRUPTIONS)
    # A finish time in the future keeps the back-off active even on a slow host.
    finish(c, await_pods(c, 1)[0], 137, -600, [{"type": "DisruptionTarget", "status": "True"}])
    c.observe("status", counts(c, lambda thing: not at(c.list("Pod")[0], "metadata.finalizers"), active=0))
    c.observe("no replacement yet", c.holds(lambda: not active(c), 3))


@scenario
def replacement_policy(c):
    pod = indexed(c, 1, "{podReplacementPolicy: Failed}")[0]
    bind_to_absent_node(c, pod)
    c.delete("Pod", name_of(pod))
    c.observe("terminating", counts(c, terminating=1))
    c.observe("no replacement yet", c.holds(lambda: not active(c), 2))
    finish(c, pod, 143)
    c.observe("replaced", counts(c, failed=1, active=1))


@scenario
def terminating_pod_counts_as_failed(c):
    job(c, "{}")
    pod = await_pods(c, 1)[0]
    bind_to_absent_node(c, pod)
    c.delete("Pod", name_of(pod))
    c.observe("replaced while it terminates", counts(c, failed=1, active=1, terminating=1))


@scenario
def unscheduled_pod_is_deleted(c):
    job(c, "{podReplacementPolicy: Failed, backoffLimit: 0}")
    c.delete("Pod", name_of(await_pods(c, 1)[0]))
    c.observe("status", finished(c))


@scenario
def quota_and_other_manager(c):
    limit_pods(c, 0)
    c.create({"kind": "Job", "metadata": {"name": "other"}, "spec": {"managedBy": "a.example/queue", "template": template(spec="restartPolicy: Never")}})
    job(c, "{}")
    c.observe("events", await_events(c, "w", "FailedCreate"))
    c.observe("status", counts(c))
    c.observe("managed by another controller", c.get("Job", "other")["status"])


@scenario
def eviction_is_ignored(c):
    job(c, {"backoffLimit": 0, **parse(IGNORE_DISRUPTIONS), "template": {"spec": pod_spec("exec sleep 3600", "restartPolicy: Never")}})
    pod = c.ready(name_of(await_pods(c, 1)[0]))
    c.observe("eviction", c.evict(name_of(pod)).code)
    c.gone("Pod", name_of(pod))
    c.observe("status", counts(c, active=1, ready=1, terminating=0))


@scenario
def containers_restart_in_place(c):
    script = "echo $JOB_COMPLETION_INDEX $(hostname); test -e /v/ran || { touch /v/ran; exit 1; }"
    spec = pod_spec(script, "{restartPolicy: OnFailure, volumes: [{name: v, emptyDir: {}}]}", "volumeMounts: [{name: v, mountPath: /v}]")
    job(c, {"completionMode": "Indexed", "completions": 1, "template": {"spec": spec}})
    c.wait_for("Job", "w", lambda thing: condition(thing, "Complete"))
    c.observe("status", finished(c))
    pod = c.list("Pod")[0]
    c.observe("pod", [generic(name_of(pod)), at(pod, "status.containerStatuses.0.restartCount"), c.logs(name_of(pod))])
