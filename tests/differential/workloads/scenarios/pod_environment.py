"""The command, environment, host name and DNS settings that a container gets."""
import base64
import math

from workloads.cluster import at, container
from workloads.pod_status import container_status, events, outputs, stopped, wait_for_container, without_ids
from workloads.runner import scenario

UNITS = {"Ki": 1 << 10, "Mi": 1 << 20, "Gi": 1 << 30, "m": 0.001}


def printing(name, **fields):
    return container(fields={"command": ["env"], **fields}, name=name)


def variables(log):
    pairs = dict(line.split("=", 1) for line in log.splitlines())
    return {name: value for name, value in pairs.items() if not name.startswith("KUBERNETES_") and name not in ("PATH", "HOME", "HOSTNAME")}


def from_resource(name, resource, **selector):
    return {"name": name, "valueFrom": {"resourceFieldRef": {"resource": resource, **selector}}}


def amount(quantity):
    return next((int(quantity.removesuffix(unit)) * size for unit, size in UNITS.items() if quantity.endswith(unit)), None) or int(quantity)


@scenario(quick=True)
def from_config_maps_and_secrets(c):
    data = {"one": "1", "with.dot": "2", "3-digit": "$(one)"}
    c.create({"kind": "ConfigMap", "metadata": {"name": "m"}, "data": data, "binaryData": {"binary": "AQ=="}})
    c.create({"kind": "Secret", "metadata": {"name": "s"}, "data": {key: base64.b64encode(value.encode()).decode() for key, value in data.items()}})
    containers = []
    for kind, name in (("configMap", "m"), ("secret", "s")):
        sources = [{kind + "Ref": {"name": name}, "prefix": prefix} for prefix in ("", "p_", "1", "$_-@ ")] + [{kind + "Ref": {"name": "none", "optional": True}}]
        keys = [{"name": variable, "valueFrom": {kind + "KeyRef": reference}} for variable, reference in (
            ("one", {"name": name, "key": "with.dot"}), ("NO_KEY", {"name": name, "key": "none", "optional": True}),
            ("NO_OBJECT", {"name": "none", "key": "one", "optional": True}))]
        containers.append(printing(kind.lower(), envFrom=sources, env=[*keys, {"name": "COMPOSED", "value": "$(p_one)-$(one)"}]))
    for name, log in outputs(c, containers).items():
        c.observe(name, variables(log))


@scenario
def downward_api(c):
    paths = ("metadata.name", "metadata.namespace", "metadata.uid", "metadata.labels['a']", "metadata.labels['none']", "metadata.annotations['a.example/b']",
             "spec.nodeName", "spec.serviceAccountName", "status.hostIP", "status.hostIPs", "status.podIP", "status.podIPs")
    fields = [{"name": path, "valueFrom": {"fieldRef": {"fieldPath": path}}} for path in paths]
    names = [f"{bound}.{resource}" for bound in ("limits", "requests") for resource in ("cpu", "memory", "ephemeral-storage")]
    amounts = [from_resource(name, name) for name in names]
    divided = [from_resource("millicores", "limits.cpu", divisor="1m"), from_resource("megabytes", "limits.memory", divisor="1M")]
    resources = {"limits": {"cpu": "1250m", "memory": "64Mi", "ephemeral-storage": "1Gi"}, "requests": {"cpu": "10m", "memory": "32Mi", "ephemeral-storage": "1Mi"}}
    files = [{"path": name, "fieldRef": {"fieldPath": "metadata." + name}} for name in ("labels", "annotations")]
    containers = [printing("fields", env=fields), printing("own", env=amounts + divided, resources=resources),
                  printing("defaults", env=[*amounts, from_resource("other", "limits.memory", containerName="own")]),
                  container("cat /v/labels; echo; grep a.example /v/annotations", {"volumeMounts": [{"name": "v", "mountPath": "/v"}]}, "files")]
    metadata = {"labels": {"b": "2", "a": "1"}, "annotations": {"a.example/b": "x y", "a.example/c": "\"q\" \\ \t \r \x01 é"}}
    logs = outputs(c, containers, {"nodeName": c.nodes[0], "volumes": [{"name": "v", "downwardAPI": {"items": files}}]}, metadata=metadata)
    for name, value in variables(logs["fields"]).items():
        c.observe(name, without_ids(value))
    c.observe("resources", variables(logs["own"]))
    defaults, allocatable = variables(logs["defaults"]), c.get("Node", c.nodes[0])["status"]["allocatable"]
    for resource in ("cpu", "memory", "ephemeral-storage"):
        c.observe(f"default {resource} limit is allocatable", int(defaults.pop("limits." + resource)) == math.ceil(amount(allocatable[resource])))
    c.observe("defaults", defaults)
    c.observe("files", logs["files"])


