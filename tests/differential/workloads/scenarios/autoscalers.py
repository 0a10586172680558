"""The HorizontalPodAutoscaler controller. Scenarios observe the first status, which stays for one period of 15 seconds."""
from workloads import metrics_server
from workloads.cluster import at, parse
from workloads.controllers import ago, await_events, await_pods, await_status, name_of, template
from workloads.extensions import define, group_of, version
from workloads.runner import scenario

KIND = "HorizontalPodAutoscaler"
AT_ONCE = {"scaleDown": {"stabilizationWindowSeconds": 0}}
QUEUE = {"type": "External", "external": {"metric": {"name": "queue"}, "target": {"type": "Value", "value": "1"}}}


def target(c, name, replicas, requests="{cpu: 100m, memory: 100Mi}", labels=None, spec=None):
    """Uses a StatefulSet, because its pod names are predictable."""
    labels = labels or {"app": name}
    pod = {"containers": [{"name": "c", "image": "one", "resources": {"requests": parse(requests)}}], **(parse(spec) or {})}
    c.create({"kind": "StatefulSet", "metadata": {"name": name}, "spec": {
        "replicas": replicas, "podManagementPolicy": "Parallel", "selector": {"matchLabels": labels}, "template": template(spec=pod, labels=labels)}})
    await_status(c, "StatefulSet", name, replicas=replicas)


def run(c, pod, ready=True, started=3600):
    conditions = [{"type": "Ready", "status": str(ready), "lastTransitionTime": ago(started)}]
    c.patch("Pod", pod, {"status": {"phase": "Running", "startTime": ago(started), "conditions": conditions}}, "status")


