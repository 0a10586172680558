"""Pods for the default scheduler that start no container, because they mount a ConfigMap that does not exist."""
from workloads.cluster import at, condition, parse
from workloads.controllers import bare_pod, name_of

REQUIRED, PREFERRED = "requiredDuringSchedulingIgnoredDuringExecution", "preferredDuringSchedulingIgnoredDuringExecution"
HOST = "kubernetes.io/hostname"


def submit(c, name, spec=None, on=None, labels=None, fields=None, claims=(), finalizers=()):
    """`on` is the index of the only node that the pod selects."""
    spec = parse(spec) or {}
    volumes = [{"name": "absent", "configMap": {"name": "absent"}}, *spec.get("volumes", []),
               *({"name": each, "persistentVolumeClaim": {"claimName": each}} for each in claims)]
    mounts = [{"name": each["name"], "mountPath": "/" + each["name"]} for each in volumes]
    return bare_pod(c, name, {"labels": labels or {}, "finalizers": list(finalizers)}, {
        "schedulerName": "default-scheduler", "terminationGracePeriodSeconds": 0, "nodeSelector": {} if on is None else {HOST: c.nodes[on]},
        "containers": [{"name": "c", "image": "one", "imagePullPolicy": "Never", "volumeMounts": mounts, **(parse(fields) or {})}], **spec, "volumes": volumes})


def outcome(c, name):
    """Returns the pod's node, or the reason why it is unschedulable."""
    pod = c.wait_for("Pod", name, lambda thing: condition(thing, "PodScheduled"), 20)
    return at(pod, "spec.nodeName") or condition(pod, "PodScheduled").get("message")


def place(c, name, *arguments, **options):
    submit(c, name, *arguments, **options)
    return outcome(c, name)


def node_of(c, name):
    return at(c.wait_for("Pod", name, lambda pod: at(pod, "spec.nodeName"), 30), "spec.nodeName")


def priority(c, value):
    return {"priorityClassName": name_of(c.create({"kind": "PriorityClass", "metadata": {"name": f"{c.namespace}-{value}"}, "value": value}))}


def term(key=HOST, **labels):
    return {"topologyKey": key, "labelSelector": {"matchLabels": labels}}


def first_event(c, name, reason, seconds=20):
    return at(c.until(lambda: c.events(name, reason), seconds), "0", {})


def event_text(c, name, reason):
    event = first_event(c, name, reason)
    return [event.get("type"), event.get("message")]