@scenario
def resource_limits(c):
    script = ("cd /sys/fs/cgroup; if [ -e cpu.max ]; then cat cpu.max memory.max; else "
              "echo $(cat cpu/cpu.cfs_quota_us cpu/cpu.cfs_period_us); cat memory/memory.limit_in_bytes; fi")
    shares = "cd /sys/fs/cgroup; cat cpu/cpu.shares 2>/dev/null || echo $((2 + ($(cat cpu.weight) > 1) * 100))"
    names = ("limits.cpu", "limits.memory", "requests.cpu", "requests.memory")
    containers = [printing("variables", env=[from_resource(name, name, **({"divisor": "1m"} if "cpu" in name else {})) for name in names]),
                  container(script, name="inherited"), container(shares, name="shares"),
                  container(script, {"resources": {"limits": {"cpu": "50m", "memory": "32Mi"}}}, "own")]
    logs = outputs(c, containers, {"resources": {"limits": {"cpu": "100m", "memory": "128Mi"}}})
    c.observe("variables", variables(logs.pop("variables")))
    for name, log in logs.items():
        c.observe(name, log)


@scenario
def memory_limit_kills(c):
    c.pod("p", "sleep 1; exec dd if=/dev/zero of=/dev/null bs=200M count=1", {"restartPolicy": "Never"}, {"resources": {"limits": {"memory": "32Mi"}}})
    pod = stopped(c, "p")
    c.observe("killed", [pod["status"]["phase"], at(container_status(pod), "state.terminated.exitCode")])
    unlimited = container("dd if=/dev/zero of=/dev/null bs=64M count=1", name="unlimited")
    c.pod("init", "true", {"restartPolicy": "Never", "initContainers": [unlimited]}, {"resources": {"limits": {"memory": "32Mi"}}})
    c.observe("an init container without a limit has none", stopped(c, "init")["status"]["phase"])


@scenario
def commands_and_expansion(c):
    env = [{"name": "A", "value": "a"}, {"name": "B", "value": "$(A)$(C)$$(A)"}, {"name": "C", "value": "c"}, {"name": "A", "value": "$(A)2"}, {"name": "E"}]
    containers = [
        printing("variables", env=env),
        container(fields={"command": ["echo", "$(A)", "$(NONE)", "$$(A)", "$$$(A)", "$(A", "$A", "$(E)."], "env": env}, name="command"),
        container(fields={"command": ["echo", "first"], "args": ["$(B)", "last"], "env": env}, name="both"),
        container(fields={"command": None, "args": ["echo", "only arguments"]}, name="arguments"),
        container("pwd", {"workingDir": "/new/directory"}, "directory"),
        container("[ -t 0 ] && echo terminal", {"tty": True, "stdin": True}, "terminal"),
        container("echo out; sleep 1; echo error >&2", name="streams"),
    ]
    logs = outputs(c, containers)
    c.observe("variables", variables(logs.pop("variables")))
    for name, log in logs.items():
        c.observe(name, log)
    c.observe("phase", c.get("Pod", "outputs")["status"]["phase"])


@scenario
def image_defaults(c):
    c.pod("p", fields={"image": "nginx", "command": None, "readinessProbe": {"tcpSocket": {"port": 80}, "periodSeconds": 1}})
    c.observe("the image's command runs", container_status(c.ready("p"))["ready"])


@scenario
def standard_input_once(c):
    c.pod("p", "cat; echo closed", {"restartPolicy": "Never"}, {"stdin": True, "stdinOnce": True})
    c.ready("p")
    c.kubectl("attach", "-i", "p", stdin="line\n")
    c.observe("phase", stopped(c, "p")["status"]["phase"])
    c.observe("log", c.logs("p"))


@scenario
def service_variables(c):
    service = c.create("{kind: Service, metadata: {name: foo-bar}, spec: {ports: [{name: web-a, port: 8765}, {name: b, port: 53, protocol: UDP}]}}")
    c.create("{kind: Service, metadata: {name: headless}, spec: {clusterIP: None, ports: [{port: 80}]}}")
    c.alias(service["spec"]["clusterIP"], "service address")
    c.observe("without links", c.output("env | cut -d= -f1 | sort", {"enableServiceLinks": False}))
    c.observe("with links", variables(outputs(c, [printing("c")])["c"]))


