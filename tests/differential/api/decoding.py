"""Scalars in JSON and YAML bodies, and the normalization of objects by upstream's Go types."""
from api.pair import NAMESPACE

CORE, DRY, YAML = f"/api/v1/namespaces/{NAMESPACE}", "?dryRun=All", "application/yaml"
NEW = {"metadata": {"name": "new"}}
SCALARS = """1 -1 +1 010 08 0o17 0x1F -0x1f 0b101 1_000 _1 1.0 1.5 1. .5 1e2 1E+2 1e-2 1e400 1:30 0.1.2 .inf -.Inf .nan 9223372036854775807
    ~ null Null y N on OFF True tRUE 2001-01-01 2001-01-01T10:00:00Z = - 0x 1__0""".split()
TAGGED = ["!!str 1", "!!str yes", "!!int '5'", "!!float 1", "!!int a", "!!bool yes", "!!binary YQ==", "!!binary '*'", "!other 1", "'1'", "|\n    1"]
QUANTITIES = """1.125 1.500 1.50 01 001Ki 1.000 +5Mi 8Mi +8Mi 12E6 1e+3 1e-3 1e-4 1.000001 0.0015 1500u 1001u 1E 100E 1Ei 8Ei 100Ei 1.5Ei -100Ei
    1000000000000000000 123456789012345678 1e18 0.000 -0 1e 1E- 1Ki2 . + .Ki Ki m e3 1.e3 1..2 0x10""".split()
TIMES = ["2020-01-02T03:04:05Z", "2020-01-02T03:04:05+02:00", "2020-01-02T03:04:05.5Z", "2020-01-02T03:04:05.123456Z",
         "2020-01-02T03:04:05.123456-07:30", "2020-01-02T03:04:05.123456789Z", "2020-01-02T03:04:05.1234567891Z", "2020-01-02T03:04Z",
         "2020-01-02t03:04:05z", "2020-01-02T03:04:05", "2020-01-02", "2020-02-30T03:04:05Z", "2020-01-02T03:04:05+02",
         "2020-01-02T03:04:05,123456Z", "0001-01-01T00:00:00Z", "0001-01-01T00:00:00.000000Z", "1970-01-01T00:00:00Z", "", None, 5]


def sections():
    return [("decoding scalars", _scalars), ("decoding forms", _forms)]


def _scalars(pair):
    for text in SCALARS + TAGGED:
        pair.case(f"YAML value {text!r}", "POST", f"/apis/apps/v1/namespaces/{NAMESPACE}/controllerrevisions{DRY}",
                  f"metadata: {{name: new}}\nrevision: 1\ndata:\n  a: {text}\n".encode(), YAML, view=lambda answer: repr(answer.body["data"]))
    for text in ("1", "010", "0x10", "1.5", "1.0", "y", "off", "~", "'on'", "2001-01-01", "[a]"):
        pair.case(f"YAML key {text}", "POST", f"{CORE}/configmaps{DRY}", f"metadata: {{name: new}}\ndata: {{{text}: a}}".encode(), YAML)
    for text in ("", "---\n", "# comment", "---\nmetadata: {name: new}\n---\n[", "metadata: {name: new, labels: &a {b: c}}\ndata: {<<: *a, d: e}"):
        pair.case(f"YAML document {text!r}", "POST", f"{CORE}/configmaps{DRY}", text.encode(), YAML)
    for text in (rb"\udc00a", rb"\ud83d\ude00", rb"\u0000", b"\xff", b"a\xc3", b"\t"):
        pair.case(f"JSON string {text!r}", "POST", f"{CORE}/configmaps{DRY}", b'{"metadata":{"name":"new"},"data":{"a":"%s"}}' % text)
    for text in QUANTITIES:
        pair.case(f"quantity {text} in a resource list", "POST", f"{CORE}/resourcequotas{DRY}", {**NEW, "spec": {"hard": {"memory": text}}})
        pair.case(f"quantity {text} alone", "POST", f"/apis/storage.k8s.io/v1/namespaces/{NAMESPACE}/csistoragecapacities{DRY}",
                  {**NEW, "storageClassName": "a", "capacity": text})
    event = {**NEW, "involvedObject": {"namespace": NAMESPACE}, "reportingComponent": "a", "reportingInstance": "a", "action": "a", "reason": "a"}
    for text in TIMES:
        pair.case(f"time {text!r}", "POST", f"{CORE}/events{DRY}", {**event, "firstTimestamp": text})
        pair.case(f"micro time {text!r}", "POST", f"{CORE}/events{DRY}", {**event, "eventTime": text})
    for value in ("YQ==", "YQ", "YR==", "YQ\n==", "YQ== ", "-_-_", "", None, [97, 98], [256], 5):
        pair.case(f"bytes {value!r}", "POST", f"{CORE}/secrets{DRY}", {**NEW, "data": {"a": value}})


