"""Security contexts and the namespaces that a pod shares."""
from workloads.cluster import container
from workloads.pod_status import events, outputs
from workloads.runner import scenario

IDS = "id -u; id -g; id -G | tr ' ' '\\n' | sort -n | xargs"


def observe_all(c, script, contexts, spec=None, name="outputs"):
    containers = [container(script, {"securityContext": context}, title) for title, context in contexts.items()]
    for title, log in outputs(c, containers, spec, name).items():
        c.observe(title, log)


@scenario
def users_and_groups(c):
    observe_all(c, IDS, {"image": {}, "nobody": {"runAsUser": 65534}, "user-and-group": {"runAsUser": 1001, "runAsGroup": 2002}, "group": {"runAsGroup": 5}})
    of_pod = {"runAsUser": 1001, "runAsGroup": 2002, "runAsNonRoot": True, "fsGroup": 3003, "supplementalGroups": [4004, 5005]}
    contexts = {"inherited": {}, "overridden": {"runAsUser": 7, "runAsGroup": 8}, "root": {"runAsUser": 0, "runAsNonRoot": False}}
    observe_all(c, IDS, contexts, {"securityContext": of_pod}, "pod-level")


@scenario
def privileges(c):
    observe_all(c, "grep '^CapEff\\|^CapBnd\\|^NoNewPrivs\\|^Seccomp:' /proc/self/status; touch /file 2>&1", {
        "default": {"privileged": False, "readOnlyRootFilesystem": False},
        "capabilities": {"capabilities": {"drop": ["ALL"], "add": ["NET_BIND_SERVICE", "CHOWN"]}},
        "dropped": {"capabilities": {"drop": ["NET_RAW"]}},
        "no-escalation": {"allowPrivilegeEscalation": False, "runAsUser": 1000},
        "seccomp": {"seccompProfile": {"type": "RuntimeDefault"}},
        "read-only": {"readOnlyRootFilesystem": True},
        "selinux": {"seLinuxOptions": {"level": "s0:c1"}, "appArmorProfile": {"type": "Unconfined"}},
    })
    observe_all(c, "grep ^Seccomp: /proc/self/status", {"seccomp-of-pod": {}, "unconfined": {"seccompProfile": {"type": "Unconfined"}}},
                {"securityContext": {"seccompProfile": {"type": "RuntimeDefault"}}}, "pod-level")


@scenario
def masked_paths(c):
    script = "grep -c ' /proc/sys .* ro,\\| /proc/sys ro,' /proc/self/mountinfo; ls /sys/firmware | wc -l; ip link add test type bridge 2>&1"
    observe_all(c, script, {"unprivileged": {}})


@scenario
def sysctls(c):
    settings = {"kernel.shm_rmid_forced": "1", "net/ipv4/tcp_keepalive_time": "600", "net.ipv4.ip_local_port_range": "2000 3000"}
    script = "cd /proc/sys; cat kernel/shm_rmid_forced net/ipv4/tcp_keepalive_time net/ipv4/ip_local_port_range"
    c.observe("values", c.output(script, {"securityContext": {"sysctls": [{"name": name, "value": value} for name, value in settings.items()]}}))
    invalid = [{"name": name, "value": "1"} for name in ("foo-", "kernel.shmmax", "bar..")]
    answer = c.try_create({"kind": "Pod", "metadata": {"name": "invalid"}, "spec": {"containers": [container()], "securityContext": {"sysctls": invalid}}})
    c.observe("invalid", [answer.code, [cause["field"] for cause in answer.body["details"]["causes"]]])


@scenario
def shared_namespaces(c):
    c.observe("own processes", c.output("cat /proc/1/comm; true", name="own"))
    c.observe("shared processes", c.output("cat /proc/1/comm", {"shareProcessNamespace": True}, name="shared"))
    script = "readlink /proc/self/ns/pid; readlink /proc/self/ns/ipc; readlink /proc/self/ns/net"
    host = {"hostPID": True, "hostIPC": True, "hostNetwork": True, "nodeName": c.nodes[0]}
    first, second = (c.output(script, host, name=name).split() for name in ("host-1", "host-2"))
    c.observe("two pods share the host's", [one == other for one, other in zip(first, second)])
    logs = outputs(c, [container(script + "; sleep 2", name=name) for name in "ab"], {"nodeName": c.nodes[0]})
    c.observe("containers share", [one == other for one, other in zip(logs["a"].split(), logs["b"].split())])
    c.observe("a pod does not share the host's", [one == other for one, other in zip(first, logs["a"].split())])


@scenario
def missing_runtime_handler(c):
    c.create({"kind": "RuntimeClass", "metadata": {"name": c.namespace}, "handler": "none"})
    c.pod("p", spec={"runtimeClassName": c.namespace})
    c.observe("event", ['no runtime for "none" is configured' in message for _, _, message in events(c, "p", "FailedCreatePodSandBox")])
    c.observe("phase", c.get("Pod", "p")["status"]["phase"])
