"""Phases, container states, conditions and events from a pod's creation to its termination."""
from workloads.cluster import FOREVER, STRATEGIC, at, condition, container
from workloads.pod_status import conditions, container_status, events, held_pod, observe_status, stopped, wait_for_container, without_ids
from workloads.runner import scenario

SHARED = {"volumes": [{"name": "v", "emptyDir": {}}]}
MOUNT = {"volumeMounts": [{"name": "v", "mountPath": "/v"}]}
SIDECAR = {"restartPolicy": "Always"}


def on_node(c, **spec):
    return {"nodeName": c.nodes[0], **spec}


@scenario(quick=True)
def init_containers_run_in_order(c):
    inits = [container(f"echo {name} >>/v/order", MOUNT, name) for name in "za"]
    c.pod("p", "cat /v/order", on_node(c, restartPolicy="Never", initContainers=inits, **SHARED), MOUNT)
    pod = stopped(c, "p")
    c.observe("order", c.logs("p", container="c"))
    c.observe("order of statuses", [each["name"] for each in pod["status"]["initContainerStatuses"]])
    c.observe("order of conditions", [each["type"] for each in pod["status"]["conditions"]])
    observe_status(c, "completed", pod)
    for reason in ("Pulled", "Created", "Started"):
        c.observe(reason, events(c, "p", reason, 3))


@scenario
def initializing_then_running(c):
    inits = [container("until [ -e /tmp/go ]; do sleep 1; done", name="first"), container("true", name="second")]
    size = {"cpu": "50m", "memory": "32Mi"}
    mounts = [{"name": "v", "mountPath": "/v"}, {"name": "v", "mountPath": "/r", "readOnly": True}]
    containers = [container(fields={"resources": {"limits": size}, "volumeMounts": mounts}, name="z"), container(name="b")]
    c.pod("p", spec=on_node(c, initContainers=inits, containers=containers, **SHARED))
    observe_status(c, "initializing", wait_for_container(c, "p", "state.running", name="first"))
    c.exec("p", "touch /tmp/go", "first")
    pod = c.ready("p")
    observe_status(c, "running", pod)
    c.observe("order of statuses", [each["name"] for each in pod["status"]["containerStatuses"]])
    c.observe("generations of conditions", {each["type"]: each.get("observedGeneration") for each in pod["status"]["conditions"]})


@scenario
def init_container_fails(c):
    inits = [container("exit 3", name="bad"), container("true", name="later")]
    c.pod("never", spec=on_node(c, restartPolicy="Never", initContainers=inits))
    c.pod("always", spec=on_node(c, initContainers=inits))
    observe_status(c, "Never", stopped(c, "never"))
    pod = c.wait_for("Pod", "always", lambda thing: container_status(thing, "bad").get("restartCount", 0) >= 2)
    c.observe("Always: phase", pod["status"]["phase"])
    c.observe("Always: conditions", conditions(pod))
    c.observe("Always: others", [container_status(pod, name)["state"] for name in ("later", "c")])
    c.observe("Always: BackOff", events(c, "always", "BackOff"))


@scenario
def restart_policies(c):
    second_time = "[ -e /v/ran ] && {{ {}; }}; touch /v/ran; exit {}"
    c.pod("always", second_time.format(FOREVER, 0), on_node(c, **SHARED), MOUNT)
    c.pod("on-failure", second_time.format("exit 0", 1), on_node(c, restartPolicy="OnFailure", **SHARED), MOUNT)
    c.pod("never", spec=on_node(c, restartPolicy="Never", containers=[container("exit 7"), container("true", name="good")]))
    wait_for_container(c, "always", "restartCount", 1)
    observe_status(c, "Always", c.ready("always"))
    observe_status(c, "OnFailure", stopped(c, "on-failure"))
    observe_status(c, "Never", stopped(c, "never"))
    c.delete("Pod", "never")
    c.observe("a failed pod can be deleted", c.gone("Pod", "never"))


@scenario
def crash_loop(c):
    c.pod("p", "echo output; exit 2", on_node(c))
    pod = c.wait_for("Pod", "p", lambda thing: at(container_status(thing), "state.waiting.reason") == "CrashLoopBackOff", 150)
    status = container_status(pod)
    c.observe("phase", pod["status"]["phase"])
    c.observe("message", status["state"]["waiting"]["message"].split(" ", 2)[2])
    c.observe("last state", without_ids(status["lastState"]))
    c.observe("ready and started", [status["ready"], status["started"]])
    c.observe("previous log", c.until(lambda: c.logs("p", previous="true") == "output\n"))


