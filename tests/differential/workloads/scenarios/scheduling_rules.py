"""Affinity, topology spread, host ports, gates, preemption and events of the scheduler, on the two real nodes."""
from workloads.cluster import at, condition
from workloads.controllers import bare_pod
from workloads.placing import HOST, REQUIRED, first_event, node_of, outcome, place, priority, submit, term
from workloads.runner import scenario


def port(number, **fields):
    return {"ports": [{"containerPort": number, "hostPort": number, **fields}]}


def affinity(kind, *terms):
    return {"affinity": {kind: {REQUIRED: list(terms)}}}


def spread(**fields):
    return {"topologySpreadConstraints": [{"maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", "nodeAffinityPolicy": "Ignore", **term(app="s"), **fields}]}


def shape(event):
    """Returns the fields that differ between the two event APIs."""
    return {**{key: event.get(key) for key in ("type", "action", "reportingComponent", "source", "count", "firstTimestamp", "lastTimestamp", "eventTime")},
            "instance": event.get("reportingInstance", "").startswith("default-scheduler-"), "related": [at(event, "related.kind"), at(event, "related.name")]}


@scenario
def event_fields(c):
    place(c, "placed", on=0)
    place(c, "pending", "nodeSelector: {absent: label}")
    c.observe("Scheduled", shape(first_event(c, "placed", "Scheduled")))
    c.observe("FailedScheduling", shape(first_event(c, "pending", "FailedScheduling")))
    path = f"/apis/events.k8s.io/v1/namespaces/{c.namespace}/events?fieldSelector=reportingController%3Ddefault-scheduler,reason%3DScheduled"
    c.observe("events.k8s.io", [[each.get(key) for key in ("note", "action", "deprecatedCount")] for each in c.server.get(path).body["items"]])
    c.observe("selected by source", len(c.list("Event", fields="source=default-scheduler,reason=Scheduled")))


@scenario
def preemption_for_a_host_port(c):
    place(c, "low", on=0, fields=port(18201))
    submit(c, "high", priority(c, 10), on=0, fields=port(18201))
    c.observe("node", node_of(c, "high"))
    c.observe("victim", [c.gone("Pod", "low"), shape(first_event(c, "low", "Preempted"))])


@scenario
def preemption_for_anti_affinity(c):
    place(c, "rival", on=0, labels={"role": "rival"})
    place(c, "bystander", on=0)
    submit(c, "high", {**priority(c, 10), **affinity("podAntiAffinity", term(role="rival"))}, on=0)
    c.observe("node", node_of(c, "high"))
    c.observe("remaining", [c.gone("Pod", "rival"), bool(c.get("Pod", "bystander"))])


@scenario
def preemption_prefers_the_lowest_priority(c):
    place(c, "medium", priority(c, 5), on=0, fields=port(18202))
    place(c, "low", priority(c, 1), on=1, fields=port(18202))
    submit(c, "high", priority(c, 10), fields=port(18202))
    c.observe("node", node_of(c, "high"))


@scenario
def preemption_avoids_a_disruption_budget(c):
    place(c, "medium", priority(c, 5), on=0, fields=port(18203))
    place(c, "low", on=1, fields=port(18203), labels={"app": "kept"})
    c.create("{kind: PodDisruptionBudget, metadata: {name: b}, spec: {minAvailable: 1, selector: {matchLabels: {app: kept}}}}")
    c.wait_for("PodDisruptionBudget", "b", lambda budget: at(budget, "status.expectedPods") == 1)
    high = priority(c, 10)
    submit(c, "first", high, fields=port(18203))
    c.observe("the protected pod is spared", node_of(c, "first"))
    submit(c, "second", high, fields=port(18203))
    c.observe("unless it is the only victim", node_of(c, "second"))


@scenario
def pending_pods_by_priority(c):
    place(c, "holder", priority(c, 20), on=0, fields=port(18204))
    never = c.create({"kind": "PriorityClass", "metadata": {"name": c.namespace}, "value": 30, "preemptionPolicy": "Never"})["metadata"]["name"]
    c.observe("does not preempt", place(c, "high", {"priorityClassName": never}, on=0, fields=port(18204)))
    c.delete("Pod", "holder")
    c.observe("takes the free port", node_of(c, "high"))


@scenario
def affinity_across_namespaces(c):
    other = c.namespace + "-other"
    c.create({"kind": "Namespace", "metadata": {"name": other}})
    place(c, "db", on=1, labels={"role": c.namespace})
    wanted = term(role=c.namespace)
    c.observe("another namespace", place(c, "a", affinity("podAffinity", {**wanted, "namespaces": [other]})))
    c.observe("all namespaces", place(c, "b", affinity("podAffinity", {**wanted, "namespaceSelector": {}})))
    selected = {**wanted, "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": c.namespace}}, "namespaces": [other]}
    c.observe("the union of list and selector", place(c, "c", affinity("podAffinity", selected)))


@scenario
def affinity_label_keys(c):
    place(c, "old", on=0, labels={"app": "a", "revision": "1"})
    same = affinity("podAntiAffinity", {**term(app="a"), "matchLabelKeys": ["revision"]})
    c.observe("another revision", place(c, "new", same, on=0, labels={"app": "a", "revision": "2"}))
    c.observe("the same revision", place(c, "twin", same, on=0, labels={"app": "a", "revision": "1"}))
    others = affinity("podAntiAffinity", {**term(app="a"), "mismatchLabelKeys": ["revision"]})
    c.observe("apart from other revisions", place(c, "third", others, labels={"app": "a", "revision": "3"}))
    c.observe("stored selector", at(c.get("Pod", "third"), "spec.affinity"))


