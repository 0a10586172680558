"""Endpoints, EndpointSlices and mirroring in less common situations."""
from workloads.cluster import at
from workloads.controllers import bare_pod, name_of, remove, set_ready
from workloads.network import service
from workloads.runner import scenario
from workloads.scenarios.endpoints import observe, slices, subsets

PUBLISHED = {"selector": {"app": "a"}, "publishNotReadyAddresses": True, "ports": [{"port": 80}]}
TRIGGER = "endpoints.kubernetes.io/last-change-trigger-time"


def addressed(c, name, number, spec=None):
    """A pod that no kubelet runs. Its node does not exist, so it is in slices only if the Service publishes unready addresses."""
    bare_pod(c, name, spec={"nodeName": c.namespace + "-absent", "terminationGracePeriodSeconds": 0, **(spec or {})})
    return c.patch("Pod", name, {"status": {"podIP": f"10.44.4.{number}", "podIPs": [{"ip": f"10.44.4.{number}"}]}}, "status")


def raw_slices(c, name="web"):
    return c.list("EndpointSlice", f"kubernetes.io/service-name={name}")


def manual(c, content, metadata=None, name="web"):
    c.create({"kind": "Endpoints", "metadata": {"name": name, **(metadata or {})}, "subsets": content})


def subset(*addresses, **fields):
    return {"addresses": [{"ip": each} for each in addresses], "ports": [{"port": 80}], **fields}


@scenario
def pod_on_an_absent_node(c):
    pod = addressed(c, "p", 1)
    set_ready(c, [pod])
    service(c, "web", {**PUBLISHED, "publishNotReadyAddresses": False})
    c.until(lambda: subsets(c, "web") and slices(c, "web"), 20)
    c.observe("slices", slices(c, "web"))
    c.observe("subsets", subsets(c, "web"))


@scenario
def terminating_pod(c):
    c.pod("p", "sleep 600", {"nodeName": c.nodes[0], "terminationGracePeriodSeconds": 60}, metadata="labels: {app: a}")
    c.afterwards(lambda: c.delete("Pod", "p", gracePeriodSeconds=1))
    c.alias(c.ready("p")["status"]["podIP"], "address")
    service(c, "web", {**PUBLISHED, "publishNotReadyAddresses": False})
    service(c, "all", PUBLISHED)
    c.delete("Pod", "p")
    for name, listed in (("web", 0), ("all", 1)):
        c.until(lambda name=name: at(slices(c, name), "0.endpoints.0.conditions.terminating"), 20)
        observe(c, name, name, 1, listed)


@scenario
def finished_pods_are_removed(c):
    for number, name in enumerate(("succeeded", "failed", "running"), 1):
        set_ready(c, [addressed(c, name, number)])
    service(c, "web", PUBLISHED)
    c.until(lambda: len(at(slices(c, "web"), "0.endpoints", [])) == 3, 20)
    for name in ("succeeded", "failed"):
        c.patch("Pod", name, {"status": {"phase": name.title(), "conditions": [{"type": "Ready", "status": "False"}]}}, "status")
    observe(c, "left", "web", 1, 1)


@scenario
def slices_hold_100_endpoints(c):
    for number in range(1, 103):
        addressed(c, f"p{number}", number, {"nodeName": None})
    service(c, "web", PUBLISHED)
    c.observe("sizes", c.until(lambda: sum(sizes := sorted(len(each["endpoints"]) for each in slices(c, "web"))) == 102 and sizes, 30))


@scenario
def port_change_keeps_the_slice(c):
    addressed(c, "p", 1)
    service(c, "web", PUBLISHED)
    before = c.until(lambda: [name_of(each) for each in raw_slices(c) if each.get("endpoints")], 20)
    c.patch("Service", "web", "spec: {ports: [{port: 80, targetPort: 8080}]}")
    c.until(lambda: [at(each, "ports.0.port") for each in raw_slices(c)] == [8080], 20)
    c.observe("same name", [name_of(each) for each in raw_slices(c)] == before)


