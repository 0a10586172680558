"""Environment, images, security settings and logs when their inputs are missing or change."""
import re

from workloads.cluster import FOREVER, at, container
from workloads.pod_status import container_status, events, outputs, stopped, wait_for_container
from workloads.pod_steps import MISSING_IMAGE, MOUNT, NEVER, UNTIL_TOLD, end, log_error, restarted, set_container, sidecar, summary, synced, waiting
from workloads.runner import scenario

UNREACHABLE_IMAGE = {"image": "127.0.0.1:1/none:1"}


def variable(name, **source):
    return {"name": name, "valueFrom": source}


@scenario
def variables_that_cannot_be_resolved(c):
    for kind in ("ConfigMap", "Secret"):
        c.create({"kind": kind, "metadata": {"name": "empty"}})
    sources = {"map-key": {"configMapKeyRef": {"name": "empty", "key": "a"}}, "secret-key": {"secretKeyRef": {"name": "empty", "key": "a"}},
               "secret": {"secretKeyRef": {"name": "none", "key": "a"}}, "container": {"resourceFieldRef": {"containerName": "none", "resource": "limits.cpu"}}}
    c.pod("p", spec={"containers": [container(fields={"env": [variable("A", **source)]}, name=name) for name, source in sources.items()]})
    for name in sources:
        c.observe(name, waiting(c, name))
    c.observe("log", log_error(c, "secret"))


@scenario
def environment_is_read_again_at_a_restart(c):
    c.create("{kind: ConfigMap, metadata: {name: m}, data: {A: one}}")
    fields = {"envFrom": [{"configMapRef": {"name": "m"}}], "env": [variable("B", fieldRef={"fieldPath": "metadata.labels['b']"})]}
    c.pod("p", "echo $A $B; " + UNTIL_TOLD, fields=fields, metadata="labels: {b: one}")
    c.ready("p")
    c.patch("ConfigMap", "m", "data: {A: two}")
    c.patch("Pod", "p", "metadata: {labels: {b: two}}")
    end(c, 0)
    restarted(c)
    c.observe("logs", [c.logs("p", previous="true"), c.until(lambda: c.logs("p"))])


@scenario
def precedence_of_variables(c):
    for name, data in (("a", {"X": "a", "Y": "a", "KUBERNETES_SERVICE_PORT": "1"}), ("b", {"X": "b", "Y": "b", "MULTI": "one\ntwo=2"})):
        c.create({"kind": "ConfigMap", "metadata": {"name": name}, "data": data})
    env = [{"name": "Y", "value": "own $(Y)"}, {"name": "URL", "value": "$(KUBERNETES_PORT_443_TCP_PROTO) $(HOSTNAME) $(PATH)"}, {"name": "HOSTNAME", "value": "mine"}]
    fields = {"envFrom": [{"configMapRef": {"name": name}} for name in "ab"], "env": env}
    c.observe("values", c.output('echo "$X|$Y|$KUBERNETES_SERVICE_PORT|$URL|$HOSTNAME|$MULTI"', fields=fields))


@scenario
def annotations_that_the_kubelet_adds(c):
    spec = {"volumes": [{"name": "v", "downwardAPI": {"items": [{"path": "all", "fieldRef": {"fieldPath": "metadata.annotations"}}]}}]}
    fields = {**MOUNT, "env": [variable("SOURCE", fieldRef={"fieldPath": "metadata.annotations['kubernetes.io/config.source']"})]}
    c.observe("seen by the pod", c.output("cat /v/all; echo; echo $SOURCE", spec, fields))
    c.observe("stored", at(c.get("Pod", "output"), "metadata.annotations"))


@scenario
def resources_of_init_containers_and_huge_pages(c):
    def amount(name, resource, **selector):
        return variable(name, resourceFieldRef={"resource": resource, **selector})
    init = container("echo $A", {"resources": {"limits": {"memory": "33Mi"}}, "env": [amount("A", "requests.memory", divisor="1Mi")]}, "init")
    env = [amount("A", "limits.memory", containerName="init", divisor="1Ki"), amount("B", "limits.hugepages-2Mi"), amount("C", "requests.cpu", divisor="1m")]
    c.observe("container", outputs(c, [container("echo $A $B $C", {"env": env})], {"initContainers": [init]}))
    c.observe("init container", c.logs("outputs", container="init"))


@scenario
def missing_pull_secret_is_reported(c):
    c.pod("p", spec={"imagePullSecrets": [{"name": "one"}, {"name": "two"}]})
    c.observe("runs", summary(c.ready("p")))
    c.observe("event", events(c, "p", "FailedToRetrieveImagePullSecret"))


