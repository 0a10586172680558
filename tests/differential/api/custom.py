"""Custom resources: CRD schemas, values validated against them, and CEL rules. The cases are in custom.yaml."""
import json
import pathlib

import yaml

from api.pair import MERGE
from api.protocol import APPLY, DRY, PROTOBUF, STRATEGIC, names, owners
from api.served import TABLE

GROUP = "apidiff.example.com"


def definition(kind, fields, **version):
    plural = kind.lower() + "s"
    schema = {"type": "object", "properties": {"spec": {"type": "object", "properties": fields},
                                               "status": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}
    return {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": f"{plural}.{GROUP}"}, "spec": {
        "group": GROUP, "scope": "Namespaced", "names": {"plural": plural, "kind": kind},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}, **version}]}}


def resource(kind, name="one", **spec):
    return {"apiVersion": GROUP + "/v1", "kind": kind, "metadata": {"name": name}, "spec": spec}


def spec_of(answer):
    return answer.body.get("spec")


def sections():
    cases = yaml.safe_load((pathlib.Path(__file__).parent / "custom.yaml").read_text())
    return [("custom schemas", lambda pair: _schemas(pair, cases["schemas"])), ("custom values", lambda pair: _values(pair, cases["values"])),
            ("custom behaviour", _behaviour), ("custom CEL", lambda pair: _rules(pair, cases)),
            ("custom roots", lambda pair: _roots(pair, cases["roots"])), ("custom policies", lambda pair: _policies(pair, cases["policies"]))]


def _schemas(pair, schemas):
    for schema in schemas:
        _try(pair, f"schema {json.dumps(schema)}", schema)


def _roots(pair, roots):
    for root in roots:
        for version in ({}, {"subresources": {"status": {}}}):
            thing = definition("Trial", {}, **version)
            thing["spec"]["versions"][0]["schema"]["openAPIV3Schema"].update(root)
            pair.case(f"root {json.dumps(root)} with {version}", "POST", pair.collection(thing) + DRY, thing, view=spec_of)


def _policies(pair, specs):
    rule = {"operations": ["CREATE"], "apiGroups": ["nothing.example.com"], "apiVersions": ["v1"], "resources": ["things"]}
    for spec in specs:
        thing = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy", "metadata": {"name": "apidiff"},
                 "spec": {"matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": "true"}], **spec}}
        pair.case(f"policy {json.dumps(spec)}", "POST", pair.collection(thing) + DRY, thing, view=spec_of)


def _rules(pair, cases):
    subject = cases["subject"]
    rules = {f"r{index}": {**subject["schema"], "x-kubernetes-validations": [{"rule": rule}]} for index, rule in enumerate(cases["rules"])}
    good = {name: schema for name, schema in rules.items() if _try(pair, f"compile {schema['x-kubernetes-validations'][0]['rule']}", schema)}
    pair.define(definition("Rule", good))
    for name, schema in good.items():
        thing = resource("Rule", **{name: subject["value"]})
        pair.case(f"evaluate {schema['x-kubernetes-validations'][0]['rule']}", "POST", pair.collection(thing) + DRY, thing, view=spec_of)
    pair.clear()


def _try(pair, title, schema):
    thing = definition("Trial", {"x": schema})
    return all(answer.ok for answer in pair.case(title, "POST", pair.collection(thing) + DRY, thing, view=spec_of))


def _values(pair, entries):
    pair.define(definition("Value", {f"v{index}": entry["schema"] for index, entry in enumerate(entries)}))
    for index, entry in enumerate(entries):
        for value in entry["try"]:
            thing = resource("Value", **{f"v{index}": value})
            pair.case(f"value {json.dumps(value)} under {json.dumps(entry['schema'])}", "POST", pair.collection(thing) + DRY, thing, view=spec_of)


