"""Init containers and sidecars that fail, restart or change."""
from workloads.cluster import FOREVER, at, condition, container
from workloads.pod_status import conditions, container_status, events, held_pod, observe_status, stopped, wait_for_container
from workloads.pod_steps import (
    MISSING_IMAGE,
    MOUNT,
    NEVER,
    OTHER_NAME,
    SHARED,
    UNTIL_TOLD,
    command,
    end,
    probe,
    restarted,
    running,
    set_container,
    sidecar,
    summary,
    waiting,
)
from workloads.runner import scenario


@scenario
def sidecar_restarts_in_a_pod_that_never_does(c):
    """The sidecar's lastState is not observed: upstream removes the exited container at a varying time."""
    c.pod("p", spec={**NEVER, "initContainers": [container("true", name="init"), sidecar(UNTIL_TOLD)]})
    initialized = condition(c.ready("p"), "Initialized")
    end(c, 0, "side")
    restarted(c, "side")
    pod = c.ready("p")
    c.observe("restarted", [summary(pod), conditions(pod)])
    c.observe("Initialized is unchanged", condition(pod, "Initialized") == initialized)


@scenario
def sidecar_readiness_counts(c):
    c.pod("p", spec={"initContainers": [sidecar(fields={"readinessProbe": probe("test -e /tmp/ready")})]})
    pod = wait_for_container(c, "p", "ready")
    c.observe("unready sidecar", [summary(pod), conditions(pod)])
    c.exec("p", "touch /tmp/ready", "side")
    c.observe("ready sidecar", summary(c.ready("p")))


@scenario
def sidecar_startup_probe_delays_the_next_init_container(c):
    inits = [sidecar(fields={"startupProbe": probe("test -e /tmp/up", failureThreshold=200)}), container("true", name="init")]
    c.pod("p", spec={"nodeName": c.nodes[0], "initContainers": inits})
    observe_status(c, "starting", running(c, "side"))
    c.exec("p", "touch /tmp/up", "side")
    c.observe("started", summary(c.ready("p")))


@scenario
def failed_init_container_stops_the_sidecar(c):
    c.pod("p", spec={"nodeName": c.nodes[0], **NEVER, "initContainers": [sidecar(), container("sleep 1; exit 4", name="init"), sidecar(name="later")]})
    observe_status(c, "failed", stopped(c, "p"))
    c.observe("Killing", events(c, "p", "Killing"))


@scenario
def sidecar_fails_its_liveness_probe(c):
    side = sidecar(fields={"livenessProbe": probe("! test -e /tmp/sick", failureThreshold=1)})
    c.pod("p", spec={**NEVER, "initContainers": [side]})
    c.ready("p")
    c.exec("p", "touch /tmp/sick", "side")
    restarted(c, "side")
    c.observe("restarted", summary(c.ready("p")))
    c.observe("Killing", events(c, "p", "Killing"))


@scenario
def sidecar_fails_its_startup_probe_once(c):
    side = sidecar("echo >>/v/runs; " + FOREVER, {**MOUNT, "startupProbe": probe("test $(wc -l </v/runs) -gt 1", failureThreshold=3)})
    c.pod("p", spec={**NEVER, **SHARED, "initContainers": [side]})
    c.observe("started", summary(c.ready("p")))
    c.observe("Killing", events(c, "p", "Killing"))


@scenario
def sidecar_image_changes(c):
    c.pod("p", spec={"initContainers": [sidecar()]})
    c.ready("p")
    set_container(c, {"image": OTHER_NAME}, "side", "initContainers")
    restarted(c, "side")
    c.observe("restarted", summary(c.ready("p")))
    c.observe("Killing", events(c, "p", "Killing"))


@scenario
def image_of_a_running_init_container_changes(c):
    c.pod("p", spec={"initContainers": [container(UNTIL_TOLD, name="init")]})
    running(c, "init")
    set_container(c, {"image": OTHER_NAME}, "init", "initContainers")
    c.wait_for("Pod", "p", lambda pod: at(pod, "status.observedGeneration") == 2)
    c.observe("keeps running", c.holds(lambda: not c.events("p", "Killing"), 3))
    end(c, 0, "init")
    c.observe("initialized", summary(c.ready("p")))


@scenario
def init_container_is_retried(c):
    inits = [container("echo first >>/v/runs", MOUNT, "first"), container("echo flaky >>/v/runs; test $(wc -l </v/runs) -gt 2", MOUNT, "flaky")]
    c.pod("p", spec={"restartPolicy": "OnFailure", **SHARED, "initContainers": inits}, fields=MOUNT)
    pod = c.ready("p")
    c.observe("initialized", summary(pod))
    c.observe("runs", c.exec("p", "cat /v/runs"))


@scenario
def init_containers_do_not_run_again_at_a_restart(c):
    c.pod("p", UNTIL_TOLD, {**SHARED, "initContainers": [container("echo init >>/v/runs", MOUNT, "init")]}, MOUNT)
    end(c, 1)
    restarted(c)
    c.observe("restarted", summary(c.ready("p")))
    c.observe("runs", c.exec("p", "cat /v/runs"))


@scenario
def init_container_without_its_image(c):
    c.pod("p", spec={"nodeName": c.nodes[0], "initContainers": [container("true", MISSING_IMAGE, "init")]})
    waiting(c, "init")
    observe_status(c, "waiting", c.get("Pod", "p"))
    set_container(c, {"image": "busybox"}, "init", "initContainers")
    c.observe("repaired", summary(c.ready("p")))


@scenario
def sidecar_hooks_around_a_job(c):
    hooks = {"postStart": command("sleep 1; echo postStart >>/v/order"), "preStop": command("echo preStop >>/v/order")}
    side = sidecar("trap 'cat /v/order; exit 0' TERM; sleep 3600 & wait", {**MOUNT, "lifecycle": hooks})
    main = {**MOUNT, "lifecycle": {"preStop": command("echo unexpected >>/v/order")}}
    c.pod("p", "echo main >>/v/order", {**NEVER, **SHARED, "initContainers": [side], "terminationGracePeriodSeconds": 30}, main)
    c.observe("completed", summary(stopped(c, "p")))
    c.observe("order", c.logs("p", container="side"))


@scenario
def sidecar_ignores_the_signal_after_a_job(c):
    c.pod("p", "true", {**NEVER, "initContainers": [sidecar("exec sleep 3600")]})
    pod = stopped(c, "p")
    c.observe("completed", [summary(pod), conditions(pod)])


@scenario
def deleted_while_the_sidecar_starts(c):
    held_pod(c, "p", spec={"initContainers": [sidecar(fields={"startupProbe": probe("false", failureThreshold=200)})]})
    running(c, "side")
    c.delete("Pod", "p")
    pod = stopped(c, "p")
    c.observe("deleted", [summary(pod), conditions(pod)])
    c.observe("started", container_status(pod, "side")["started"])
