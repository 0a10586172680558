"""Helpers for scenarios about controllers. Their pods never reach a kubelet: the scenario writes the pods' status."""
import datetime
import re

from workloads.cluster import STRATEGIC, at, parse

APP = {"app": "a"}
SUFFIX = "[bcdfghjklmnpqrstvwxz2456789]"


def template(image="one", spec=None, labels=APP):
    return {"metadata": {"labels": dict(labels)},
            "spec": {"schedulerName": "nobody", "automountServiceAccountToken": False, "containers": [{"name": "c", "image": image}], **(parse(spec) or {})}}


def workload(c, kind, spec=None, name="w", metadata=None, pod=None):
    selector = APP if kind == "ReplicationController" else {"matchLabels": APP}
    return c.create({"kind": kind, "metadata": {"name": name, **(parse(metadata) or {})},
                     "spec": {"selector": selector, "template": template(spec=pod), **(parse(spec) or {})}})


def bare_pod(c, name, metadata=None, spec=None):
    return c.create({"kind": "Pod", "metadata": {"name": name, "labels": APP, **(parse(metadata) or {})}, "spec": template(spec=spec)["spec"]})


def set_image(c, kind, image, name="w", annotations=None):
    patch = {"metadata": {"annotations": annotations or {}}, "spec": {"template": {"spec": {"containers": [{"name": "c", "image": image}]}}}}
    return c.patch(kind, name, patch, form=STRATEGIC)


def name_of(thing):
    return thing["metadata"]["name"]


def image_of(thing):
    return at(thing, "spec.containers.0.image") or at(thing, "spec.template.spec.containers.0.image")


def owners(thing):
    return [{key: value for key, value in owner.items() if key != "uid"} for owner in at(thing, "metadata.ownerReferences") or []]


def ago(seconds):
    return (datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(seconds=seconds)).strftime("%Y-%m-%dT%H:%M:%SZ")


def active(c, labels=""):
    return [pod for pod in c.list("Pod", labels)
            if not at(pod, "metadata.deletionTimestamp") and at(pod, "status.phase") not in ("Succeeded", "Failed")]


def await_pods(c, count, check=lambda pod: True, labels=""):
    """Waits until exactly `count` active pods satisfy `check`, and returns them."""
    found = []

    def counted():
        found[:] = filter(check, active(c, labels))
        return len(found) == count
    c.until(counted, 40)
    return found


def set_ready(c, pods, ready=True, since=0):
    for pod in pods:
        conditions = [{"type": "Ready", "status": str(ready), "lastTransitionTime": ago(since)}]
        c.patch("Pod", name_of(pod), {"status": {"phase": "Running", "conditions": conditions}}, "status")


def finish(c, pod, code=0, since=3600, conditions=()):
    """By default the pod finished so long ago that no back-off remains."""
    state = {"terminated": {"exitCode": code, "finishedAt": ago(since)}}
    status = {"phase": "Failed" if code else "Succeeded", "conditions": list(conditions),
              "containerStatuses": [{"name": "c", "image": "one", "imageID": "", "ready": False, "restartCount": 0, "state": state}]}
    c.patch("Pod", name_of(pod), {"status": status}, "status")


def bind_to_absent_node(c, pod):
    """Once deleted, such a pod stays Terminating until `remove`, or until the pod garbage collector acts after 40 seconds."""
    binding = {"apiVersion": "v1", "kind": "Binding", "metadata": {"name": name_of(pod)}, "target": {"name": c.namespace + "-absent"}}
    c.server.ask("POST", c.path("Pod", name_of(pod), "binding"), binding)
    c.afterwards(lambda: remove(c, pod))


def remove(c, pod):
    c.delete("Pod", name_of(pod), gracePeriodSeconds=0)


def summary(thing):
    """Returns the status without timestamps, revision names and UIDs. Conditions are keyed by type."""
    status = {key: value for key, value in (thing.get("status") or {}).items() if not key.endswith(("Time", "Revision"))}
    status.pop("terminatingReplicas", None)  # added in 1.35
    if "conditions" in status:
        status["conditions"] = {each["type"]: [each["status"], each.get("reason"), generic(each.get("message", ""))] for each in status["conditions"]}
    return status


def await_status(c, kind, name="w", check=lambda thing: True, **counts):
    """Waits until the status reflects the latest generation and has these counts, and returns its summary."""
    def reached(thing):
        current = kind in ("Job", "CronJob") or at(thing, "status.observedGeneration") == at(thing, "metadata.generation")
        return current and all(at(thing, "status." + key, 0) == value for key, value in counts.items()) and check(thing)
    return summary(c.wait_for(kind, name, reached, 40))


def generic(text):
    """Replaces template hashes, schedule times and random suffixes in names."""
    text = re.sub(r"\bw-\d{8}\b", "w-<minute>", text)
    text = re.sub(rf"\bw-{SUFFIX}{{6,10}}\b", "w-<hash>", text)
    return re.sub(rf"\b(w|w-\d+|w-<hash>)-{SUFFIX}{{5}}\b", r"\1-<suffix>", text)


def await_events(c, name, *reasons):
    """Waits for an event of each reason, and returns the distinct events that have these reasons."""
    c.until(lambda: set(reasons) <= {event["reason"] for event in c.events(name)}, 30)
    return sorted({f"{event['type']} {event['reason']} {event.get('reportingComponent')}: {generic(event['message'])}"
                   for event in c.events(name) if event["reason"] in reasons})


def limit_pods(c, count):
    c.create({"kind": "ResourceQuota", "metadata": {"name": "q"}, "spec": {"hard": {"pods": str(count)}}})
    c.wait_for("ResourceQuota", "q", lambda quota: at(quota, "status.used.pods"))


def orphan(c, pod):
    """Removes the owner references of a pod, and returns those that it has once it is adopted again."""
    c.patch("Pod", name_of(pod), {"metadata": {"ownerReferences": None}})
    return owners(c.wait_for("Pod", name_of(pod), owners, 40))


def unlabel(c, pod):
    """Removes the labels of a pod, and returns the pod once it is released."""
    c.patch("Pod", name_of(pod), {"metadata": {"labels": None}})
    return c.wait_for("Pod", name_of(pod), lambda thing: not owners(thing) and not at(thing, "metadata.finalizers"), 40)
