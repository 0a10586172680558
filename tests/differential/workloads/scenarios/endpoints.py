"""The Endpoints and EndpointSlice controllers."""
from workloads.cluster import at, condition
from workloads.network import service
from workloads.runner import scenario


def pod(c, name, ports, ready=True, spec=None):
    gates = [] if ready else [{"conditionType": "example.com/never"}]
    c.pod(name, spec={"nodeName": c.nodes[0], "restartPolicy": "Never", "readinessGates": gates, **(spec or {})},
          fields={"ports": [{"name": port, "containerPort": number} for port, number in ports.items()]}, metadata="labels: {app: web}")
    c.alias(c.wait_for("Pod", name, lambda thing: condition(thing, "ContainersReady").get("status") == "True")["status"]["podIP"], name + " address")


def slices(c, name):
    found = [{"labels": each["metadata"]["labels"], "owners": [owner["kind"] for owner in at(each, "metadata.ownerReferences", [])], "type": each["addressType"],
              "ports": sorted(each.get("ports") or [], key=lambda port: port["port"]),
              "endpoints": sorted(each.get("endpoints") or [], key=lambda endpoint: endpoint["addresses"])}
             for each in c.list("EndpointSlice", f"kubernetes.io/service-name={name}")]
    return sorted(found, key=lambda each: [port["port"] for port in each["ports"]])


def subsets(c, name):
    found = at(c.get("Endpoints", name), "subsets", [])
    for subset in found:
        for key in subset:
            subset[key].sort(key=lambda each: each.get("ip") or each["port"])
    return sorted(found, key=lambda each: [port["port"] for port in each.get("ports", [])])


def observe(c, title, name, in_slices, in_endpoints, ready=None):
    """Observes the Endpoints and EndpointSlices once they have these numbers of addresses, of which `ready` are ready."""
    if ready:
        c.until(lambda: sum(endpoint["conditions"]["ready"] for each in slices(c, name) for endpoint in each["endpoints"]) == ready
                and at(subsets(c, name), "0.addresses"))
    c.until(lambda: (found := slices(c, name)) and sum(len(each["endpoints"]) for each in found) == in_slices and (in_slices or len(found) == 1)
            and c.get("Endpoints", name) and sum(len(each.get(key, [])) for each in subsets(c, name) for key in ("addresses", "notReadyAddresses")) == in_endpoints)
    c.observe(title + ": slices", slices(c, name))
    c.observe(title + ": subsets", subsets(c, name))


@scenario
def follow_pods(c):
    service(c, "web", "{selector: {app: web}, ports: [{name: a, port: 80, targetPort: one, appProtocol: http}, {name: b, port: 81, targetPort: two}]}")
    observe(c, "no pods", "web", 0, 0)
    c.observe("labels", c.get("Endpoints", "web")["metadata"]["labels"])
    pod(c, "one", {"one": 100}, spec={"hostname": "first", "subdomain": "web"})
    observe(c, "one port", "web", 1, 1, ready=1)
    pod(c, "two", {"two": 101}, ready=False)
    observe(c, "an unready pod", "web", 2, 2)
    pod(c, "none", {})
    observe(c, "a pod without the ports", "web", 3, 2, ready=2)
    c.delete("Pod", "none")
    c.delete("Pod", "one")
    observe(c, "after deletions", "web", 1, 1)
    c.patch("Pod", "two", "metadata: {labels: {app: other}}")
    observe(c, "after a label change", "web", 0, 0)
    c.delete("Service", "web")
    c.observe("deleted with the Service", bool(c.until(lambda: not c.get("Endpoints", "web") and not slices(c, "web"))))


@scenario
def service_changes(c):
    pod(c, "one", {}, ready=False)
    service(c, "web", "{clusterIP: None, selector: {app: web}, publishNotReadyAddresses: true}")
    observe(c, "headless without ports", "web", 1, 1)
    c.patch("Service", "web", "metadata: {labels: {tier: a}}")
    c.until(lambda: at(slices(c, "web"), "0.labels.tier") and at(c.get("Endpoints", "web"), "metadata.labels.tier"))
    c.observe("labels", [slices(c, "web")[0]["labels"], c.get("Endpoints", "web")["metadata"]["labels"]])
    c.delete("Endpoints", "web")
    for each in c.list("EndpointSlice"):
        c.delete("EndpointSlice", each["metadata"]["name"])
    observe(c, "recreated", "web", 1, 1)
    c.patch("Service", "web", "spec: {selector: null}")
    c.observe("Endpoints stay without a selector", c.holds(lambda: subsets(c, "web"), 3))
    c.observe("slices without a selector", sorted(each["labels"]["endpointslice.kubernetes.io/managed-by"] for each in slices(c, "web")))


@scenario(quick=True)
def mirroring(c):
    service(c, "web", "ports: [{name: a, port: 80}]")
    endpoints = """{kind: Endpoints, metadata: {name: web, labels: {a: b}}, subsets: [
        {addresses: [{ip: 10.44.2.1, hostname: h}], notReadyAddresses: [{ip: 10.44.2.2}], ports: [{name: a, port: 8080}]}]}"""
    c.create(endpoints)
    observe(c, "created", "web", 2, 2)
    c.patch("Endpoints", "web", "subsets: [{addresses: [{ip: 10.44.2.3}], ports: [{name: a, port: 8080}]}]")
    observe(c, "changed", "web", 1, 1)
    c.delete("Endpoints", "web")
    c.observe("deleted", bool(c.until(lambda: not slices(c, "web"))))
    c.create(endpoints)
    c.until(lambda: slices(c, "web"))
    c.delete("Service", "web")
    c.observe("Endpoints are deleted with a Service without a selector", bool(c.until(lambda: not c.get("Endpoints", "web"), 30)))


@scenario
def many_services(c):
    pod(c, "one", {})
    for index in range(20):
        service(c, f"s{index}", "{selector: {app: web}, ports: [{port: 80}]}")
    c.observe("all have endpoints within 20 s", bool(c.until(lambda: sum(bool(each.get("endpoints")) for each in c.list("EndpointSlice")) == 20, 20)))


@scenario(quick=True)
def api_server(c):
    found = [each for each in c.server.get("/api/v1/services").body["items"] if each["metadata"]["name"] == "kubernetes"]
    c.observe("Service", [[each["metadata"]["namespace"], each["metadata"]["labels"], each["spec"]] for each in found])
    endpoints = c.server.get("/api/v1/namespaces/default/endpoints/kubernetes").body
    c.observe("Endpoints", [endpoints["metadata"]["labels"], endpoints["subsets"]])
    own = c.server.get("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes").body
    c.observe("EndpointSlice", {**own, "metadata": own["metadata"]["labels"]})