@scenario
def sub_path_expressions(c):
    def mounting(name, value, script="echo written >/part/file"):
        mounts = [{"name": "v", "mountPath": "/part", "subPathExpr": "$(P)"}, {"name": "v", "mountPath": "/all"}]
        return container(script + "; cat /all/*/*/file; sleep 3600", {"env": [{"name": "P", **value}], "volumeMounts": mounts}, name)
    annotated = {"valueFrom": {"fieldRef": {"fieldPath": "metadata.annotations['path']"}}}
    containers = [mounting("good", {"value": "a/b"}), mounting("absolute", {"value": "/tmp"}), mounting("parent", {"value": ".."}),
                  mounting("repaired", annotated, "true")]
    c.pod("p", spec={"containers": containers, "volumes": [{"name": "v", "emptyDir": {}}]}, metadata="annotations: {path: /wrong}")
    wait_for_container(c, "p", "state.running", name="good")
    c.observe("written", c.until(lambda: c.logs("p", container="good")))
    for name in ("absolute", "parent", "repaired"):
        c.observe(name, at(container_status(wait_for_container(c, "p", "state.waiting.message", name=name), name), "state.waiting.reason"))
    c.patch("Pod", "p", "metadata: {annotations: {path: right}}")
    c.observe("after the repair", list(container_status(wait_for_container(c, "p", "state.running", name="repaired"), "repaired")["state"]))
    c.patch("Pod", "p", "metadata: {annotations: {path: /wrong}}")
    c.delete("Pod", "p")
    c.observe("deleted", c.gone("Pod", "p"))


@scenario
def hosts_and_host_names(c):
    aliases = [{"ip": "192.0.2.7", "hostnames": ["a.example", "b.example"]}]
    mounted = container("cat /etc/hosts", {"volumeMounts": [{"name": "v", "mountPath": "/etc/hosts", "subPath": "hosts"}]}, "mounted")
    c.create("{kind: ConfigMap, metadata: {name: v}, data: {hosts: own}}")
    spec = {"hostname": "name", "subdomain": "sub", "hostAliases": aliases, "volumes": [{"name": "v", "configMap": {"name": "v"}}]}
    for name, log in outputs(c, [container("cat /etc/hosts", name="hosts"), container("hostname; hostname -f", name="names"), mounted], spec).items():
        c.observe(name, without_ids(log))
    c.observe("FQDN", c.output("hostname", {"hostname": "name", "subdomain": "sub", "setHostnameAsFQDN": True}, name="fqdn"))
    c.observe("long name", c.output("hostname", name="x" * 62 + "-tail"))
    host = {"hostNetwork": True, "hostAliases": aliases, "nodeName": c.nodes[0]}
    c.observe("host network", c.output("head -1 /etc/hosts; tail -2 /etc/hosts; hostname", host, name="host"))
    c.observe("host network address", at(c.get("Pod", "host"), "status.podIPs"))
    c.pod("too-long", spec={"hostname": "x" * 40, "subdomain": "sub", "setHostnameAsFQDN": True})
    c.observe("FQDN too long", events(c, "too-long", "FailedCreatePodSandBox"))


@scenario
def dns_settings(c):
    script = "grep -v '^options' /etc/resolv.conf | sort; grep '^options' /etc/resolv.conf | tr ' ' '\\n' | sort"
    config = {"nameservers": ["192.0.2.53"], "searches": ["a.example"], "options": [{"name": "ndots", "value": "2"}, {"name": "edns0"}]}
    c.observe("None", c.output(script, {"dnsPolicy": "None", "dnsConfig": config}, name="none"))
    own = "grep -c '^nameserver 192.0.2.53' /etc/resolv.conf; grep ^search /etc/resolv.conf | tr ' ' '\\n' | grep 'cluster\\|example'; " + script.split("; ")[1]
    c.observe("ClusterFirst", c.output(own, {"dnsConfig": config}, name="cluster-first"))
    uses_cluster = "grep -c svc.cluster.local /etc/resolv.conf"
    for name, spec in (("default", {"dnsPolicy": "Default"}), ("host", {"hostNetwork": True}),
                       ("host-cluster", {"hostNetwork": True, "dnsPolicy": "ClusterFirstWithHostNet"})):
        c.observe(name, c.output(uses_cluster, spec, name=name))
