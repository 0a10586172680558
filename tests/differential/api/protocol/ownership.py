"""managedFields: how applies merge and prune, and field ownership after each kind of write."""
import json

from api.changes import seeds
from api.pair import MERGE
from api.protocol.objects import APPLY, CORE, DEPLOYMENT, DRY, MAPS, STRATEGIC, config_map, each, owners
from client import Answer


def _tracked(answer):
    """Returns the field owners, and the managers whose entries have a timestamp."""
    entries = answer.body["metadata"].get("managedFields", [])
    return {**owners(answer), "timed": sorted(entry["manager"] for entry in entries if "time" in entry and entry["manager"].startswith("apidiff"))}


def _applier(pair, base, view=_tracked):
    def apply(title, manager, fields, query="", subresource=""):
        thing = {**base, **fields, "metadata": {**base["metadata"], **fields.get("metadata", {})}}
        pair.case(f"apply {base['kind']}: {title}", "PATCH", f"{pair.path(base)}{subresource}?fieldManager=apidiff-{manager}{query}", thing, APPLY, view=view)
    return apply


def merges(pair):
    base = {"apiVersion": "v1", "kind": "PodTemplate", "metadata": {"name": "merged"}}
    apply = _applier(pair, base)
    dry = "&dryRun=All"

    def main(**fields):
        return {"template": {"spec": {"containers": [{"name": "a", **fields}]}}}

    def env(letters):
        return main(image="a", env=[{"name": letter} for letter in letters])

    def patch(title, content):
        pair.case(f"patch PodTemplate: {title}", "PATCH", pair.path(base), content, STRATEGIC, view=_tracked)

    apply("creates", "a", env("ABCD"))
    for letters in ("X", "XA", "AX", "DA", "CXB", "DXAY", "BYD"):
        apply(f"order {letters}", "b", env(letters), dry)
    apply("reorders its own", "a", env("DBXA"), dry)
    apply("without a change", "c", main(image="a"))
    for fields in ({"env": None}, {"env": []}, {"resources": None}, {"resources": {}}, {"image": None}, {"args": []}, {"stdin": False}, {"env": [None]},
                   {"env": ["a"]}, {"env": {}}, {"resources": []}, {"image": 1}, {"stdin": "a"}, {"ports": [{"name": "a"}]}, {"ports": [{"containerPort": 1.5}]},
                   {"resources": {"limits": {"cpu": "x"}}}, {"resources": {"limits": {"cpu": 1}}}, {"more": None}, {"one": 1, "two": 2}):
        apply(f"container with {fields}", "b", main(**fields), dry)
    for title, fields in (("null template", {"template": None}), ("null timestamp", {"template": {"metadata": {"creationTimestamp": None}}}),
                          ("unknown metadata", {"metadata": {"more": 1}}), ("null labels", {"metadata": {"labels": None}}),
                          ("null label", {"metadata": {"labels": {"a": None}}}), ("a finalizer twice", {"metadata": {"finalizers": ["a.b/c", "a.b/c"]}}),
                          ("another name", {"metadata": {"name": "other"}}), ("another namespace", {"metadata": {"namespace": "default"}}),
                          ("another version", {"apiVersion": "v2"}), ("another kind", {"kind": "Pod"}), ("empty managedFields", {"metadata": {"managedFields": []}}),
                          ("null managedFields", {"metadata": {"managedFields": None}}), ("an owner without UID", {"metadata": {"ownerReferences": [{"name": "a"}]}})):
        apply(title, "b", fields, dry)
    patch("changes an applied element", main(env=[{"name": "B", "value": "1"}]))
    apply("drops an element that an update has changed", "a", env("ACD"))
    apply("a zero value", "a", main(image="a", stdin=False))
    apply("the same zero value by another", "b", main(stdin=False), dry)
    pair.case("update with a key twice", "PUT", pair.path(base), {**base, **env("AAB")}, view=_tracked)
    apply("beside a key that is stored twice", "b", env("C"), dry)
    apply("over a key that is stored twice", "b", env("A"), dry)
    apply("over a key that is stored twice, by force", "b", env("A"), dry + "&force=true")
    pair.both("DELETE", pair.path(base))
    for title, metadata in (("a UID", {"uid": "other"}), ("a resourceVersion", {"resourceVersion": "5"}), ("no name", {"name": None})):
        apply(f"creates with {title}", "a", {**env(""), "metadata": metadata}, dry)
    for validation in ("Ignore", "Warn", "Strict"):
        pair.case(f"apply a field twice, {validation}", "PATCH", f"{MAPS}/m1{DRY}&fieldManager=apidiff-a&fieldValidation={validation}",
                  b"apiVersion: v1\nkind: ConfigMap\ndata: {b: x, b: z}", APPLY)
    for body in ("", "[]", "a: [", "null"):
        pair.case(f"apply the body {body!r}", "PATCH", f"{MAPS}/m1{DRY}&fieldManager=apidiff-a", body.encode(), APPLY)
    _client_side(pair)
    _updates(pair)