def _behaviour(pair):
    fields = {"size": {"type": "integer"}, "colour": {"type": "string"}, "tags": {"type": "array", "items": {"type": "string"}, "x-kubernetes-list-type": "set"},
              "fixed": {"type": "string", "x-kubernetes-validations": [{"rule": "self == oldSelf"}]}}
    extras = {"subresources": {"status": {}, "scale": {"specReplicasPath": ".spec.size", "statusReplicasPath": ".status.size"}}, "deprecated": True,
              "selectableFields": [{"jsonPath": ".spec.colour"}], "additionalPrinterColumns": [
                  {"name": str(index), "type": sort, "jsonPath": path} for index, (sort, path) in enumerate([
                      ("integer", ".spec.size"), ("string", ".spec.size"), ("string", ".spec.tags"), ("string", ".spec.tags[*]"), ("string", ".spec.none"),
                      ("boolean", ".spec.colour"), ("string", '.status.conditions[?(@.type=="Ready")].status'), ("string", ".spec.tags[-1:]")])]}
    first, thing = definition("Widget", fields, **extras), resource("Widget", size=5, colour="red", tags=["a", "b"], fixed="a")
    pair.define(first)
    pair.store(thing)
    path = pair.path(thing)
    pair.case("definition's status", "GET", pair.path(first), view=lambda answer: {**answer.body["status"], "conditions": {
        entry["type"]: [entry["status"], entry["reason"]] for entry in answer.body["status"]["conditions"]}})
    pair.case("custom status", "PATCH", path + "/status", {"spec": {"size": 1}, "status": {"size": 2, "conditions": [{"type": "Ready", "status": "True"}]}}, MERGE)
    pair.case("custom table", "GET", path, accept=TABLE, view=lambda answer: answer.body["rows"][0]["cells"])
    pair.case("custom scale", "GET", path + "/scale")
    pair.case("custom scale patch", "PATCH", path + "/scale" + DRY, {"spec": {"replicas": 3}}, MERGE)
    pair.case("custom as protobuf", "GET", path, accept=PROTOBUF)
    pair.case("custom strategic patch", "PATCH", path + DRY, {}, STRATEGIC)
    pair.case("custom update without resourceVersion", "PUT", path + DRY, thing)
    pair.case("custom create without kind", "POST", pair.collection(thing) + DRY, {"metadata": {"name": "two"}})
    pair.case("custom apply to a set", "PATCH", path + DRY + "&fieldManager=apidiff-a", resource("Widget", tags=["c"]), APPLY, view=owners)
    for selector in ("spec.colour=red", "spec.colour!=red", "spec.size=5"):
        pair.case(f"custom select {selector}", "GET", f"{pair.collection(thing)}?fieldSelector={selector}", view=names)
    for patch in ({"spec": {"fixed": "b"}}, {"spec": {"fixed": None}}, {"status": {"size": 9}}, {"more": 1}, {"metadata": {"more": 1}}, {"metadata": {"labels": {"a": "b"}}},
                  {"spec": {"size": -1}}, {"metadata": {"finalizers": ["plain"]}}):
        pair.case(f"custom patch {patch}", "PATCH", path + DRY, patch, MERGE,
                  view=lambda answer: {**answer.body, "metadata": {**answer.body["metadata"], "managedFields": None}})
    stricter = definition("Widget", {**fields, "size": {"type": "integer", "maximum": 3}, "shape": {"type": "string", "default": "round"}, "tags": {"type": "string"}}, **extras)
    del stricter["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]["properties"]["fixed"]
    pair.both("PATCH", pair.path(first), {"spec": stricter["spec"]}, MERGE)
    pair.define(definition("Later", {}))  # ensures that both servers have processed the patch
    pair.case("custom read after its definition gained a default and lost a field", "GET", path, view=spec_of)
    for patch in ({"colour": "blue"}, {"size": 4}):
        pair.case(f"custom patch {patch} under a stricter schema", "PATCH", path + DRY, {"spec": patch}, MERGE, view=spec_of)
    pair.case("custom delete", "DELETE", path)
