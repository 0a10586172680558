"""Building blocks for scenarios that control a running pod."""
import itertools
import json

from workloads.cluster import FOREVER, STRATEGIC, at, container
from workloads.pod_status import container_status, wait_for_container, without_ids

SHARED = {"volumes": [{"name": "v", "emptyDir": {}}]}
MOUNT = {"volumeMounts": [{"name": "v", "mountPath": "/v"}]}
NEVER = {"restartPolicy": "Never"}
MISSING_IMAGE = {"image": "missing:1", "imagePullPolicy": "Never"}
OTHER_NAME = "docker.io/library/busybox:latest"
# Runs until `end` gives it an exit code.
UNTIL_TOLD = "trap 'exit 0' TERM; until [ -s /tmp/code ]; do sleep 0.5; done; exit $(cat /tmp/code)"


def sidecar(script=FOREVER, fields=None, name="side"):
    return container(script, {"restartPolicy": "Always", **(fields or {})}, name)


def command(script):
    return {"exec": {"command": ["sh", "-c", script]}}


def probe(script, **settings):
    return {**command(script), "periodSeconds": 1, "timeoutSeconds": 10, **settings}


def running(c, name="c", pod="p"):
    return wait_for_container(c, pod, "state.running", name=name)


def end(c, code, name="c", pod="p"):
    running(c, name, pod)
    c.exec(pod, f"echo {code} >/tmp/code", name)


def restarted(c, name="c", count=1, pod="p"):
    def runs_again(thing):
        status = container_status(thing, name)
        return status.get("restartCount") == count and at(status, "state.running")
    return c.wait_for("Pod", pod, runs_again, 40)


def set_container(c, fields, name="c", key="containers", subresource=""):
    return c.patch("Pod", "p", {"spec": {key: [{"name": name, **fields}]}}, subresource, STRATEGIC)


def synced(c, check, pod="p"):
    """Like `until`, and changes an annotation before each check, which makes the kubelet sync the pod."""
    rounds = itertools.count()
    return c.until(lambda: c.patch("Pod", pod, {"metadata": {"annotations": {"sync": str(next(rounds))}}}) and check(), 40)


def waiting(c, name="c", pod="p"):
    """Returns the container's waiting state once it has a message."""
    return without_ids(at(container_status(wait_for_container(c, pod, "state.waiting.message", name=name), name), "state.waiting"))


def log_error(c, name="c"):
    """Returns the container's log, or the error message if the request fails."""
    body = c.logs("p", container=name)
    return json.loads(body)["message"] if body.startswith("{") else body


def summary(pod):
    """Returns the phase, and for each container its state, reason, exit code, restart count and readiness."""
    def one(status):
        (state, details), = status["state"].items()
        return [state, details.get("reason"), details.get("exitCode"), status["restartCount"], status["ready"]]
    statuses = [each for key, value in pod["status"].items() if key.lower().endswith("containerstatuses") for each in value]
    return {"phase": pod["status"]["phase"], **{each["name"]: one(each) for each in statuses}}


def host_directory(c, path=""):
    """Pod fields for a volume `v` that pods of this scenario share, on the first node."""
    source = {"path": path} if path else {"path": "/var/lib/" + c.namespace, "type": "DirectoryOrCreate"}
    return {"nodeName": c.nodes[0], "volumes": [{"name": "v", "hostPath": source}]}