@scenario
def too_many_name_servers(c):
    config = {"nameservers": ["192.0.2.1", "192.0.2.2", "192.0.2.3"]}
    c.observe("servers", c.output("grep ^nameserver /etc/resolv.conf | tail -n +2", {"dnsConfig": config}, name="p"))
    c.observe("event", [[kind, re.sub(r"is: \S+", "is: CLUSTER", message)] for kind, _, message in events(c, "p", "DNSConfigForming")])


@scenario
def corrected_image_ends_the_pull_back_off(c):
    c.pod("p", fields=UNREACHABLE_IMAGE)
    wait_for_container(c, "p", "state.waiting.reason", "ErrImagePull")
    set_container(c, {"image": "busybox"})
    c.observe("corrected", summary(c.ready("p")))


@scenario
def logs_while_the_image_cannot_be_pulled(c):
    c.pod("p", spec={"containers": [container(fields=UNREACHABLE_IMAGE), container(fields={"image": "Not A Name"}, name="invalid")]})
    errors = set()
    synced(c, lambda: errors.update(each for each in [log_error(c)] if "pull" in each) or len(errors) == 2)
    c.observe("pull and back-off", sorted(errors))
    waiting(c, "invalid")
    c.observe("invalid name", log_error(c, "invalid"))


@scenario
def logs_of_a_replaced_pod(c):
    c.pod("p", "echo old; exec sleep 3600", {"nodeName": c.nodes[0], "terminationGracePeriodSeconds": 10})
    c.ready("p")
    c.delete("Pod", "p", gracePeriodSeconds=0)
    c.pod("p", spec={"nodeName": c.nodes[0]}, fields=MISSING_IMAGE)
    waiting(c)
    c.observe("log of the new pod", c.until(lambda: "Creating" not in (error := log_error(c)) and error))


@scenario
def logs_with_a_terminal_and_carriage_returns(c):
    containers = [container("echo one; echo two >&2", {"tty": True, "stdin": True}, "terminal"), container(r"printf 'a\rb\r\n\n\0c\n'", name="bytes")]
    c.observe("logs", outputs(c, containers))
    c.observe("tail", c.logs("outputs", container="bytes", tailLines=2))


@scenario
def start_errors_of_the_runtime(c):
    containers = [container(fields={"workingDir": "/etc/passwd"}, name="directory"),
                  container(fields={"command": ["/etc/passwd"], "terminationMessagePolicy": "FallbackToLogsOnError"}, name="not-executable")]
    c.pod("p", spec={**NEVER, "containers": containers})
    pod = stopped(c, "p")
    c.observe("failed", summary(pod))
    c.observe("message", "permission denied" in at(container_status(pod, "not-executable"), "state.terminated.message", ""))
    c.observe("log", c.logs("p", container="not-executable"))


@scenario
def missing_seccomp_profile(c):
    c.pod("p", fields={"securityContext": {"seccompProfile": {"type": "Localhost", "localhostProfile": "none.json"}}})
    state = waiting(c)
    c.observe("state", [state["reason"], "/var/lib/kubelet/seccomp/none.json" in state["message"]])


@scenario
def out_of_memory_scores(c):
    def requesting(memory):
        return {"resources": {"requests": {"memory": memory}}}
    script = "cat /proc/self/oom_score_adj; " + FOREVER
    c.pod("p", spec={"initContainers": [sidecar(script)], "containers": [container(script, requesting("512Mi")), container(script, requesting("1Gi"), "large")]})
    c.ready("p")
    side, main, large = (int(c.until(lambda name=name: c.logs("p", container=name))) for name in ("side", "c", "large"))
    c.observe("a larger request is killed later", large < main < 999)
    c.observe("a sidecar is not killed before the containers", side == main)


@scenario
def cpu_settings_at_their_minimum(c):
    script = "cd /sys/fs/cgroup; cat cpu.max 2>/dev/null || echo $(cat cpu/cpu.cfs_quota_us cpu/cpu.cfs_period_us); cat cpu/cpu.shares 2>/dev/null"
    containers = [container(script, {"resources": {"requests": {"cpu": "0"}, "limits": {"cpu": "1500m"}}}, "zero-request"),
                  container(script, {"resources": {"requests": {"cpu": "1m"}}}, "small-request"), container(script, name="none")]
    c.observe("cgroups", outputs(c, containers))
    c.observe("status", {each["name"]: [each.get("resources"), each.get("allocatedResources")] for each in c.get("Pod", "outputs")["status"]["containerStatuses"]})
