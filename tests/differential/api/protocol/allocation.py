"""IP families and node ports of Services on an IPv4 cluster. Upstream allocates node ports only outside dry runs."""
from api.pair import MERGE
from api.protocol.objects import CORE, DRY


def _service(name="one", **spec):
    return {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": {"ports": [{"port": 80}], **spec}}


def _spec(answer):
    ports = [port.get("nodePort") for port in answer.body["spec"]["ports"]]
    return {**answer.body["spec"], "distinct node ports": len(set(ports) - {None})}


def allocation(pair):
    services = CORE + "/services"
    forms = {"plain": {}, "headless": {"clusterIP": "None", "selector": {"a": "b"}}, "bare": {"clusterIP": "None"}}
    wishes = [{**({"ipFamilyPolicy": policy} if policy else {}), **({"ipFamilies": families} if families else {})}
              for policy in ("", "SingleStack", "PreferDualStack", "RequireDualStack") for families in ([], ["IPv4"], ["IPv6"], ["IPv4", "IPv6"])]
    for name, form in forms.items():
        pair.store(_service(name, **form))
        for wish in wishes:
            pair.case(f"create a {name} Service with {wish}", "POST", services + DRY, _service(**form, **wish), view=_spec)
            pair.case(f"patch a {name} Service with {wish}", "PATCH", f"{services}/{name}{DRY}", {"spec": wish}, MERGE, view=_spec)
        pair.case(f"replace a {name} Service", "PUT", f"{services}/{name}{DRY}", _service(name, **form), view=_spec)
    pair.case("add a selector", "PATCH", services + "/bare" + DRY, {"spec": {"selector": {"a": "b"}}}, MERGE, view=_spec)
    pair.case("remove the selector", "PATCH", services + "/headless" + DRY, {"spec": {"selector": None}}, MERGE, view=_spec)
    for addresses in (["fd00::1"], ["10.43.9.9", "fd00::1"], ["192.0.2.1"], ["10.43.0.1"]):
        for policy in ("SingleStack", "PreferDualStack"):
            pair.case(f"create a Service at {addresses}, {policy}", "POST", services, _service(clusterIP=addresses[0], clusterIPs=addresses, ipFamilyPolicy=policy))
    balancer = {"type": "LoadBalancer", "loadBalancerClass": "example.com/nobody", "allocateLoadBalancerNodePorts": False}
    pair.store(_service("holder", **balancer, ports=[{"port": 80, "nodePort": 30077}]))
    both = [{"name": "a", "port": 53}, {"name": "b", "port": 53, "protocol": "UDP"}]
    for title, spec in (("two protocols", {"type": "NodePort", "ports": both}), ("a health port alone", {**balancer, "externalTrafficPolicy": "Local"}),
                        ("a taken second port", {"type": "NodePort", "ports": [both[0], {**both[1], "port": 54, "nodePort": 30077}]}),
                        ("a taken health port", {**balancer, "externalTrafficPolicy": "Local", "healthCheckNodePort": 30077}),
                        ("a port out of range", {**balancer, "ports": [{"port": 80, "nodePort": 80}]})):
        pair.case(f"create a Service with {title}", "POST", services, _service(**spec), view=_spec)
        pair.both("DELETE", services + "/one")
    pair.case("keep a named node port", "PATCH", services + "/holder", {"spec": {"selector": {"a": "b"}}}, MERGE, view=_spec)