@scenario
def affinity_to_its_own_group(c):
    together = affinity("podAffinity", term(app="group"))
    c.observe("first", place(c, "first", together, on=1, labels={"app": "group"}))
    c.observe("second", place(c, "second", together, labels={"app": "group"}))
    c.observe("elsewhere", place(c, "third", together, on=0, labels={"app": "group"}))
    c.observe("absent topology key", place(c, "fourth", affinity("podAffinity", term("absent", app="alone")), labels={"app": "alone"}))


@scenario
def pending_pod_follows_its_partner(c):
    c.observe("alone", place(c, "web", affinity("podAffinity", term(role="db"))))
    place(c, "db", on=1, labels={"role": "db"})
    c.observe("node", node_of(c, "web"))
    c.observe("condition", condition(c.wait_for("Pod", "web", lambda pod: at(pod, "status.startTime")), "PodScheduled"))


@scenario
def node_selector_terms(c):
    def match(name, *terms):
        c.observe(name, place(c, name, {"affinity": {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": list(terms)}}}}))

    def named(operator, node):
        return {"key": "metadata.name", "operator": operator, "values": [node]}
    match("not-in", {"matchExpressions": [{"key": HOST, "operator": "NotIn", "values": c.nodes[:1]}, {"key": "absent", "operator": "DoesNotExist"}]})
    match("empty-term", {})
    match("second-term", {"matchExpressions": [{"key": "absent", "operator": "Exists"}]}, {"matchFields": [named("NotIn", c.nodes[1])]})
    match("absent-node", {"matchFields": [named("In", "absent")]})
    match("conflicting-names", {"matchFields": [named("In", node) for node in c.nodes]})
    match("not-a-number", {"matchExpressions": [{"key": HOST, "operator": "Lt", "values": ["5"]}]})


@scenario
def spread_label_keys(c):
    place(c, "old", on=0, labels={"app": "s", "revision": "1"})
    c.observe("all revisions count", place(c, "a", spread(), on=0, labels={"app": "s", "revision": "2"}))
    c.observe("only its own counts", place(c, "b", spread(matchLabelKeys=["revision"]), on=0, labels={"app": "s", "revision": "2"}))
    c.observe("stored constraint", at(c.get("Pod", "b"), "spec.topologySpreadConstraints"))


@scenario
def spread_with_unusual_selectors(c):
    for name in "ab":
        place(c, name, on=0, labels={"app": "s"})
    c.observe("empty selector", place(c, "empty", spread(labelSelector={}), on=0))
    c.observe("no selector", place(c, "none", spread(labelSelector=None), on=0))
    c.observe("selects only others", place(c, "other", spread(maxSkew=2), on=0))
    c.observe("selects itself", place(c, "own", spread(maxSkew=2), on=0, labels={"app": "s"}))


@scenario
def host_ports_of_other_containers(c):
    def init(number, **fields):
        return {"initContainers": [{"name": "i", "image": "one", **port(number), **fields}]}
    place(c, "sidecar", init(18205, restartPolicy="Always"), on=0)
    c.observe("a sidecar holds its port", place(c, "a", on=0, fields=port(18205)))
    place(c, "init", init(18206), on=0)
    c.observe("an init container does not", place(c, "b", on=0, fields=port(18206)))
    place(c, "host", "hostNetwork: true", on=0, fields="ports: [{containerPort: 18207}]")
    c.observe("the host network does", place(c, "c", on=0, fields=port(18207)))


@scenario
def finished_pod_releases_its_host_port(c):
    c.output("true", {"nodeName": c.nodes[1]}, port(18208))
    submit(c, "next", on=1, fields=port(18208))
    c.observe("node", node_of(c, "next"))


@scenario
def other_resources(c):
    def limits(name, amounts):
        c.observe(name, place(c, name, fields={"resources": {"limits": amounts}}))
    limits("storage", {"ephemeral-storage": "900Ti"})
    limits("huge-pages", {"hugepages-2Mi": "900Gi", "memory": "1Mi"})
    c.observe("none of an absent resource", place(c, "zero", on=0, fields="resources: {limits: {a.example/b: 0}}"))
    c.create({"kind": "RuntimeClass", "metadata": {"name": c.namespace}, "handler": "runc", "overhead": {"podFixed": {"memory": "900Ti"}}})
    c.observe("overhead", place(c, "overhead", {"runtimeClassName": c.namespace}))


@scenario
def gated_pod_is_directed(c):
    submit(c, "p", "schedulingGates: [{name: a.example/one}, {name: a.example/two}]")
    c.patch("Pod", "p", {"spec": {"schedulingGates": [{"name": "a.example/two"}], "nodeSelector": {HOST: c.nodes[1]}}})
    c.observe("one gate is left", [outcome(c, "p"), c.holds(lambda: not at(c.get("Pod", "p"), "spec.nodeName") and not c.events("p"), 1)])
    c.patch("Pod", "p", "spec: {schedulingGates: null}")
    c.observe("node", node_of(c, "p"))


@scenario
def binding_by_another_scheduler(c):
    def bind(name, **metadata):
        answer = c.server.ask("POST", c.path("Pod", name, "binding"), {
            "apiVersion": "v1", "kind": "Binding", "metadata": {"name": name, **metadata}, "target": {"kind": "Node", "name": c.nodes[0]}})
        return [answer.code, answer.body.get("message")]
    submit(c, "p", "schedulerName: other")
    c.observe("ignored", c.holds(lambda: not condition(c.get("Pod", "p"), "PodScheduled"), 1))
    c.observe("bound", bind("p", annotations={"chosen-by": "other"}))
    c.observe("pod", [outcome(c, "p"), at(c.get("Pod", "p"), "metadata.annotations")])
    c.observe("again", bind("p"))
    bare_pod(c, "gated", spec="schedulingGates: [{name: a.example/b}]")
    c.observe("gated", bind("gated"))
