"""Services on clusters with the ranges 10.43.0.0/16 and fd43::/112."""
from __future__ import annotations

import itertools
import json
from collections.abc import Callable, Iterator
from typing import Any

from api.pair import MERGE, Pair
from client import Answer

Json = dict[str, Any]
POLICIES = (None, "SingleStack", "PreferDualStack", "RequireDualStack")
FAMILIES = (None, ["IPv4"], ["IPv6"], ["IPv4", "IPv6"], ["IPv6", "IPv4"], ["IPv6", "IPv6"])
V4, V6 = "10.43.0.77", "fd43::77"
ADDRESSES = (None, ["None"], [V4], [V6], [V4, V6], [V6, V4], [V6, "fd43::78"], ["fd44::1"], [V4, "fd44::1"], ["fd43:0::77"], ["fd43::"])


def _specs(addresses: tuple[list[str] | None, ...]) -> Iterator[Json]:
    for policy, families, ips in itertools.product(POLICIES, FAMILIES, addresses):
        fields = {"ipFamilyPolicy": policy, "ipFamilies": families, "clusterIPs": ips, "clusterIP": ips and ips[0]}
        yield {name: value for name, value in fields.items() if value}


def _service(spec: Json) -> Json:
    return {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "dual"}, "spec": {"ports": [{"port": 80}], **spec}}


def _view(answer: Answer) -> Json:
    """Reduces allocated addresses to their family."""
    spec = answer.body["spec"]
    addresses = [ip if ip in (V4, V6, "None") else "IPv6" if ":" in ip else "IPv4" for ip in spec.get("clusterIPs", [])]
    return {"policy": spec.get("ipFamilyPolicy"), "families": spec.get("ipFamilies"), "addresses": addresses}


def _creations(pair: Pair) -> None:
    pair.case("default ServiceCIDR", "GET", "/apis/networking.k8s.io/v1/servicecidrs/kubernetes", view=lambda answer: answer.body["spec"])
    pair.case("Service of the API", "GET", "/api/v1/namespaces/default/services/kubernetes", view=_view)
    for number, (spec, selector) in enumerate(itertools.product(_specs(ADDRESSES), ({"app": "dual"}, None)), 1000):
        # Upstream can keep the address of a rejected request allocated, so each case has its own.
        own = json.dumps(spec).replace(V4, f"10.43.{number // 256}.{number % 256}").replace("::77", f"::{number}")
        service = _service({**json.loads(own), "selector": selector})
        if any(answer.ok for answer in pair.case(f"dual-stack create {spec} {selector}", "POST", pair.collection(service), service, view=_view)):
            pair.both("DELETE", pair.path(service))


def _updates(pair: Pair) -> None:
    for policy, ips in (("SingleStack", [V4]), ("SingleStack", [V6]), ("PreferDualStack", [V4, V6]), ("RequireDualStack", [V6, V4]),
                        ("SingleStack", ["None"]), ("PreferDualStack", ["None"])):
        service = _service({"ipFamilyPolicy": policy, "clusterIP": ips[0], "clusterIPs": ips, "selector": {"app": "dual"}})
        pair.store(service)
        for spec in _specs((None, [V4], [V4, V6], [V6, V4])):
            pair.case(f"dual-stack update {policy} {ips} {spec}", "PATCH", pair.path(service) + "?dryRun=All", {"spec": spec}, MERGE, view=_view)
        pair.clear()


def sections() -> list[tuple[str, Callable[[Pair], None]]]:
    return [("dual-stack creations", _creations), ("dual-stack updates", _updates)]
