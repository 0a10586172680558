"""The scheduler and taint-based eviction. Most scenarios add Node objects without a kubelet, so that no container runs."""
from workloads.cluster import STRATEGIC, at, condition, parse
from workloads.controllers import ago, await_events, await_pods, bare_pod, name_of, remove, template, workload
from workloads.runner import scenario

REQUIRED, PREFERRED = "requiredDuringSchedulingIgnoredDuringExecution", "preferredDuringSchedulingIgnoredDuringExecution"
HOST = "kubernetes.io/hostname"


class Pool:
    """Nodes a and b in zone 1, and c in zone 2, with one CPU each."""

    def __init__(self, c):
        self.c = c
        resources = {"cpu": "1", "memory": "1Gi", "pods": "30"}
        for name, zone in zip("abc", "112"):
            c.create({"kind": "Node", "metadata": {"name": self.node(name), "labels": {"pool": c.namespace, HOST: name, "zone": zone}},
                      "status": {"capacity": resources, "allocatable": resources}})
        self.heartbeat()
        for name in "abc":
            c.wait_for("Node", self.node(name), lambda node: not at(node, "spec.taints"))
        c.afterwards(self.clear)

    def node(self, name):
        return f"{self.c.namespace}-{name}"

    def heartbeat(self):
        for name in "abc":
            self.c.patch("Node", self.node(name), {"status": {"conditions": [{"type": "Ready", "status": "True", "lastHeartbeatTime": ago(0)}]}}, "status", STRATEGIC)

    def clear(self):
        self.c.server.ask("DELETE", self.c.path("Pod"), {"gracePeriodSeconds": 0})
        self.heartbeat()

    def spec(self, spec=None, on=None, cpu=None, ports=()):
        container = {"name": "c", "image": "one", "ports": list(ports), "resources": {"requests": {"cpu": cpu} if cpu else {}}}
        return {"schedulerName": "default-scheduler", "nodeSelector": {"pool": self.c.namespace, **({HOST: on} if on else {})},
                "containers": [container], **(parse(spec) or {})}

    def place(self, name, spec=None, labels=None, **options):
        """Creates a pod and returns its node, or the reason why it is unschedulable."""
        bare_pod(self.c, name, {"labels": labels or {}}, self.spec(spec, **options))
        return outcome(self.c, name)

    def bound(self, name):
        return at(self.c.wait_for("Pod", name, lambda pod: at(pod, "spec.nodeName"), 40), "spec.nodeName")


def outcome(c, name):
    pod = c.wait_for("Pod", name, lambda thing: condition(thing, "PodScheduled"), 40)
    return at(pod, "spec.nodeName") or condition(pod, "PodScheduled").get("message")


def priority_class(c, name, value, **fields):
    return name_of(c.create({"kind": "PriorityClass", "metadata": {"name": f"{c.namespace}-{name}"}, "value": value, **fields}))


def term(key, **labels):
    return {"topologyKey": key, "labelSelector": {"matchLabels": labels}}


