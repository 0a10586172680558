"""Pod Security admission: the messages of each check, levels, versions and updates."""
from workloads.callers import attempt, brief, send
from workloads.cluster import MERGE, STRATEGIC, parse
from workloads.machinery import idle_pod, idle_spec, workload
from workloads.runner import scenario

PREFIX = "pod-security.kubernetes.io/"
STRICT = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}, "runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}}


def pod(context=None, name="one", metadata=None, fields=None, **spec):
    return idle_pod(name, metadata=metadata, **{"containers": [{"name": "c", "image": "busybox", "securityContext": parse(context) or {}, **(fields or {})}], **spec})


def label(c, query="", **labels):
    patch = {"metadata": {"labels": {PREFIX + key.replace("_", "-"): value for key, value in labels.items()}}}
    return send(c, "PATCH", "Namespace", c.namespace, patch, query=query, form=MERGE)


def activate(c, **labels):
    label(c, **labels)
    c.until(lambda: brief(attempt(c, pod("privileged: true"))) != [201])


@scenario
def baseline_container_checks(c):
    activate(c, enforce="baseline")
    for context in ("privileged: true", "capabilities: {add: [SYS_ADMIN, CHOWN, NET_ADMIN]}", "seLinuxOptions: {type: spc_t, user: u, role: r}",
                    "seLinuxOptions: {type: container_engine_t}", "seccompProfile: {type: Unconfined}", "appArmorProfile: {type: Unconfined}"):
        c.observe(context, brief(attempt(c, pod(context))))
    c.observe("procMount", brief(attempt(c, pod("procMount: Unmasked", hostUsers=False))))
    c.observe("host ports", brief(attempt(c, pod(fields={"ports": [{"containerPort": 1, "hostPort": 81}, {"containerPort": 2, "hostPort": 8}]}))))
    c.observe("probe host", brief(attempt(c, pod(fields={"livenessProbe": {"tcpSocket": {"port": 1, "host": "example.com"}}}))))


@scenario
def baseline_pod_checks(c):
    activate(c, enforce="baseline")
    for spec in ("{hostPID: true, hostIPC: true, hostNetwork: true}", "volumes: [{name: a, hostPath: {path: /a}}, {name: b, hostPath: {path: /b}}]",
                 "securityContext: {sysctls: [{name: vm.b, value: '1'}, {name: net.ipv4.tcp_keepalive_time, value: '1'}, {name: vm.a, value: '1'}]}",
                 "securityContext: {seLinuxOptions: {type: spc_t}, appArmorProfile: {type: Unconfined}, seccompProfile: {type: Unconfined}}",
                 "{hostNetwork: true, securityContext: {windowsOptions: {hostProcess: true}}}"):
        c.observe(spec, brief(attempt(c, pod(**parse(spec)))))
    c.observe("annotation", brief(attempt(c, pod(metadata={"annotations": {"container.apparmor.security.beta.kubernetes.io/c": "unconfined"}}))))


@scenario
def restricted_checks(c):
    activate(c, enforce="restricted")
    c.observe("nothing set", brief(attempt(c, pod(initContainers=[{"name": "i", "image": "busybox"}]))))
    for change in ("{}", "runAsUser: 0", "runAsNonRoot: false", "capabilities: {drop: [ALL], add: [NET_BIND_SERVICE]}", "capabilities: {add: [SYS_TIME, CHOWN]}",
                   "seccompProfile: {type: Unconfined}"):
        c.observe(change, brief(attempt(c, pod({**STRICT, **parse(change)}))))
    for spec in ("securityContext: {runAsNonRoot: false, runAsUser: 0}", "volumes: [{name: a, hostPath: {path: /a}}, {name: b, nfs: {server: a, path: /b}}]"):
        c.observe(spec, brief(attempt(c, pod(STRICT, **parse(spec)))))
    c.observe("Windows", brief(attempt(c, pod("runAsNonRoot: true", os={"name": "windows"}))))


@scenario
def pinned_version(c):
    activate(c, enforce="restricted", enforce_version="v1.18")
    c.observe("before seccomp and capabilities", brief(attempt(c, pod())))
    c.observe("a newer sysctl", brief(attempt(c, pod(STRICT, securityContext={"sysctls": [{"name": "net.ipv4.tcp_keepalive_time", "value": "1"}]}))))