@scenario
def termination_messages(c):
    fallback = {"terminationMessagePolicy": "FallbackToLogsOnError"}
    containers = [
        container("printf file >/dev/termination-log; echo log", fallback, "file"),
        container("echo log", fallback, "success"),
        container("echo one; printf two; exit 1", fallback, "failure"),
        container("seq 1 200; exit 1", fallback, "many-lines"),
        container("printf mine >/dev/own", {"terminationMessagePath": "/dev/own", "securityContext": {"runAsUser": 1000}}, "own-path"),
        container("seq 1 3000 >/dev/termination-log", name="long"),
    ]
    c.pod("p", spec={"restartPolicy": "Never", "containers": containers})
    pod = stopped(c, "p")
    for each in containers:
        message = at(container_status(pod, each["name"]), "state.terminated.message", "")
        c.observe(each["name"], [len(message), message[:12], message[-12:]])


@scenario
def containers_that_cannot_start(c):
    containers = [
        container(fields={"image": "missing:1", "imagePullPolicy": "Never"}, name="never-pull"),
        container(fields={"image": "Not A Name"}, name="bad-name"),
        container(fields={"image": "UPPER/Case"}, name="upper-case"),
        container(fields={"envFrom": [{"configMapRef": {"name": "later"}}]}, name="no-map"),
        container(fields={"securityContext": {"runAsNonRoot": True}}, name="root-image"),
        container(fields={"securityContext": {"runAsNonRoot": True, "runAsUser": 0}}, name="root-user"),
    ]
    c.pod("p", spec=on_node(c, containers=containers))
    for each in containers:
        name = each["name"]
        pod = c.wait_for("Pod", "p", lambda thing, name=name: at(container_status(thing, name), "state.waiting.message"))
        c.observe(name, container_status(pod, name)["state"])
        c.observe(name + ": Failed", events(c, "p", "Failed", 1, name))
    c.observe("InspectFailed", events(c, "p", "InspectFailed", 2))
    c.observe("phase", pod["status"]["phase"])
    c.create("{kind: ConfigMap, metadata: {name: later}}")
    c.observe("starts once the ConfigMap exists", list(container_status(wait_for_container(c, "p", "state.running", name="no-map"), "no-map")["state"]))


@scenario
def image_pull_fails(c):
    c.pod("p", fields={"image": "127.0.0.1:1/none:1"})
    pod = wait_for_container(c, "p", "state.waiting.reason", "ImagePullBackOff")
    c.observe("state", container_status(pod)["state"]["waiting"]["message"].split(": failed to do request")[0])
    c.observe("phase", pod["status"]["phase"])
    for reason in ("Pulling", "BackOff"):
        c.observe(reason, events(c, "p", reason))
    c.observe("Failed", [message.split(": failed to do request")[0] for _, _, message in events(c, "p", "Failed", 3)])


@scenario
def label_with_a_name_of_the_runtime(c):
    c.pod("p", "true", "restartPolicy: Never", metadata="labels: {io.kubernetes.pod.uid: other, io.kubernetes.pod.name: other}")
    c.observe("phase", stopped(c, "p")["status"]["phase"])


@scenario
def sandbox_is_recreated(c):
    """In a shared process namespace, a container can kill the sandbox's process."""
    inits = [container("echo init >>/v/runs", MOUNT, "init")]
    for name, policy in (("always", "Always"), ("on-failure", "OnFailure"), ("never", "Never")):
        c.pod(name, spec={"restartPolicy": policy, "shareProcessNamespace": True, "initContainers": inits, **SHARED}, fields=MOUNT)
        c.ready(name)
        c.exec(name, "kill 1")
    for name in ("always", "on-failure"):
        wait_for_container(c, name, "restartCount")
    pod = c.ready("always")
    c.observe("Always", [container_status(pod, name)["restartCount"] for name in ("init", "c")])
    c.observe("event", events(c, "always", "SandboxChanged"))
    c.ready("on-failure")
    c.observe("OnFailure", c.exec("on-failure", "cat /v/runs"))
    c.observe("Never", [stopped(c, "never")["status"]["phase"], c.events("never", "SandboxChanged")])


