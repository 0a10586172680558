"""Traffic through Services, host ports and the pod network."""
from workloads.cluster import at
from workloads.network import Agent, agents, service
from workloads.runner import scenario

BOTH = "[{name: tcp, port: 80, targetPort: 8080}, {name: udp, port: 80, targetPort: 8080, protocol: UDP}]"


@scenario(quick=True)
def pod_network(c):
    host = Agent(c, "host", 1, "hostNetwork: true", labels={}, port=18080)
    a, b = agents(c, ("a", 0), ("b", 1))
    host.ready()
    for protocol in ("tcp", "udp"):
        a.expect(f"{protocol} to another node's pod", ["b"], b.address, 8080, protocol)
        host.expect(f"{protocol} from a node to its pod", ["b"], b.address, 8080, protocol)
        host.expect(f"{protocol} from a node to another node's pod", ["a"], a.address, 8080, protocol)
    b.expect("tcp to a node", [c.nodes[1]], c.node_addresses[1], 18080)
    c.observe("source address between pods", a.dial(b.address, 8080, path="/client"))
    address = service(c, "web", f"{{selector: {{name: a}}, ports: {BOTH}}}")["spec"]["clusterIP"]
    host.expect("cluster IP from a node", ["a"], address, 80)
    a.expect("cluster IP from its own pod", ["a"], address, 80)
    b.expect("source address through a cluster IP", [b.address], address, 80, path="/client")


@scenario
def types_and_protocols(c):
    a, _ = agents(c, ("a", 0), ("b", 1))
    service(c, "web", "{type: ExternalName, externalName: example.invalid}")
    changed = c.patch("Service", "web", f"spec: {{type: ClusterIP, externalName: null, selector: {{name: b}}, ports: {BOTH}}}")
    address = changed["spec"]["clusterIP"]
    for protocol in ("tcp", "udp"):
        a.expect(f"{protocol} after ExternalName became ClusterIP", ["b"], address, 80, protocol)
    a.expect("by name", ["b"], "web", 80)
    for kept, removed in (("tcp", "udp"), ("udp", "tcp")):
        c.patch("Service", "web", f"spec: {{ports: [{{port: 80, targetPort: 8080, protocol: {kept.upper()}}}]}}")
        a.expect(f"only {kept} works", ["b"], address, 80, kept)
        c.observe(f"{removed} does not", bool(c.until(lambda: a.dial(address, 80, removed) != ["b"])))
    c.observe("cluster IP of an ExternalName", at(c.patch("Service", "web", "spec: {type: ExternalName, externalName: a.invalid}"), "spec.clusterIP"))
    ports = c.patch("Service", "web", f"spec: {{type: NodePort, externalName: null, ports: {BOTH}}}")["spec"]["ports"]
    for port in ports:
        for index, node in enumerate(c.node_addresses):
            a.expect(f"{port['name']} node port on node {index}", ["b"], node, port["nodePort"], port["name"])
    c.observe("ports of an ExternalName", at(c.patch("Service", "web", "spec: {type: ExternalName, externalName: a.invalid}"), "spec.ports"))
    again = c.try_create({"kind": "Service", "metadata": {"name": "again"}, "spec": {"type": "NodePort", "ports": [ports[0]]}})
    c.observe("the node port is released", again.code)
    a.expect("a Service without endpoints", ["refused"], again.body["spec"]["clusterIP"], 80)


@scenario
def session_affinity(c):
    client = Agent(c, "client", 0, labels={})
    agents(c, ("a", 0), ("b", 1))
    spec = service(c, "web", "{type: NodePort, selector: {app: agent}, ports: [{port: 80, targetPort: 8080}]}")["spec"]
    targets = {"cluster IP": (spec["clusterIP"], 80), "node port": (c.node_addresses[1], spec["ports"][0]["nodePort"])}
    client.ready()
    for index, affinity in enumerate(("None", "ClientIP", "None")):
        c.observe(f"{index}: configuration", at(c.patch("Service", "web", {"spec": {"sessionAffinity": affinity}}), "spec.sessionAffinityConfig"))
        for name, target in targets.items():
            wanted = (["a"], ["b"]) if affinity == "ClientIP" else (["a", "b"],)
            c.observe(f"{index}: {affinity} at the {name}", bool(c.until(lambda: client.dial(*target, times=25) in wanted)))


@scenario
def traffic_policies(c):
    host = Agent(c, "host", 0, "hostNetwork: true", labels={}, port=18090)
    a, b = agents(c, ("a", 0), ("b", 1))
    host.ready()
    ports = "ports: [{port: 80, targetPort: 8080}]"
    local = service(c, "local", f"{{selector: {{app: agent}}, internalTrafficPolicy: Local, {ports}}}")["spec"]["clusterIP"]
    a.expect("internal Local on node 0", ["a"], local, 80, times=12)
    b.expect("internal Local on node 1", ["b"], local, 80, times=12)
    outside = service(c, "outside", f"{{type: NodePort, selector: {{app: agent}}, externalTrafficPolicy: Local, {ports}}}")["spec"]
    host.expect("external Local", ["b"], c.node_addresses[1], outside["ports"][0]["nodePort"], times=12)
    c.observe("external Local keeps the source", host.dial(c.node_addresses[1], outside["ports"][0]["nodePort"], path="/client"))
    a.expect("its cluster IP uses all pods", ["a", "b"], outside["clusterIP"], 80, times=20)
    service(c, "external", f"{{selector: {{name: b}}, externalIPs: [10.44.0.7], {ports}}}")
    a.expect("external IP", ["b"], "10.44.0.7", 80)


@scenario
def endpoints_without_selector(c):
    a, b = agents(c, ("a", 0), ("b", 1))
    for name, second in (("same", a), ("different", b)):
        address = service(c, name, "ports: [{name: one, port: 80}, {name: two, port: 81}]")["spec"]["clusterIP"]
        for port, number, agent in (("one", 8080, a), ("two", 8081, second)):
            c.create({"kind": "EndpointSlice", "metadata": {"name": f"{name}-{port}", "labels": {"kubernetes.io/service-name": name}},
                      "addressType": "IPv4", "ports": [{"name": port, "port": number}], "endpoints": [{"addresses": [agent.address]}]})
        b.expect(f"first port, {name} address", ["a"], address, 80)
        b.expect(f"second port, {name} address", [second.name], address, 81)
    address = service(c, "mirrored", "ports: [{port: 80}]")["spec"]["clusterIP"]
    c.create({"kind": "Endpoints", "metadata": {"name": "mirrored"}, "subsets": [{"addresses": [{"ip": b.address}], "ports": [{"port": 8080}]}]})
    a.expect("through an Endpoints object", ["b"], address, 80)


@scenario
def host_ports(c):
    def agent(name, address, protocol):
        port = {"containerPort": 8080, "hostPort": 18100, "hostIP": address, "protocol": protocol}
        return Agent(c, name, 1, {"nodeName": None, "nodeSelector": {"kubernetes.io/hostname": c.nodes[1]}}, {"ports": [port]})

    node = c.node_addresses[1]
    started = [Agent(c, "host", 1, "hostNetwork: true", port=18102), agent("loopback", "127.0.0.1", "TCP"), agent("tcp", node, "TCP"), agent("udp", node, "UDP")]
    host = [each.ready() for each in started][0]  # noqa: RUF015 - all must be ready
    host.expect("loopback", ["loopback"], "127.0.0.1", 18100)
    host.expect("TCP", ["tcp"], node, 18100)
    host.expect("UDP", ["udp"], node, 18100, "udp")
    started[2].expect("from the pod itself", ["tcp"], node, 18100)