@scenario
def enforced_level_warns_of_templates(c):
    activate(c, enforce="baseline")
    template = {"metadata": {"labels": {"app": "one"}}, "spec": idle_spec(hostPID=True)}
    job = {"template": {"spec": idle_spec(hostPID=True, restartPolicy="Never")}}
    for kind in ("Deployment", "StatefulSet", "ReplicationController"):
        thing = workload(kind, "one", 0)
        thing["spec"]["template"] = template
        c.observe(kind, brief(attempt(c, thing)))
    c.observe("CronJob", brief(attempt(c, {"kind": "CronJob", "metadata": {"name": "one"}, "spec": {"schedule": "0 0 * * *", "jobTemplate": {"spec": job}}})))
    c.observe("PodTemplate", brief(attempt(c, {"kind": "PodTemplate", "metadata": {"name": "one"}, "template": template})))


@scenario
def warning_on_template_updates(c):
    c.create(workload("Deployment", "one", 0))
    activate(c, warn="restricted")
    for title, patch in (("label", "metadata: {labels: {a: b}}"), ("replicas", "spec: {replicas: 1}"), ("template", "spec: {template: {spec: {hostPID: true}}}")):
        c.observe(title, brief(send(c, "PATCH", "Deployment", "one", patch, query="dryRun=All", form=MERGE)))
    c.observe("scale", brief(send(c, "PATCH", "Deployment", "one", "spec: {replicas: 1}", subresource="scale", query="dryRun=All", form=MERGE)))


@scenario
def existing_pods_are_reported(c):
    for thing in (pod("privileged: true", "a"), pod("privileged: true", "b"), pod(name="c", hostPID=True), pod(STRICT, "d")):
        c.create(thing)
    c.until(lambda: len(label(c, "dryRun=All", enforce="baseline").warnings) == 3)
    c.observe("baseline", brief(label(c, "dryRun=All", enforce="baseline")))
    c.observe("restricted", brief(label(c, "dryRun=All", enforce="restricted")))
    label(c, enforce="restricted")
    c.observe("relaxed", brief(label(c, "dryRun=All", enforce="baseline")))
    c.observe("pinned", brief(label(c, "dryRun=All", enforce_version="v1.20")))


@scenario
def updates_of_a_violating_pod(c):
    c.create(pod("privileged: true"))
    activate(c, enforce="baseline")
    for patch in ("metadata: {labels: {a: b}}", "spec: {activeDeadlineSeconds: 9}", "spec: {containers: [{name: c, image: other}]}"):
        c.observe(patch, brief(send(c, "PATCH", "Pod", "one", patch, query="dryRun=All", form=STRATEGIC)))
    c.observe("debugger", brief(send(c, "PATCH", "Pod", "one", "spec: {ephemeralContainers: [{name: d, image: d}]}", subresource="ephemeralcontainers", form=STRATEGIC)))


@scenario
def invalid_namespace_labels(c):
    c.observe("level", brief(label(c, enforce="strict")))
    c.observe("version", brief(label(c, warn_version="1.30")))
    c.observe("two", brief(label(c, enforce="a", audit="b")))


@scenario
def all_violations_in_one_message(c):
    context = parse("""{seLinuxOptions: {type: a, user: u}, appArmorProfile: {type: Unconfined}, seccompProfile: {type: Unconfined},
                        windowsOptions: {hostProcess: true}, runAsUser: 0}""")

    def container(name, port):
        own = {**context, "privileged": True, "capabilities": {"add": [name.upper()]}, "seLinuxOptions": {"type": name}}
        return {"name": name, "image": "a", "securityContext": own, "ports": [{"containerPort": port}], "lifecycle": {"preStop": {"httpGet": {"port": 1, "host": name}}}}
    thing = pod(containers=[container("y", 9), container("x", 10)], hostNetwork=True, volumes=[{"name": "v", "hostPath": {"path": "/a"}}],
                securityContext={**context, "sysctls": [{"name": "vm.a", "value": "1"}]})
    activate(c, enforce="baseline")
    c.observe("baseline", brief(attempt(c, thing)))
    label(c, enforce="restricted")
    c.until(lambda: not attempt(c, pod()).ok)
    c.observe("restricted", brief(attempt(c, thing)))