@scenario
def command_not_found(c):
    c.pod("p", spec=on_node(c, restartPolicy="Never"), fields={"command": ["/none"]})
    pod = stopped(c, "p")
    ended = container_status(pod)["state"]["terminated"]
    c.observe("phase", pod["status"]["phase"])
    c.observe("state", [ended["reason"], ended["exitCode"], "/none" in ended["message"], ended["startedAt"].startswith("1970")])


@scenario(quick=True)
def deleted_pod_reaches_a_final_phase(c):
    held_pod(c, "clean", spec=on_node(c))
    held_pod(c, "waiting", spec=on_node(c), fields={"image": "missing:1", "imagePullPolicy": "Never"})
    c.ready("clean")
    wait_for_container(c, "waiting", "state.waiting.reason", "ErrImageNeverPull")
    for name in ("clean", "waiting"):
        c.delete("Pod", name)
    for name in ("clean", "waiting"):
        observe_status(c, name, terminated(c, name))
    c.observe("Killing", events(c, "clean", "Killing"))


def terminated(c, name):
    """The kubelet sets the grace period to zero when it has finished with a deleted pod."""
    return c.wait_for("Pod", name, lambda thing: thing["metadata"].get("deletionGracePeriodSeconds") == 0)


@scenario
def deleted_before_completion(c):
    held_pod(c, "killed", "sleep 3600", on_node(c))
    held_pod(c, "initializing", spec=on_node(c, initContainers=[container("sleep 3600", name="first"), container(name="second")]))
    held_pod(c, "no-volume", spec=on_node(c, volumes=[{"name": "v", "configMap": {"name": "none"}}]), fields=MOUNT)
    held_pod(c, "completed", "true", on_node(c, restartPolicy="Never"))
    c.ready("killed")
    wait_for_container(c, "initializing", "state.running", name="first")
    observe_status(c, "waiting for a volume", wait_for_container(c, "no-volume", "state.waiting"))
    stopped(c, "completed")
    names = ("killed", "initializing", "no-volume")
    for name in (*names, "completed"):
        c.delete("Pod", name)
    for name in names:
        observe_status(c, name, terminated(c, name))
    c.observe("completed stays Succeeded", c.holds(lambda: at(c.get("Pod", "completed"), "status.phase") == "Succeeded", 3))


@scenario
def active_deadline(c):
    c.pod("p", spec=on_node(c))
    c.ready("p")
    c.patch("Pod", "p", "spec: {activeDeadlineSeconds: 1}")
    pod = stopped(c, "p")
    c.observe("status", [pod["status"].get(key) for key in ("phase", "reason", "message")])
    c.observe("exit code", at(container_status(wait_for_container(c, "p", "state.terminated")), "state.terminated.exitCode"))
    c.observe("disruption", condition(pod, "DisruptionTarget"))
    c.observe("event", events(c, "p", "DeadlineExceeded"))


@scenario
def pod_completes_after_its_sidecar(c):
    slow = container("trap 'sleep 4; exit 5' TERM; touch /tmp/up; sleep 3600 & wait",
                     {**SIDECAR, "startupProbe": {"exec": {"command": ["test", "-e", "/tmp/up"]}, "periodSeconds": 1, "failureThreshold": 60}}, "side")
    c.pod("p", "true", on_node(c, restartPolicy="Never", initContainers=[slow], terminationGracePeriodSeconds=60))
    first = c.phase("p", "Succeeded", "Failed")
    c.observe("sidecar at the first final phase", list(container_status(first, "side")["state"]))
    observe_status(c, "completed", stopped(c, "p"))


@scenario
def sidecars_stop_last_in_reverse_order(c):
    def noting(name, before="true", **fields):
        return container(f"trap '{before}; echo {name} >>/v/order; cp /v/order /dev/termination-log; exit 0' TERM; touch /tmp/up; sleep 3600 & wait",
                         {**MOUNT, "readinessProbe": {"exec": {"command": ["test", "-e", "/tmp/up"]}, "periodSeconds": 2}, **fields}, name)
    hook = {"preStop": {"exec": {"command": ["sh", "-c", "echo hook >>/v/order"]}}}
    inits = [noting("first", lifecycle=hook, **SIDECAR), noting("second", **SIDECAR)]
    main = noting("c", "until grep -q hook /v/order; do sleep 1; done")
    held_pod(c, "p", spec=on_node(c, initContainers=inits, containers=[main], terminationGracePeriodSeconds=40, **SHARED))
    observe_status(c, "running", c.ready("p"))
    c.delete("Pod", "p")
    pod = terminated(c, "p")
    c.observe("order", at(container_status(pod, "first"), "state.terminated.message"))
    c.observe("phase", pod["status"]["phase"])
    c.observe("Killing", events(c, "p", "Killing", 3))