def _client_side(pair):
    annotation = "kubectl.kubernetes.io/last-applied-configuration"
    first = {**config_map("moved"), "data": {"a": "1", "b": "1"}}
    pair.store({**first, "metadata": {"name": "moved", "annotations": {annotation: json.dumps(first)}}})
    pair.both("PATCH", MAPS + "/moved", {"data": {"b": "2", "c": "2"}}, MERGE)
    for manager, data in (("kubectl", {"a": "<&>"}), ("kubectl", {"a": "3", "b": "3"}), ("kubectl", {"c": "3"}), ("other", {"a": "3"}), ("other", {"d": "3"})):
        pair.case(f"apply {data} by {manager} after client-side apply", "PATCH", f"{MAPS}/moved{DRY}&fieldManager={manager}", {**first, "data": data}, APPLY)


def _updates(pair):
    entry = {"manager": "apidiff-x", "operation": "Apply", "apiVersion": "v1", "fieldsType": "FieldsV1", "fieldsV1": {"f:data": {"f:a": {}, "f:z": {}}}}
    for entries in ([], [{}], [entry], [{**entry, "operation": "Other"}], [{**entry, "apiVersion": ""}], [{**entry, "fieldsType": "Other"}]):
        pair.case(f"create with managedFields {entries}", "POST", MAPS + DRY, config_map("new", managedFields=entries))
        pair.case(f"update with managedFields {entries}", "PUT", MAPS + "/m1" + DRY, {**config_map("m1", managedFields=entries), "data": {"a": "1", "b": "2"}})
    pair.case("clear managedFields", "PATCH", MAPS + "/m2", {"metadata": {"managedFields": [{}]}}, MERGE)
    pair.case("patch without managedFields", "PATCH", MAPS + "/m2", {"data": {"b": "2"}}, MERGE)
    for data in ({"a": "2"}, {"c": "2"}):
        pair.case(f"first apply {data}", "PATCH", MAPS + "/m2?fieldManager=apidiff-a", {**config_map("m2"), "data": data}, APPLY)
    for index in range(12):
        pair.both("PATCH", f"{MAPS}/m3?fieldManager=apidiff-{index:02}", {"data": {f"k{index}": "1"}}, MERGE)
    pair.case("more than ten updaters", "GET", MAPS + "/m3", view=lambda answer: sorted(entry["manager"] for entry in answer.body["metadata"]["managedFields"]))
    pair.case("scale by patch", "PATCH", DEPLOYMENT + "/scale?fieldManager=apidiff-s", {"spec": {"replicas": 1}}, MERGE, view=lambda answer: answer.body["spec"])
    pair.case("owners after scaling", "GET", DEPLOYMENT, view=owners)
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "same"}, "stringData": {"a": "1"}}
    pair.store(secret)

    def applied_twice(server):
        versions = [server.ask("PATCH", pair.path(secret) + "?fieldManager=apidiff-a", secret, APPLY).body["metadata"]["resourceVersion"] for _ in range(2)]
        return Answer(200, versions[0] == versions[1])
    each(pair, "an apply without effect writes nothing", applied_twice)