@scenario
def named_ports_that_differ(c):
    def ports(**numbers):
        return [{"name": name, "containerPort": number} for name, number in numbers.items()]
    addressed(c, "old", 1, {"containers": [{"name": "c", "image": "one", "ports": ports(http=80, metrics=90)}]})
    addressed(c, "new", 2, {"containers": [{"name": "c", "image": "one", "ports": ports(http=81)}],
                            "initContainers": [{"name": "s", "image": "one", "restartPolicy": "Always", "ports": ports(metrics=90)}]})
    service(c, "web", {**PUBLISHED, "ports": [{"name": name, "port": number, "targetPort": name} for name, number in (("http", 1), ("metrics", 2))]})
    c.until(lambda: len(slices(c, "web")) == 2 and subsets(c, "web"), 20)
    c.observe("slices", slices(c, "web"))
    c.observe("subsets", subsets(c, "web"))


@scenario
def trigger_time(c):
    pod = addressed(c, "p", 1)
    created = service(c, "web", PUBLISHED)["metadata"]["creationTimestamp"]

    def times():
        return [at(each, "metadata.annotations", {}).get(TRIGGER) for each in (c.get("Endpoints", "web"), *raw_slices(c))]
    c.until(lambda: subsets(c, "web") and slices(c, "web"), 20)
    c.observe("the creation of the Service", [each == created for each in times()])
    remove(c, pod)
    c.until(lambda: not subsets(c, "web") and not at(slices(c, "web"), "0.endpoints"), 20)
    c.observe("none after a deletion", times())


@scenario
def manual_changes_are_reverted(c):
    addressed(c, "p", 1)
    service(c, "web", PUBLISHED)
    name = name_of(c.until(lambda: [each for each in raw_slices(c) if each.get("endpoints")], 20)[0])
    c.create("{kind: EndpointSlice, metadata: {name: own, labels: {kubernetes.io/service-name: web, endpointslice.kubernetes.io/managed-by: mesh}}, "
             "addressType: IPv4, ports: [{port: 99}], endpoints: [{addresses: [10.44.4.99]}]}")
    c.patch("EndpointSlice", name, "{metadata: {annotations: {a: b}}, endpoints: []}")
    c.observe("annotation", at(c.wait_for("EndpointSlice", name, lambda each: each.get("endpoints"), 20), "metadata.annotations.a"))
    c.observe("slices", slices(c, "web"))


@scenario
def external_name_ignores_its_selector(c):
    addressed(c, "p", 1)
    service(c, "web", {**PUBLISHED, "type": "ExternalName", "externalName": "a.invalid"})
    c.observe("nothing is created", c.holds(lambda: not c.get("Endpoints", "web") and not raw_slices(c), 2))
    c.patch("Service", "web", "spec: {type: ClusterIP, externalName: null}")
    observe(c, "as ClusterIP", "web", 1, 1)


@scenario
def mirrored_metadata(c):
    service(c, "web", "{clusterIP: None, ports: [{port: 80}]}")
    manual(c, [subset("10.44.4.1")], {"annotations": {"a": "b", TRIGGER: "2020-01-01T00:00:00Z", "kubectl.kubernetes.io/last-applied-configuration": "{}"}})
    metadata = c.until(lambda: raw_slices(c), 20)[0]["metadata"]
    c.observe("metadata", [metadata.get(key) for key in ("annotations", "labels", "generateName", "ownerReferences")])
    c.patch("Endpoints", "web", "metadata: {annotations: {a: c}}")
    c.observe("changed", c.until(lambda: at(raw_slices(c), "0.metadata.annotations.a") == "c", 10))


@scenario
def mirrored_families_and_duplicates(c):
    service(c, "web", "ports: [{port: 80}]")
    manual(c, [subset("10.44.4.1", "fd00::1"), subset("10.44.4.1", "10.44.4.2")])
    c.observe("slices", sorted(c.until(lambda: len(found := slices(c, "web")) == 2 and found, 20), key=lambda each: each["type"]))


@scenario
def mirroring_ends(c):
    addressed(c, "p", 1)
    for name in ("skipped", "selected"):
        service(c, name, {**PUBLISHED, "selector": None})
        manual(c, [subset("10.44.4.9")], name=name)
        c.until(lambda name=name: raw_slices(c, name), 20)
    c.patch("Endpoints", "skipped", "metadata: {labels: {endpointslice.kubernetes.io/skip-mirror: 'true'}}")
    c.observe("skip-mirror", c.until(lambda: not raw_slices(c, "skipped"), 20))
    c.patch("Service", "selected", "spec: {selector: {app: a}}")
    c.until(lambda: [at(each, "endpoints.0.addresses") for each in slices(c, "selected")] == [["10.44.4.1"]] and at(subsets(c, "selected"), "0.addresses.0.targetRef"), 20)
    observe(c, "with a selector", "selected", 1, 1)