@scenario
def image_change_restarts_the_container(c):
    c.pod("p", spec=on_node(c))
    c.ready("p")
    c.patch("Pod", "p", "spec: {containers: [{name: c, image: 'docker.io/library/busybox:latest'}]}", form=STRATEGIC)
    wait_for_container(c, "p", "restartCount", 1)
    observe_status(c, "restarted", c.ready("p"))
    c.observe("Killing", events(c, "p", "Killing"))


@scenario
def ephemeral_containers(c):
    c.pod("p", "exec sleep 3600", on_node(c, **SHARED))
    c.ready("p")
    first = container("cat /proc/1/comm", {"targetContainerName": "c", **MOUNT}, "z")
    c.patch("Pod", "p", {"spec": {"ephemeralContainers": [first]}}, "ephemeralcontainers", STRATEGIC)
    wait_for_container(c, "p", "state.terminated", name="z")
    c.observe("sees its target", c.logs("p", container="z"))
    c.update("Pod", "p", lambda pod: pod["spec"]["ephemeralContainers"].append(container(name="a")), "ephemeralcontainers")
    pod = wait_for_container(c, "p", "state.running", name="a")
    c.observe("order", [each["name"] for each in pod["status"]["ephemeralContainerStatuses"]])
    observe_status(c, "with two", pod)
    c.observe("Started", events(c, "p", "Started", 3))


@scenario
def readiness_gates(c):
    c.pod("p", spec={"readinessGates": [{"conditionType": "a.example/one"}, {"conditionType": "a.example/two"}]})
    pod = c.wait_for("Pod", "p", lambda thing: condition(thing, "ContainersReady").get("status") == "True")
    c.observe("absent", conditions(pod)["Ready"])
    for title, one, two in (("False", "False", "Unknown"), ("one True", "True", "False"), ("True", "True", "True")):
        before = conditions(pod)["Ready"]
        gates = [{"type": "a.example/one", "status": one}, {"type": "a.example/two", "status": two}]
        c.patch("Pod", "p", {"status": {"conditions": gates}}, "status", STRATEGIC)
        pod = c.wait_for("Pod", "p", lambda thing, before=before: conditions(thing)["Ready"] != before)
        c.observe(title, conditions(pod)["Ready"])
    c.observe("order of conditions", [each["type"] for each in pod["status"]["conditions"]])


@scenario
def status_written_by_others(c):
    c.pod("p")
    c.ready("p")
    patched = c.patch("Pod", "p", "status: {message: patched, reason: Test}", "status")
    c.observe("patched", [patched["status"][key] for key in ("message", "reason")])

    def unready(pod):
        condition(pod, "Ready").update(status="False")
    c.observe("replaced", condition(c.update("Pod", "p", unready, "status"), "Ready")["status"])
    c.observe("the kubelet restores Ready", condition(c.ready("p"), "Ready")["status"])


@scenario
def resize_in_place(c):
    def size(cpu, memory="32Mi"):
        return {"requests": {"cpu": cpu, "memory": memory}, "limits": {"cpu": cpu, "memory": memory}}

    def resize(resources):
        c.patch("Pod", "p", {"spec": {"containers": [{"name": "c", "resources": resources}]}}, "resize", STRATEGIC)
    c.pod("p", spec=on_node(c), fields={"resources": size("50m"), "resizePolicy": [{"resourceName": "memory", "restartPolicy": "RestartContainer"}]})
    c.observe("QoS class", c.ready("p")["status"]["qosClass"])
    resize(size("70m"))
    status = container_status(wait_for_container(c, "p", "resources.limits.cpu", "70m"))
    c.observe("CPU", [status["restartCount"], status["allocatedResources"], status["resources"]])
    resize(size("70m", "48Mi"))
    wait_for_container(c, "p", "restartCount", 1)
    c.observe("memory", container_status(wait_for_container(c, "p", "resources.limits.memory", "48Mi"))["resources"])
    c.observe("Killing", events(c, "p", "Killing"))
    resize(size("900", "48Mi"))
    pending = condition(c.wait_for("Pod", "p", lambda thing: condition(thing, "PodResizePending")), "PodResizePending")
    c.observe("infeasible", [pending["reason"], pending["message"].rsplit(" ", 1)[0]])
