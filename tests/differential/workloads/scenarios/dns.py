"""Cluster DNS, compared with CoreDNS."""
from workloads.cluster import at
from workloads.network import Agent, service
from workloads.runner import scenario


@scenario(quick=True)
def records(c):
    ports = "ports: [{name: http, port: 80, targetPort: 8080}, {name: dns, port: 53, protocol: UDP}]"
    address = service(c, "web", f"{{selector: {{app: agent}}, {ports}}}")["spec"]["clusterIP"]
    service(c, "heads", f"{{clusterIP: None, selector: {{app: agent}}, {ports}}}")
    service(c, "empty", f"{{clusterIP: None, selector: {{app: none}}, {ports}}}")
    agent = Agent(c, "a", 1, "{hostname: first, subdomain: heads}").ready()
    domain = f"{c.namespace}.svc.cluster.local"
    c.alias(agent.address.replace(".", "-"), "dashed address")
    for name, own in (("reversed cluster IP", address), ("reversed address", agent.address)):
        c.alias(".".join(reversed(own.split("."))), name)
    c.until(lambda: agent.resolve("heads") == [agent.address] and agent.resolve("web") == [address])
    for name in ("kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local"):
        c.observe(name, agent.resolve(name))
    for name in ("web", "web.NS", "web.NS.svc", "WEB.NS.svc.cluster.local.", "heads", "heads.NS.svc", "first", "first.heads", "first.heads.NS.svc.cluster.local"):
        c.observe(name, agent.resolve(name.replace("NS", c.namespace)))
    for record_type, name in (("srv", "_http._tcp.web"), ("srv", "_dns._udp.web"), ("srv", "_http._tcp.heads"), ("srv", "web"), ("srv", "heads"),
                              ("srv", "_none._tcp.web"), ("a", "none"), ("a", "empty"), ("a", "none.heads"), ("aaaa", "web"), ("txt", "web"), ("a", "first.heads")):
        c.observe(f"{record_type} {name}", agent.lookup(f"{name}.{domain}", record_type))
    c.observe("pod record", agent.lookup(f"{agent.address.replace('.', '-')}.{c.namespace}.pod.cluster.local", "a"))
    c.observe("ptr of a Service", agent.lookup(address, "ptr"))
    c.observe("ptr of a named pod", agent.lookup(agent.address, "ptr")[:1])
    c.observe("version", agent.lookup("dns-version.cluster.local", "txt"))


@scenario
def external_names(c):
    target = service(c, "target", "ports: [{port: 80}]")["spec"]["clusterIP"]
    service(c, "alias", "{type: ExternalName, externalName: one.invalid}")
    agent, name = Agent(c, "a").ready(), f"alias.{c.namespace}.svc.cluster.local"
    for step in ("one", "two"):
        c.patch("Service", "alias", {"spec": {"externalName": step + ".invalid"}})
        c.until(lambda: step + ".invalid" in str(agent.lookup(name, "cname")))
        c.observe(step, agent.lookup(name, "cname"))
    c.patch("Service", "alias", {"spec": {"externalName": f"target.{c.namespace}.svc.cluster.local"}})
    c.until(lambda: agent.resolve("alias") == [target])
    c.observe("to another Service", agent.lookup(name, "a"))
    own = at(c.patch("Service", "alias", "spec: {type: ClusterIP, externalName: null, ports: [{port: 80}]}"), "spec.clusterIP")
    c.observe("as ClusterIP", bool(c.until(lambda: agent.resolve("alias") == [own])))
    for kind in ("ClusterIP", "NodePort"):
        former = kind.lower()
        service(c, former, {"type": kind, "ports": [{"port": 80}]})
        c.patch("Service", former, {"spec": {"type": "ExternalName", "externalName": f"target.{c.namespace}.svc.cluster.local"}})
        c.observe(f"{kind} as ExternalName", bool(c.until(lambda: agent.resolve(former) == [target])))


@scenario
def unready_pods(c):
    for name, publishes in (("ready", False), ("all", True)):
        service(c, name, {"clusterIP": "None", "selector": {"app": "agent"}, "publishNotReadyAddresses": publishes})
    c.pod("unready", spec={"nodeName": c.nodes[0], "readinessGates": [{"conditionType": "example.com/never"}]}, metadata="labels: {app: agent}")
    agent = Agent(c, "a").ready()
    c.observe("published", len(c.until(lambda: len(found := agent.resolve("all")) == 2 and found) or []))
    c.until(lambda: agent.resolve("ready") == [agent.address])
    c.observe("ready only", agent.resolve("ready"))


@scenario
def resolver_configuration(c):
    config = {"nameservers": ["10.44.0.53"], "searches": ["shop.example"], "options": [{"name": "ndots", "value": "2"}, {"name": "edns0"}]}
    specs = {"none": {"dnsPolicy": "None", "dnsConfig": config}, "merged": {"dnsConfig": config}, "plain": {"hostname": "h", "subdomain": "s"},
             "host": {"hostNetwork": True, "dnsPolicy": "ClusterFirstWithHostNet"}}
    for name, spec in specs.items():
        c.pod(name, "cat /etc/resolv.conf; echo ---; cat /etc/hosts", {"restartPolicy": "Never", "nodeName": c.nodes[0], **spec})
    for name in specs:
        pod = c.phase(name, "Succeeded")
        resolver, hosts = c.logs(name).split("---\n")
        c.observe(name, [sorted(line.split()) if line.startswith("options") else line for line in resolver.splitlines()])
        if name == "plain":
            c.alias(pod["status"]["podIP"], "address")
            c.observe("hosts", hosts.splitlines())