def custom_merges(pair):
    free = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    keyed = {"type": "object", "required": ["a"], "properties": {"a": {"type": "string"}, "b": {"type": "integer", "default": 1}, "c": {"type": "string"}}}
    fields = {"free": free, "whole": {**free, "x-kubernetes-map-type": "atomic"}, "bare": {"type": "object"}, "size": {"type": "integer"},
              "mixed": {**free, "properties": {"known": {"type": "string"}}}, "maybe": {"type": "string", "nullable": True},
              "map": {"type": "object", "additionalProperties": keyed}, "port": {"x-kubernetes-int-or-string": True},
              "list": {"type": "array", "items": keyed, "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["a", "b"]}}
    pair.define({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "merges.apidiff.example.com"}, "spec": {
        "group": "apidiff.example.com", "scope": "Namespaced", "names": {"plural": "merges", "kind": "Merge"},
        "versions": [{"name": "v1", "served": True, "storage": True,
                      "subresources": {"status": {}, "scale": {"specReplicasPath": ".spec.size", "statusReplicasPath": ".status.size"}},
                      "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": {"type": "object", "properties": fields}, "status": free}}}}]}})
    base = {"apiVersion": "apidiff.example.com/v1", "kind": "Merge", "metadata": {"name": "one"}}
    apply = _applier(pair, base, view=None)
    full = {"free": {"a": {"b": 1, "c": [1]}}, "whole": {"a": 1}, "mixed": {"known": "a", "other": {"a": 1}}, "map": {"k": {"a": "x"}}, "list": [{"a": "x"}],
            "size": 1, "maybe": "a"}
    pair.case("create a custom resource", "POST", pair.collection(base) + DRY, {**base, "spec": full})
    apply("creates", "a", {"spec": full})
    for spec in ({"free": {"a": {"d": 1}}}, {"free": {"a": {"c": [2]}}}, {"free": {"a": 1}}, {"free": {"z": None}}, {"free": 1}, {"whole": {"b": 1}}, {"bare": {"a": 1}},
                 {"mixed": {"other": {"b": 1}}}, {"maybe": None}, {"map": {"k": {"c": "y"}}}, {"list": [{"a": "x", "c": "y"}]}, {"list": [{"c": "y"}]},
                 {"list": [{"a": "x"}, {"a": "x", "b": 1}]}, {"size": "1"}, {"size": 1.5}, {"port": True}, {"more": 1}):
        apply(str(spec), "b", {"spec": spec}, "&dryRun=All")
    apply("drops fields", "a", {"spec": {"free": {"a": {"b": 1}}, "size": 1}})
    apply("status", "s", {"metadata": {"labels": {"a": "b"}}, "spec": {"size": 2}, "status": {"a": {"b": 1}}}, "", "/status")
    pair.case("patch the status", "PATCH", pair.path(base) + "/status", {"metadata": {"annotations": {"a": "b"}}, "status": {"a": {"b": 2}, "c": {}}}, MERGE)
    scale = {"apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": {"name": "one"}, "spec": {"replicas": 3}}
    pair.case("put the scale without a resourceVersion", "PUT", pair.path(base) + "/scale", scale)
    pair.case("strategic patch of the scale", "PATCH", pair.path(base) + "/scale" + DRY, {"spec": {"replicas": 4}}, STRATEGIC)
    pair.case("apply the scale", "PATCH", pair.path(base) + "/scale?fieldManager=apidiff-c&force=true&dryRun=All", {**scale, "spec": {"replicas": 5}}, APPLY)
    pair.case("owners after scaling", "GET", pair.path(base))


def status_metadata(pair):
    """Compares the metadata that a write to /status changes, for one object of each kind."""
    patch = {"metadata": {"labels": {"added": "a"}, "annotations": {"added": "a"}, "finalizers": ["example.com/added"], "generateName": "added",
                          "ownerReferences": [{"apiVersion": "v1", "kind": "Node", "name": "added", "uid": "1"}]}}
    seen = set()

    def added(answer):
        mine = [entry["fieldsV1"] for entry in answer.body["metadata"].get("managedFields", []) if entry["manager"] == "apidiff-status"]
        return [[field for field in patch["metadata"] if "added" in json.dumps(answer.body["metadata"].get(field))],
                [sorted(fields.get("f:metadata", {})) for fields in mine]]

    for _, thing, _, entry in seeds("seeds.yaml"):
        api_version, kind = thing["apiVersion"], thing["kind"]
        subresources = [resource["name"] for resource in pair.resources(api_version) if resource["kind"] == kind]
        if kind in seen or kind == "Namespace" or not entry.get("store", True) or not any(name.endswith("/status") for name in subresources):
            continue
        seen.add(kind)
        pair.store(thing)
        pair.case(f"metadata through the status of a {kind}", "PATCH", f"{pair.path(thing)}/status{DRY}&fieldManager=apidiff-status", patch, MERGE, view=added)
    pair.case("metadata through the status of a Namespace", "PATCH", f"{CORE}/status{DRY}&fieldManager=apidiff-status", patch, MERGE, view=added)
