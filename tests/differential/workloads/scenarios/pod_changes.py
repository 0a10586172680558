"""In-place resizes and ephemeral containers."""
import re

from workloads.cluster import STRATEGIC, at, condition, container
from workloads.pod_status import conditions, container_status, events, stopped, wait_for_container, without_ids
from workloads.pod_steps import MISSING_IMAGE, MOUNT, NEVER, UNTIL_TOLD, end, running, set_container, sidecar, summary, synced, waiting
from workloads.runner import scenario

MEMORY_LIMIT = "cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null"


def memory(limit):
    return {"resources": {"requests": {"memory": "16Mi"}, "limits": {"memory": limit}}}


def cpu(request):
    return {"resources": {"requests": {"cpu": request}}}


def resize(c, fields, name="c", key="containers"):
    set_container(c, fields, name, key, "resize")


def with_condition(c, kind, check=bool):
    return c.wait_for("Pod", "p", lambda pod: check(condition(pod, kind)), 30)


def debug(c, *containers):
    c.patch("Pod", "p", {"spec": {"ephemeralContainers": list(containers)}}, "ephemeralcontainers", STRATEGIC)


@scenario
def memory_limit_grows_and_shrinks(c):
    item = {"path": "limit", "resourceFieldRef": {"containerName": "c", "resource": "limits.memory", "divisor": "1Mi"}}
    c.pod("p", spec={"volumes": [{"name": "v", "downwardAPI": {"items": [item]}}]}, fields={**memory("32Mi"), **MOUNT})
    c.ready("p")
    for size in ("64", "48"):
        resize(c, memory(size + "Mi"))
        pod = wait_for_container(c, "p", "resources.limits.memory", size + "Mi")
        synced(c, lambda size=size: c.exec("p", "cat /v/limit") == size)
        c.observe(size, [c.exec("p", MEMORY_LIMIT), container_status(pod)["restartCount"]])


@scenario
def resize_events(c):
    c.pod("p", fields=cpu("10m"))
    c.ready("p")
    resize(c, cpu("20m"))
    c.observe("completed", events(c, "p", "ResizeCompleted"))
    c.observe("started", [each["message"] for each in c.events("p", "ResizeStarted")])
    pod = with_condition(c, "PodResizeInProgress", lambda found: not found)
    c.observe("status", [container_status(pod)[key] for key in ("resources", "allocatedResources")])


@scenario
def sidecar_is_resized(c):
    c.pod("p", spec={"initContainers": [sidecar(fields=memory("32Mi"))]})
    c.ready("p")
    resize(c, memory("40Mi"), "side", "initContainers")
    pod = wait_for_container(c, "p", "resources.limits.memory", "40Mi", "side")
    c.observe("resized", [summary(pod), c.exec("p", MEMORY_LIMIT, "side")])


@scenario
def infeasible_resize_is_reverted(c):
    c.pod("p", fields=cpu("10m"))
    c.ready("p")
    resize(c, cpu("900"))
    pod = with_condition(c, "PodResizePending")
    c.observe("pending", [condition(pod, "PodResizePending").get("observedGeneration"), container_status(pod)["allocatedResources"], container_status(pod)["resources"]])
    resize(c, cpu("10m"))
    c.observe("reverted", conditions(with_condition(c, "PodResizePending", lambda found: not found)))


@scenario
def resize_is_deferred_on_a_full_node(c):
    c.pod("other", spec={"nodeName": c.nodes[0]}, fields=cpu("10m"))
    c.pod("p", spec={"nodeName": c.nodes[0]}, fields=cpu("10m"))
    c.ready("other")
    c.ready("p")
    resize(c, cpu(c.get("Node", c.nodes[0])["status"]["allocatable"]["cpu"]))
    pending = condition(with_condition(c, "PodResizePending"), "PodResizePending")
    c.observe("pending", [pending["reason"], re.sub(r"\d+", "N", pending["message"])])
    c.delete("Pod", "p")


@scenario
def memory_limit_below_the_usage(c):
    c.pod("p", "head -c 30000000 /dev/zero >/dev/shm/f; touch /tmp/full; exec sleep 3600", fields=memory("64Mi"))
    c.ready("p")
    c.until(lambda: c.exec("p", "ls /tmp/full"))
    resize(c, memory("20Mi"))
    pod = with_condition(c, "PodResizeInProgress", lambda found: found.get("reason"))
    failed = condition(pod, "PodResizeInProgress")
    c.observe("condition", [failed.get("reason"), re.sub(r"usage \(\d+\)", "usage (N)", failed.get("message", ""))])
    c.observe("unchanged", [summary(pod), container_status(pod)["resources"]])


@scenario
def resize_before_the_container_starts(c):
    c.pod("p", fields={**memory("32Mi"), **MISSING_IMAGE})
    waiting(c)
    resize(c, memory("40Mi"))
    c.wait_for("Pod", "p", lambda pod: at(pod, "status.observedGeneration") == 2)
    set_container(c, {"image": "busybox"})
    c.observe("started", [container_status(c.ready("p"))["resources"], c.exec("p", MEMORY_LIMIT)])


@scenario
def debugging_a_pod_that_initializes(c):
    c.pod("p", spec={"initContainers": [container("exec sleep 3600", name="init")]})
    running(c, "init")
    debug(c, container("cat /proc/1/comm", {"targetContainerName": "init"}, "debug"))
    c.observe("status", summary(wait_for_container(c, "p", "state.terminated", name="debug")))
    c.observe("log", c.logs("p", container="debug"))


@scenario
def debugging_a_container_that_never_started(c):
    c.pod("p", fields=MISSING_IMAGE)
    waiting(c)
    debug(c, container(fields={"targetContainerName": "c"}, name="debug"))
    c.observe("state", waiting(c, "debug"))


@scenario
def ephemeral_container_does_not_keep_the_pod_running(c):
    c.pod("p", UNTIL_TOLD, NEVER)
    c.ready("p")
    debug(c, container("exec sleep 3600", name="debug"), container("exit 5", name="failed"))
    running(c, "debug")
    pod = wait_for_container(c, "p", "state.terminated", name="failed")
    c.observe("debugging", [summary(pod), conditions(pod)["Ready"]])
    end(c, 0)
    c.observe("completed", summary(stopped(c, "p")))


@scenario
def ephemeral_container_uses_the_settings_of_the_pod(c):
    c.create("{kind: Secret, metadata: {name: s}, stringData: {A: secret}}")
    c.pod("p", spec={"securityContext": {"runAsUser": 1000, "fsGroup": 2000}, "volumes": [{"name": "v", "secret": {"secretName": "s"}}]})
    c.ready("p")
    debug(c, container("id -u; id -G; echo $A; cat /v/A; ls /var/run/secrets 2>&1", {**MOUNT, "envFrom": [{"secretRef": {"name": "s"}}]}, "debug"))
    wait_for_container(c, "p", "state.terminated", name="debug")
    c.observe("log", c.logs("p", container="debug"))


@scenario
def ephemeral_container_cannot_start(c):
    c.pod("p", spec={"securityContext": {"runAsNonRoot": True}}, fields={"securityContext": {"runAsUser": 1000}})
    c.ready("p")
    debug(c, container(name="root"))
    waiting(c, "root")
    pod = c.get("Pod", "p")
    c.observe("status", [without_ids(container_status(pod, "root")), conditions(pod)["Ready"]])
    c.observe("event", events(c, "p", "Failed"))