def autoscale(c, name, *metrics, **spec):
    reference = {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": name}
    c.create({"kind": KIND, "metadata": {"name": name}, "spec": {"scaleTargetRef": reference, "maxReplicas": 20, "metrics": list(metrics or [QUEUE]), **spec}})


def first_status(c, name):
    status = c.wait_for(KIND, name, lambda thing: at(thing, "status.conditions"), 60)["status"]
    status.pop("observedGeneration", None)  # set since 1.35
    return {**status, "conditions": [[each.get(key) for key in ("type", "status", "reason", "message")] for each in status.get("conditions", [])]}


def observe_all(c):
    statuses = {name: first_status(c, name) for name in map(name_of, c.list(KIND))}
    for name, status in statuses.items():
        c.observe(name, status)
    return statuses


@scenario
def missing_target(c):
    autoscale(c, "absent")
    autoscale(c, "unknown", scaleTargetRef={"apiVersion": "a.example/v1", "kind": "Herd", "name": "h"})
    observe_all(c)
    c.observe("events", await_events(c, "absent", "FailedGetScale"))


@scenario
def replicas_outside_the_range(c):
    target(c, "above", 3)
    target(c, "below", 1)
    autoscale(c, "above", maxReplicas=2)
    autoscale(c, "below", minReplicas=2)
    for name in observe_all(c):
        c.observe(name + " scaled", [c.get("StatefulSet", name)["spec"]["replicas"], await_events(c, name, "SuccessfulRescale")])


@scenario
def target_scaled_to_zero(c):
    target(c, "w", 0)
    autoscale(c, "w")
    observe_all(c)


@scenario
def metrics_api_is_absent(c):
    target(c, "w", 1)
    autoscale(c, "w")
    observe_all(c)
    c.observe("events", await_events(c, "w", "FailedGetExternalMetric", "FailedComputeMetricsReplicas"))


@scenario
def two_autoscalers_for_one_target(c):
    target(c, "w", 1)
    autoscale(c, "w")
    autoscale(c, "x", scaleTargetRef={"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "w"})

    def ambiguous(thing):
        return [each for each in at(thing, "status.conditions") or [] if each["reason"] == "AmbiguousSelector"]
    for each in ambiguous(c.wait_for(KIND, "x", ambiguous, 40)):
        # Upstream lists the autoscalers in random order.
        c.observe("condition", [each["type"], each["status"], sorted(each["message"].replace("[", "").replace("]", "").split())])


@scenario
def custom_resource_as_target(c):
    define(c, "Herd", version(subresources={"scale": {"specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas"}}))
    for name, replicas in (("large", 30), ("unselected", 2)):
        c.create({"kind": "Herd", "metadata": {"name": name}, "spec": {"replicas": replicas}})
        autoscale(c, name, scaleTargetRef={"apiVersion": group_of(c) + "/v1", "kind": "Herd", "name": name})
    c.observe("scaled", c.wait_for("Herd", "large", lambda thing: thing["spec"]["replicas"] != 30)["spec"])
    c.observe("no selector", await_events(c, "unselected", "SelectorRequired", "FailedComputeMetricsReplicas"))


@scenario
def target_of_a_removed_api_version(c):
    target(c, "w", 1)
    autoscale(c, "w", minReplicas=2, scaleTargetRef={"apiVersion": "apps/v1beta2", "kind": "StatefulSet", "name": "w"})
    observe_all(c)


def resource(name="cpu", **target_value):
    kind = "Utilization" if "averageUtilization" in target_value else "AverageValue"
    return {"type": "Resource", "resource": {"name": name, "target": {"type": kind, **target_value}}}


@scenario(exclusive=True)
def resource_metrics(c):
    half, used = resource(averageUtilization=50), {}

    def answer(_, query):
        name = query["labelSelector"].split("=")[1]
        return "PodMetricsList", [{"metadata": {"name": f"{name}-{index}"}, "timestamp": ago(0), "window": "10s",
                                   "containers": [{"name": "c", "usage": {"cpu": cpu, "memory": "150Mi"}}]} for index, cpu in enumerate(used[name]) if cpu]
    container = {"type": "ContainerResource", "containerResource": {"name": "cpu", "container": "c", "target": half["resource"]["target"]}}
    cases = {"up": (["80m", "71234567n"], [half], {}), "tolerated": (["54m"], [half], {}), "limited": (["900m"], [half], {}),
             "maximum": (["900m"], [half], {"maxReplicas": 3}), "stabilized": (["1m", "1m"], [half], {}),
             "minimum": (["1m", "1m", "1m"], [half], {"minReplicas": 2, "behavior": AT_ONCE}), "missing": (["10m", "10m", None], [half], {"behavior": AT_ONCE}),
             "starting": (["60m", "900m"], [half], {}), "memory": (["1m"], [half, resource("memory", averageValue="60Mi")], {}),
             "container": (["100m"], [container], {}), "unrequested": (["100m"], [half], {}), "unmeasured": ([None], [half], {}),
             "pod-level": (["100m"], [half], {})}
    for name, (usage, _, _) in cases.items():
        used[name] = usage
        target(c, name, len(usage), **{"unrequested": {"requests": "{}"}, "pod-level": {"spec": "resources: {requests: {cpu: 200m}}"}}.get(name, {}))
    for pod in c.list("Pod"):
        run(c, name_of(pod), *((False, 5) if name_of(pod) == "starting-1" else ()))
    metrics_server.serve(c, ["metrics.k8s.io/v1beta1"], answer)
    for name, (_, metrics, spec) in cases.items():
        autoscale(c, name, *metrics, **spec)
    observe_all(c)
    c.observe("events", await_events(c, "up", "SuccessfulRescale") + await_events(c, "minimum", "SuccessfulRescale"))


def external(number, selector=None, **target_value):
    """The adapter returns the number in the metric's name."""
    kind = "Value" if "value" in target_value else "AverageValue"
    metric = {"name": f"is-{number}", **({"selector": {"matchLabels": selector}} if selector else {})}
    return {"type": "External", "external": {"metric": metric, "target": {"type": kind, **target_value}}}


@scenario(exclusive=True)
def custom_metrics_and_behavior(c):
    def answer(path, query):
        value = {"timestamp": ago(0), "value": path[-1].removeprefix("is-")}
        if len(path) == 1:
            return "ExternalMetricValueList", [] if value["value"] == "none" else [{"metricName": path[0], **value}] * (2 if query.get("labelSelector") else 1)
        names = ["pods-0", "pods-1"] if path[0] == "pods" else [path[1]]
        return "MetricValueList", [{"describedObject": {"name": name}, "metric": {"name": path[-1]}, **value} for name in names]
    pods = {"type": "Pods", "pods": {"metric": {"name": "is-1500"}, "target": {"type": "AverageValue", "averageValue": "1k"}}}
    described = {"type": "Object", "object": {"describedObject": {"apiVersion": "v1", "kind": "Service", "name": "metrics"},
                                              **external(3, value="2")["external"]}}
    many, few, none = external(10, averageValue="1"), external(0, averageValue="1"), external("none", value="1")
    one_pod = [{"type": "Pods", "value": 1, "periodSeconds": 60}]
    cases = {"pods": (2, [pods], {}), "object": (2, [described], {}), "value": (2, [external("1500m", {"queue": "a"}, value="2")], {}),
             "average": (3, [external(10, averageValue="2500m")], {}), "up-with-failure": (1, [none, many], {}), "down-with-failure": (2, [few, none], AT_ONCE),
             "default-policies": (1, [many], AT_ONCE), "up-policy": (1, [many], {"scaleUp": {"policies": one_pod}}),
             "up-window": (1, [many], {"scaleUp": {"stabilizationWindowSeconds": 600}}), "down-window": (2, [few], {"scaleUp": {"policies": one_pod}}),
             "down-policy": (3, [few], {"scaleDown": {"stabilizationWindowSeconds": 0, "policies": one_pod}}),
             "down-disabled": (2, [few], {"scaleDown": {"stabilizationWindowSeconds": 0, "selectPolicy": "Disabled"}})}
    for name, (replicas, _, _) in cases.items():
        target(c, name, replicas)
    for pod in await_pods(c, sum(case[0] for case in cases.values())):
        run(c, name_of(pod))
    metrics_server.serve(c, ["external.metrics.k8s.io/v1beta1", "custom.metrics.k8s.io/v1beta2"], answer)
    for name, (_, metrics, behavior) in cases.items():
        autoscale(c, name, *metrics, behavior=behavior or None)
    observe_all(c)