def _forms(pair):
    container = {"name": "a", "image": "a:1", "args": ["a", None, "b"], "tty": False, "workingDir": "", "command": [], "resources": None,
                 "env": [{"name": "A", "value": ""}, {"name": "B", "valueFrom": {"resourceFieldRef": {"resource": "limits.cpu"}}}],
                 "ports": [{"containerPort": 80, "hostPort": 0, "protocol": ""}], "securityContext": {"privileged": False, "runAsUser": 0},
                 "readinessProbe": {"grpc": {"port": 80}, "periodSeconds": 0, "initialDelaySeconds": 0}}
    spec = {"containers": [container], "hostNetwork": False, "nodeSelector": {"a": None}, "affinity": {}, "volumes": [{"name": "a", "projected": {}}]}
    pair.case("pod template", "POST", f"{CORE}/podtemplates{DRY}", {**NEW, "template": {"metadata": {"creationTimestamp": None}, "spec": spec}})
    for path, content in (("/api/v1/nodes", {}), (f"/apis/rbac.authorization.k8s.io/v1/namespaces/{NAMESPACE}/roles", {"rules": []}),
                          (f"/apis/discovery.k8s.io/v1/namespaces/{NAMESPACE}/endpointslices", {"addressType": "IPv4", "endpoints": []})):
        pair.case(f"empty {path.rsplit('/', 1)[1]}", "POST", path + DRY, {**NEW, **content})
    for nested in ({"type": "string", "descripton": "x", "nullable": False, "minLength": 0}, {"type": "number", "maximum": 5.0}, {"type": 5}):
        for holder in ({"type": "array", "items": nested}, {"type": "object", "additionalProperties": nested}):
            version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object", "properties": {"a": holder}}}}
            pair.case(f"nested schema {holder}", "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions" + DRY,
                      {"metadata": {"name": "forms.decoding.example"},
                       "spec": {"group": "decoding.example", "scope": "Cluster", "names": {"plural": "forms", "kind": "Form"}, "versions": [version]}},
                      view=lambda answer: answer.body["spec"])
    template = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "a", "image": "a:1", "resources": {"limits": {"cpu": "1.125"}}}]}}
    deployment = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "forms"},
                  "spec": {"replicas": 0, "selector": {"matchLabels": {"a": "b"}}, "template": template}}
    pair.store(deployment)
    pair.settle(pair.path(deployment))
    respelled = {"spec": {"template": {"spec": {"containers": [{"name": "a", "resources": {"limits": {"cpu": "1125m"}}}]}}}}
    for name, part, patch in (("nothing", "", {}), ("a label", "", {"metadata": {"labels": {"a": "b"}}}),
                              ("an annotation", "", {"metadata": {"annotations": {"a": "b"}}}),
                              ("an annotation through status", "/status", {"metadata": {"annotations": {"a": "b"}}}),
                              ("a zero", "", {"spec": {"paused": False}}), ("the spelling of a quantity", "", respelled)):
        pair.case(f"generation after patching {name}", "PATCH", pair.path(deployment) + part + DRY, patch, "application/strategic-merge-patch+json",
                  view=lambda answer: answer.body["metadata"]["generation"])