@scenario
def unschedulable_pods(c):
    def place(name, spec):
        bare_pod(c, name, spec={"schedulerName": "default-scheduler", **parse(spec)})
        c.observe(name, outcome(c, name))
    place("selector", "nodeSelector: {absent: label}")
    place("resources", "containers: [{name: c, image: one, resources: {requests: {cpu: 900, memory: 900Ti}, limits: {a.example/b: 1}}}]")
    place("init", "initContainers: [{name: i, image: one, resources: {requests: {cpu: 900}}}]")
    place("pod-level", "resources: {requests: {cpu: 900}}")
    place("never", {"priorityClassName": priority_class(c, "never", 5, preemptionPolicy="Never"), "nodeSelector": {"absent": "label"}})
    place("claim", "volumes: [{name: v, persistentVolumeClaim: {claimName: absent}}]")
    c.create("{kind: PersistentVolumeClaim, metadata: {name: unbound}, spec: {storageClassName: '', accessModes: [ReadWriteOncePod], "
             "selector: {matchLabels: {absent: label}}, resources: {requests: {storage: 1Mi}}}}")
    await_events(c, "unbound", "FailedBinding")
    place("unbound", "volumes: [{name: v, persistentVolumeClaim: {claimName: unbound}}]")
    named = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [c.nodes[0]]}]}
    place("named", {"nodeSelector": {"absent": "label"}, "affinity": {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": [named]}}}})
    place("affinity", {"affinity": {"podAffinity": {REQUIRED: [term(HOST, absent="label")]}}})
    place("spread", {"topologySpreadConstraints": [{"maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", **term("absent", app="a")}]})
    place("gated", "{schedulingGates: [{name: a.example/b}], nodeSelector: {absent: label}}")
    c.patch("Pod", "gated", "spec: {schedulingGates: null}")
    ungated = c.wait_for("Pod", "gated", lambda pod: condition(pod, "PodScheduled").get("reason") == "Unschedulable", 40)
    c.observe("gate removed", condition(ungated, "PodScheduled"))
    c.observe("events", await_events(c, "selector", "FailedScheduling"))


@scenario(exclusive=True)
def placement(c):
    pool = Pool(c)
    resources_and_ports(c, pool)
    affinities(c, pool)
    spread(c, pool)
    taints(c, pool)
    preemption(c, pool)


def resources_and_ports(c, pool):
    c.observe("selector", [pool.place("big", on="a", cpu="800m"), await_events(c, "big", "Scheduled")])
    c.observe("node is full", pool.place("second", on="a", cpu="300m"))
    remove(c, c.get("Pod", "big"))
    c.observe("scheduled once there is capacity", pool.bound("second"))
    port = {"containerPort": 80, "hostPort": 5432}
    pool.place("any", on="b", ports=[port])
    c.observe("host port conflict", pool.place("one", on="b", ports=[{**port, "hostIP": "127.0.0.1"}]))
    c.observe("other protocol", pool.place("udp", on="b", ports=[{**port, "protocol": "UDP"}]))
    pool.clear()


def affinities(c, pool):
    zone = {"matchExpressions": [{"key": "zone", "operator": "Gt", "values": ["1"]}]}
    c.observe("required node affinity", pool.place("db", {"affinity": {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": [zone]}}}}, {"role": "db"}))
    host = {"matchExpressions": [{"key": HOST, "operator": "In", "values": ["b"]}]}
    c.observe("preferred node affinity", pool.place("cache", {"affinity": {"nodeAffinity": {PREFERRED: [{"weight": 1, "preference": host}]}}}, {"role": "cache"}))
    c.observe("pod affinity", pool.place("near", {"affinity": {"podAffinity": {REQUIRED: [term("zone", role="db")]}}}, {"tier": "x"}))
    c.observe("terms that different pods match", pool.place("both", {"affinity": {"podAffinity": {REQUIRED: [term("zone", role="db"), term("zone", tier="x")]}}}))
    c.patch("Pod", "db", "metadata: {labels: {tier: x}}")
    c.observe("scheduled after a label change", pool.bound("both"))
    c.observe("anti-affinity", pool.place("far", {"affinity": {"podAntiAffinity": {REQUIRED: [term(HOST, role="db"), term(HOST, role="cache")]}}}))
    c.observe("anti-affinity of an existing pod", pool.place("late", labels={"role": "db"}, on="a"))
    c.observe("anti-affinity not met", pool.place("apart", {"affinity": {"podAntiAffinity": {REQUIRED: [term("zone", role="cache")]}}}, on="a"))
    mutual = {"affinity": {"podAntiAffinity": {REQUIRED: [term("zone", role="cache")]}}}
    c.observe("its own anti-affinity is reported first", pool.place("mutual", mutual, {"role": "db"}, on="a"))
    preferred = {"podAffinity": {PREFERRED: [{"weight": 10, "podAffinityTerm": term(HOST, role="cache")}]}}
    c.observe("preferred pod affinity", pool.place("close", {"affinity": preferred}))
    pool.clear()


def spread(c, pool):
    def constraint(**fields):
        return {"topologySpreadConstraints": [{"maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", **term("zone", app="s"), **fields}]}
    pool.place("s1", labels={"app": "s"}, on="a")
    c.observe("spread", pool.place("s2", constraint(), {"app": "s"}))
    c.observe("minDomains", pool.place("s3", constraint(minDomains=3), {"app": "s"}))
    c.observe("nodeAffinityPolicy Honor", [pool.place(name, constraint(), {"app": "s"}, on="a") for name in ("s4", "s5")])
    c.observe("nodeAffinityPolicy Ignore", pool.place("s6", constraint(nodeAffinityPolicy="Ignore"), {"app": "s"}, on="a"))
    c.observe("ScheduleAnyway", pool.place("s7", constraint(whenUnsatisfiable="ScheduleAnyway"), {"app": "s"}))
    pool.clear()


def taints(c, pool):
    def tolerate(**fields):
        return {"tolerations": [{"key": "k", "operator": "Exists", **fields}]}
    pool.place("evicted", tolerate(effect="NoSchedule"), on="a")
    c.patch("Node", pool.node("b"), "spec: {taints: [{key: soft, effect: PreferNoSchedule}]}")
    c.patch("Node", pool.node("a"), "spec: {taints: [{key: k, value: v, effect: NoExecute, timeAdded: '2020-01-01T00:00:00Z'}]}")
    evicted = c.wait_for("Pod", "evicted", lambda pod: at(pod, "metadata.deletionTimestamp"), 40)
    c.observe("evicted", [condition(evicted, "DisruptionTarget"), await_events(c, "evicted", "TaintManagerEviction")])
    c.observe("PreferNoSchedule", pool.place("soft"))
    c.observe("untolerated taint", pool.place("intolerant", on="a"))
    pool.place("patient", tolerate(effect="NoExecute", tolerationSeconds=600), on="a")
    pool.place("brief", tolerate(effect="NoExecute", tolerationSeconds=1), on="a")
    c.wait_for("Pod", "brief", lambda pod: at(pod, "metadata.deletionTimestamp"), 40)
    c.observe("tolerationSeconds count from the pod's arrival", at(c.get("Pod", "patient"), "metadata.deletionTimestamp"))
    c.patch("Node", pool.node("a"), "spec: {taints: null}")
    c.observe("taint removed", [pool.bound("intolerant"), await_events(c, "patient", "TaintManagerEviction")])
    pool.clear()


def preemption(c, pool):
    low, medium, high = ({"priorityClassName": priority_class(c, name, value)} for name, value in (("low", 1), ("medium", 2), ("high", 3)))
    pool.place("low", low, on="a", cpu="500m")
    pool.place("medium", medium, on="a", cpu="500m")
    c.observe("preemption would not free enough", pool.place("equal", medium, on="a", cpu="900m"))
    remove(c, c.get("Pod", "equal"))
    pool.place("high", high, on="a", cpu="500m")
    victim = c.wait_for("Pod", "low", lambda pod: at(pod, "metadata.deletionTimestamp"), 40)
    c.observe("victim", [condition(victim, "DisruptionTarget"), await_events(c, "low", "Preempted")])
    c.observe("nominated", at(c.wait_for("Pod", "high", lambda pod: at(pod, "status.nominatedNodeName"), 40), "status.nominatedNodeName"))
    remove(c, victim)
    c.observe("preemptor", [pool.bound("high"), at(c.get("Pod", "medium"), "metadata.deletionTimestamp")])
    pool.place("critical", "priorityClassName: system-cluster-critical", on="a", cpu="500m")
    remove(c, c.wait_for("Pod", "medium", lambda pod: at(pod, "metadata.deletionTimestamp"), 40))
    c.observe("critical pod", [pool.bound("critical"), at(c.get("Pod", "high"), "metadata.deletionTimestamp")])
    pool.clear()
    for name, priority in (("lesser", low), ("greater", high)):
        labels, spec = {"app": name}, pool.spec({**priority, "terminationGracePeriodSeconds": 0}, "c", "500m")
        workload(c, "ReplicaSet", {"replicas": 2, "selector": {"matchLabels": labels}, "template": template(spec=spec, labels=labels)}, name)
        c.afterwards(lambda name=name: c.delete("ReplicaSet", name))
        await_pods(c, 2, lambda pod: at(pod, "spec.nodeName"), "app=" + name)
    c.observe("preempted replicas are pending", len(await_pods(c, 2, lambda pod: not at(pod, "spec.nodeName"), "app=lesser")))


@scenario
def priority_classes(c):
    name = priority_class(c, "p", 7)
    c.observe("value is immutable", c.server.ask("PATCH", c.path("PriorityClass", name), {"value": 8}, STRATEGIC).body["message"])
    c.patch("PriorityClass", name, "description: patched")
    c.observe("updated", c.update("PriorityClass", name, lambda thing: thing.update(description=thing["description"] + ", updated"))["description"])
    c.observe("listed", name in map(name_of, c.list("PriorityClass")))
    spec = bare_pod(c, "p", spec={"priorityClassName": name})["spec"]
    c.observe("pod", [spec["priority"], spec["preemptionPolicy"]])


@scenario
def limit_range_defaults(c):
    def create(name, resources):
        spec = template(spec={"containers": [{"name": "c", "image": "one", "resources": parse(resources)}]})["spec"]
        answer = c.try_create({"kind": "Pod", "metadata": {"name": name}, "spec": spec})
        return at(answer.body, "spec.containers.0.resources") if answer.ok else answer.body["message"]
    c.create("{kind: LimitRange, metadata: {name: l}, spec: {limits: [{type: Container, min: {cpu: 50m}, max: {cpu: 500m}, "
             "default: {cpu: 400m, memory: 50Mi}, defaultRequest: {cpu: 100m}}]}}")
    names = (f"p{number}" for number in range(1000))
    c.observe("defaults", c.until(lambda: create(next(names), "{}")))
    c.observe("partial", create("partial", "limits: {cpu: 300m}"))
    c.observe("below the minimum", create("small", "requests: {cpu: 10m}"))
    c.observe("above the maximum", create("large", "limits: {cpu: 600m}"))
    c.update("LimitRange", "l", lambda thing: thing["spec"]["limits"][0].update(min={"cpu": "5m"}))
    c.observe("lower minimum", c.until(lambda: isinstance(create("small", "requests: {cpu: 10m}"), dict)))
