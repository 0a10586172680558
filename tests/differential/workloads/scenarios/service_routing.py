"""The service proxy's endpoint selection, and DNS records of custom EndpointSlices."""
import json

from workloads.network import Agent, agents, service
from workloads.runner import scenario

PORTS = [{"port": 80, "targetPort": 8080}]


def endpoint(c, agent, node, **conditions):
    return {"addresses": [agent.address], "nodeName": c.nodes[node], "conditions": conditions}


def endpoint_slice(c, name, endpoints, family="IPv4", ports=({"name": "", "port": 8080},)):
    c.create({"kind": "EndpointSlice", "metadata": {"name": f"{name}-{family.lower()}", "labels": {"kubernetes.io/service-name": name}},
              "addressType": family, "ports": list(ports), "endpoints": endpoints})


def balancer(c, name, **spec):
    """Sets a loadBalancerClass, so that the built-in load balancer ignores the Service."""
    return service(c, name, {"type": "LoadBalancer", "loadBalancerClass": "example.com/none", "selector": {"app": "agent"}, "ports": PORTS, **spec})["spec"]


@scenario
def terminating_endpoints_are_the_fallback(c):
    a, b = agents(c, ("a", 0), ("b", 1))
    address = service(c, "web", {"ports": PORTS})["spec"]["clusterIP"]
    draining = endpoint(c, b, 1, ready=False, serving=True, terminating=True)
    endpoint_slice(c, "web", [endpoint(c, a, 0), draining])
    a.expect("a ready endpoint exists", ["a"], address, 80, times=12)
    c.patch("EndpointSlice", "web-ipv4", {"endpoints": [endpoint(c, a, 0, ready=False, serving=False), draining]})
    a.expect("none is ready", ["b"], address, 80, times=12)
    c.patch("EndpointSlice", "web-ipv4", {"endpoints": [endpoint(c, b, 1, ready=False, serving=False, terminating=True)]})
    a.expect("none is serving", ["refused"], address, 80)


@scenario
def node_hints(c):
    a, b = agents(c, ("a", 0), ("b", 1))
    address = service(c, "web", {"selector": {"app": "agent"}, "ports": PORTS, "trafficDistribution": "PreferSameNode"})["spec"]["clusterIP"]
    b.expect("its own node", ["b"], address, 80, times=12)
    a.expect("its own node too", ["a"], address, 80, times=12)
    c.patch("Pod", "a", "metadata: {labels: {app: other}}")
    a.expect("another node if there is no local endpoint", ["b"], address, 80)


@scenario
def health_check_node_port(c):
    a = Agent(c, "a").ready()
    port = balancer(c, "web", externalTrafficPolicy="Local")["healthCheckNodePort"]
    for index, count in enumerate((1, 0)):
        def report(index=index):
            text = a.dial(c.node_addresses[index], port, path="/healthz")[0]
            return json.loads(text) if "{" in text else {}
        c.until(lambda count=count: report().get("localEndpoints") == count, 20)
        c.observe(f"node {index}", report())


@scenario
def load_balancer_status_and_source_ranges(c):
    a, b = agents(c, ("a", 0), ("b", 0))
    balancer(c, "web", selector={"name": "a"}, ports=[{"port": 18210, "targetPort": 8080}], allocateLoadBalancerNodePorts=False)
    target = (c.node_addresses[1], 18210)
    c.patch("Service", "web", {"status": {"loadBalancer": {"ingress": [{"ip": target[0]}]}}}, "status")
    b.expect("the ingress address", ["a"], *target)
    c.patch("Service", "web", {"spec": {"loadBalancerSourceRanges": [a.address + "/32"]}})
    b.expect("outside the ranges", ["no response"], *target)
    a.expect("inside the ranges", ["a"], *target)
    c.patch("Service", "web", {"status": {"loadBalancer": {"ingress": [{"ip": target[0], "ipMode": "Proxy"}]}}}, "status")
    a.expect("ipMode Proxy", ["refused"], *target)


@scenario
def service_of_another_proxy(c):
    a = Agent(c, "a").ready()
    port = service(c, "web", {"type": "NodePort", "selector": {"app": "agent"}, "ports": PORTS})["spec"]["ports"][0]["nodePort"]
    a.expect("before", ["a"], c.node_addresses[0], port)
    c.patch("Service", "web", "metadata: {labels: {service.kubernetes.io/service-proxy-name: other}}")
    a.expect("with the label", ["refused"], c.node_addresses[0], port)


@scenario
def local_policies_without_a_local_endpoint(c):
    a, b = agents(c, ("a", 0), ("b", 1))
    spec = service(c, "web", {"type": "NodePort", "selector": {"name": "b"}, "ports": PORTS, "externalTrafficPolicy": "Local", "internalTrafficPolicy": "Local"})["spec"]
    b.expect("with a local endpoint", ["b"], spec["clusterIP"], 80)
    a.expect("a pod at its node's node port", ["b"], c.node_addresses[0], spec["ports"][0]["nodePort"])
    a.expect("cluster IP", ["no response"], spec["clusterIP"], 80)


@scenario
def records_of_manual_endpoints(c):
    service(c, "db", "{clusterIP: None, ports: [{name: sql, port: 5432}]}")
    ports = [{"name": "sql", "port": 5433}]
    endpoint_slice(c, "db", [{"addresses": ["fd00::1"], "hostname": "one"}], "IPv6", ports)
    endpoint_slice(c, "db", [{"addresses": ["10.44.5.1"], "hostname": "one"}, {"addresses": ["10.44.5.2"]}, {"addresses": ["10.44.5.3"], "hostname": "one"},
                             {"addresses": ["10.44.5.4"], "hostname": "down", "conditions": {"ready": False}}], ports=ports)
    agent, domain = Agent(c, "a").ready(), f"{c.namespace}.svc.cluster.local"
    c.until(lambda: agent.resolve("db"), 20)
    for record_type, name in (("a", "db"), ("aaaa", "db"), ("a", "one.db"), ("a", "10-44-5-2.db"), ("a", "10-44-5-1.db"), ("a", "down.db"), ("srv", "_sql._tcp.db"),
                              ("srv", "one.db")):
        c.observe(f"{record_type} {name}", agent.lookup(f"{name}.{domain}", record_type))


@scenario
def endpoint_records_of_a_cluster_ip_service(c):
    service(c, "web", {"ports": PORTS})
    endpoint_slice(c, "web", [{"addresses": ["10.44.6.1"], "hostname": "one"}, {"addresses": ["10.44.6.2"]}])
    agent, domain = Agent(c, "a").ready(), f"{c.namespace}.svc.cluster.local"
    c.until(lambda: agent.resolve("web"), 20)
    for name in ("one.web", "10-44-6-2.web", "none.web"):
        c.observe(name, agent.lookup(f"{name}.{domain}", "a"))


@scenario
def names_above_services(c):
    agent = Agent(c, "a").ready()
    for name in ("NS.svc", "absent.svc", "svc", "10-44-6-1.absent.pod", "not-an-address.NS.pod"):
        c.observe(name, agent.lookup(name.replace("NS", c.namespace) + ".cluster.local", "a"))
