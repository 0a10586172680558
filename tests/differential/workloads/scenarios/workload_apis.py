"""Create, read, update, list, watch and delete requests for the workload kinds, with their status and scale subresources."""
import json

from workloads.cluster import at
from workloads.controllers import APP, await_status, template
from workloads.runner import scenario

REPLICATED = {"replicas": 1, "selector": {"matchLabels": APP}, "template": template()}
JOB = {"suspend": True, "template": template(spec="restartPolicy: Never")}
CUSTOM = {"type": "Custom", "status": "True", "reason": "Set", "message": "patched", "lastTransitionTime": "2020-01-01T00:00:00Z"}


def lifecycle(c, kind, spec, status=None):
    """`status` is a patch of the status; by default it sets a condition."""
    labels = {"run": c.namespace}
    created = c.create({"kind": kind, "metadata": {"name": "w", "labels": labels}, "spec": spec})
    c.create({"kind": kind, "metadata": {"name": "other"}, "spec": json.loads(json.dumps(spec).replace('"app": "a"', '"app": "b"'))})
    c.patch(kind, "w", "metadata: {labels: {patched: 'yes'}}")
    c.update(kind, "w", lambda thing: thing["metadata"]["labels"].update(updated="yes"))
    c.observe("labels", c.get(kind, "w")["metadata"]["labels"])
    everywhere = c.path(kind).replace(f"/namespaces/{c.namespace}", "")
    c.observe("listed in all namespaces", len(c.server.get(f"{everywhere}?labelSelector=run%3D{c.namespace}").body["items"]))
    if "replicas" in spec:
        await_status(c, kind, replicas=1)
        scale = c.get(kind, "w", "scale")
        c.observe("scale", [scale["spec"], scale["status"]])
        c.update(kind, "w", lambda thing: thing["spec"].update(replicas=2), "scale")
        c.observe("scale updated", await_status(c, kind, replicas=2)["replicas"])
        c.patch(kind, "w", "spec: {replicas: 3}", "scale")
        c.observe("scale patched", await_status(c, kind, replicas=3)["replicas"])
    if kind != "LimitRange":
        status = status or {"conditions": [CUSTOM]}
        patched = c.patch(kind, "w", {"status": status}, "status")
        updated = c.update(kind, "w", lambda thing: thing["status"].update(status), "status")
        c.observe("status", [[thing["status"].get(key) for key in status] for thing in (patched, updated)] + [c.get(kind, "w", "status")["kind"]])
    c.observe("collection deleted", c.server.ask("DELETE", c.path(kind) + "?labelSelector=run", {"propagationPolicy": "Background"}).code)
    c.observe("remaining", [at(each, "metadata.name") for each in c.list(kind)])
    query = f"?watch=1&timeoutSeconds=2&labelSelector=run&resourceVersion={created['metadata']['resourceVersion']}"
    c.observe("watched", sorted({json.loads(line)["type"] for line in c.server.get(c.path(kind) + query, raw=True).body.splitlines()}))


@scenario
def deployment(c):
    lifecycle(c, "Deployment", REPLICATED)


@scenario
def replica_set(c):
    lifecycle(c, "ReplicaSet", REPLICATED)


@scenario
def replication_controller(c):
    lifecycle(c, "ReplicationController", {**REPLICATED, "selector": APP})


@scenario
def stateful_set(c):
    lifecycle(c, "StatefulSet", {**REPLICATED, "podManagementPolicy": "Parallel"})


@scenario
def daemon_set(c):
    lifecycle(c, "DaemonSet", {"selector": {"matchLabels": APP}, "template": template()})


@scenario
def job(c):
    lifecycle(c, "Job", JOB)


@scenario
def cron_job(c):
    lifecycle(c, "CronJob", {"schedule": "@yearly", "suspend": True, "jobTemplate": {"spec": JOB}}, {"lastScheduleTime": "2020-01-01T00:00:00Z"})


@scenario
def pod_disruption_budget(c):
    lifecycle(c, "PodDisruptionBudget", {"minAvailable": 1, "selector": {"matchLabels": APP}}, {"disruptedPods": {"p": "2020-01-01T00:00:00Z"}})


@scenario
def limit_range(c):
    lifecycle(c, "LimitRange", {"limits": [{"type": "Container", "max": {"cpu": "1"}}]})
