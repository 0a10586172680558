"""CustomResourceDefinitions: lifecycle, defaults, versions, field validation and published schemas."""
import json

from workloads.cluster import APPLY, MERGE, at, condition
from workloads.extensions import CRD, OPEN, Webhooks, define, definition, dry_run, events, group_of, list_version, outcome, use_version, version
from workloads.runner import scenario

SIZED = """{type: object, description: A widget., properties: {spec: {type: object, description: The desired state., required: [size], properties: {
           size: {type: integer, description: The size.}, parts: {type: array, items: {type: object, properties: {name: {type: string, enum: [a, b]}}}}}}}}"""


def strings(**defaults):
    return {"type": "object", "properties": {name: {"type": "string", **({"default": value} if value else {})} for name, value in defaults.items()}}


def content(thing):
    return {name: value for name, value in thing.items() if name != "metadata"}


def widget(c, name="one", **fields):
    return {"apiVersion": group_of(c) + "/v1", "kind": "Widget", "metadata": {"name": name}, **fields}


@scenario
def definition_lifecycle(c):
    names = [define(c, kind) for kind in ("Widget", "Gadget", "Other")]
    c.create("{kind: Other, metadata: {name: one}}")
    c.patch(CRD, names[2], "metadata: {labels: {scenario: null}}")
    selector = f"scenario={c.namespace}"
    c.observe("listed", [each["metadata"]["name"] for each in c.list(CRD, selector)])
    c.update(CRD, names[2], lambda thing: thing["status"]["conditions"].append({"type": "Noted", "status": "True", "message": "updated"}), "status")
    c.observe("status updated", condition(c.get(CRD, names[2], "status"), "Noted")["message"])
    c.patch(CRD, names[2], "status: {storedVersions: [v1, v0]}", "status")
    c.observe("status patched", at(c.get(CRD, names[2]), "status.storedVersions"))
    c.observe("collection deleted", c.server.ask("DELETE", f"{c.path(CRD)}?labelSelector={selector}").code)
    c.until(lambda: not c.list(CRD, selector))
    c.observe("the other remains", bool(c.get(CRD, names[2])))
    c.observe("deleted", [c.delete(CRD, names[2]).code, c.gone(CRD, names[2])])
    c.observe("no longer served", c.until(lambda: c.server.get(c.path("Other")).code == 404))
    define(c, "Other")
    c.observe("objects after defining it again", c.list("Other"))


@scenario
def deletion_waits_for_finalizers(c):
    name = define(c, "Widget")
    c.create({"kind": "Widget", "metadata": {"name": "one", "finalizers": ["example.com/hold"]}})
    c.delete(CRD, name)
    c.wait_for("Widget", "one", lambda thing: at(thing, "metadata.deletionTimestamp"))
    c.observe("terminating", condition(c.get(CRD, name), "Terminating")["status"])
    c.until(lambda: not dry_run(c, widget(c, "two")).ok)
    c.observe("create", outcome(c.try_create(widget(c, "two")))[:2])
    c.patch("Widget", "one", "metadata: {finalizers: null}")
    c.observe("removed", c.gone(CRD, name))


@scenario
def conflicting_names(c):
    first = define(c, "Widget", names={"plural": "widgets", "kind": "Widget", "shortNames": ["shared"]})
    second = c.create(definition(c, "Gadget", names={"plural": "gadgets", "kind": "Gadget", "shortNames": ["shared"]}))["metadata"]["name"]
    waiting = c.wait_for(CRD, second, lambda thing: condition(thing, "NamesAccepted") and condition(thing, "Established"))
    c.observe("conditions", {each["type"]: [each["status"], each["reason"], each["message"]] for each in waiting["status"]["conditions"]})
    c.delete(CRD, first)
    c.observe("accepted afterwards", c.wait_for(CRD, second, lambda thing: condition(thing, "Established")["status"] == "True")["status"]["acceptedNames"])


@scenario(quick=True)
def defaults_in_requests_and_from_storage(c):
    name = define(c, "Widget", version(schema=strings(a="", b="", removed="")))
    c.create(widget(c, "old", removed="x"))
    c.patch(CRD, name, {"spec": {"versions": [version(schema=strings(a="A", b=""))]}})
    c.observe("read with a new default", content(c.wait_for("Widget", "old", lambda thing: "a" in thing)))
    c.observe("created with it", content(c.create(widget(c, "new"))))
    c.patch(CRD, name, {"spec": {"versions": [version(schema=strings(a="", b="B"))]}})
    c.wait_for("Widget", "new", lambda thing: "b" in thing)
    c.observe("listed after the default changed", [content(each) for each in c.list("Widget")])


@scenario
def default_status_and_name_rule(c):
    define(c, "Widget", version(schema="""{type: object, properties: {metadata: {type: object, properties: {name: {type: string, maxLength: 3}}},
        status: {type: object, default: {phase: Pending}, properties: {phase: {type: string}}}}}""", subresources={"status": {}}))
    c.observe("created", content(c.create(widget(c, status={"phase": "Ignored"}))))
    c.observe("long name", outcome(c.try_create(widget(c, "long")))[:2])


@scenario
def validation_ratcheting(c):
    def schema(**rules):
        item = {"type": "object", "required": ["k"], "properties": {"k": {"type": "string"}, "v": {"type": "integer", **rules}}}
        return {"type": "object", "properties": {"a": {"type": "integer", **rules}, "b": {"type": "integer"}, "plain": {"type": "array", "items": item}, "keyed": {
            "type": "array", "items": item, "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["k"]}}}
    name = define(c, "Widget", version(schema=schema()))
    items = [{"k": "x", "v": 9}]
    c.create(widget(c, a=9, plain=items, keyed=items))
    c.patch(CRD, name, {"spec": {"versions": [version(schema=schema(maximum=5))]}})
    c.until(lambda: not dry_run(c, widget(c, "two", a=9)).ok)
    for patch in ({"b": 1}, {"a": 8}, {"plain": [*items, {"k": "y"}]}, {"keyed": [{"k": "y"}, *items]}):
        c.observe(json.dumps(patch), outcome(c.server.ask("PATCH", c.path("Widget", "one") + "?dryRun=All", patch, MERGE)))


@scenario
def versions_prune_separately(c):
    define(c, "Widget", version("v1", strings(a="", both="")), version("v2", strings(b="", both=""), storage=False, deprecated=True))
    c.create(widget(c, a="1", both="1"))
    use_version(c, "Widget", "v2")
    c.observe("read as v2", content(c.get("Widget", "one")))
    c.observe("written as v2", content(c.create("{kind: Widget, metadata: {name: two}, b: x, both: x}")))
    c.observe("warning", c.server.get(c.path("Widget")).warnings)


@scenario
def watch(c):
    define(c, "Widget")
    start = list_version(c, "Widget")
    for name in ("other", "one"):
        c.create(widget(c, name, a=1))
    c.patch("Widget", "one", {"a": 2})
    c.delete("Widget", "one")
    c.observe("events", [[sort, content(thing)] for sort, thing in events(c, "Widget", start, 3, "fieldSelector=metadata.name=one")])


def _convert(request):
    """v1 has `address`; v2 has `host` and `port`."""
    converted = []
    for thing in request["objects"]:
        if "address" in thing:
            thing["host"], thing["port"] = thing.pop("address").split(":")
        else:
            thing["address"] = f"{thing.pop('host')}:{thing.pop('port')}"
        converted.append({**thing, "apiVersion": request["desiredAPIVersion"], "undeclared": "1"})
    return {"convertedObjects": converted, "result": {"status": "Success"}}


def _converted_versions(storage):
    return [version("v1", strings(address=""), storage == "v1", selectableFields=[{"jsonPath": ".address"}]),
            version("v2", strings(host="", port=""), storage == "v2", selectableFields=[{"jsonPath": ".host"}, {"jsonPath": ".port"}])]


def _define_converted(c):
    webhook = {"clientConfig": Webhooks(c).client(_convert), "conversionReviewVersions": ["v1"]}
    name = define(c, "Widget", *_converted_versions("v1"), conversion={"strategy": "Webhook", "webhook": webhook})
    c.afterwards(lambda: c.delete(CRD, name) and c.gone(CRD, name))  # while the webhook still runs
    return name


@scenario
def conversion_webhook(c):
    name = _define_converted(c)
    c.create(widget(c, address="a:1"))
    use_version(c, "Widget", "v2")
    c.observe("read as v2", content(c.get("Widget", "one")))
    c.observe("stored versions", c.patch(CRD, name, {"spec": {"versions": _converted_versions("v2")}})["status"]["storedVersions"])
    c.create("{kind: Widget, metadata: {name: two}, host: b, port: '2'}")
    for served in ("v2", "v1"):
        use_version(c, "Widget", served)
        c.observe(f"listed as {served}", [content(each) for each in c.list("Widget")])


@scenario
def selectable_fields(c):
    _define_converted(c)
    start = list_version(c, "Widget")
    for name, address in {"one": "a:1", "two": "a:2", "three": "b:1"}.items():
        c.create(widget(c, name, address=address))

    def selected(selector):
        return [each["metadata"]["name"] for each in c.list("Widget", fields=selector)]
    c.observe("v1", selected("address=a:1"))
    use_version(c, "Widget", "v2")
    c.observe("v2", [selected(selector) for selector in ("host=a", "host=a,port=1", "port!=1")])
    c.patch("Widget", "two", {"host": "c"})
    c.server.ask("DELETE", c.path("Widget") + "?fieldSelector=host=a")
    c.observe("remaining", selected(""))
    c.observe("events", [[sort, thing["metadata"]["name"]] for sort, thing in events(c, "Widget", start, 4, "fieldSelector=host=a")])


@scenario
def field_validation(c):
    embedded = {**OPEN, "x-kubernetes-embedded-resource": True}
    for kind, schema in {"Widget": SIZED, "Open": OPEN, "Holder": {"type": "object", "properties": {"inner": embedded}}}.items():
        define(c, kind, version(schema=schema))
    cases = {"valid": ("Widget", "", "spec: {size: 1}"), "unknown": ("Widget", "", "spec: {size: 1, more: 1}"), "preserved": ("Open", "", "spec: {more: 1}"),
             "duplicate": ("Open", "", "spec:\n  a: 1\n  a: 2"), "metadata": ("Holder", ", more: 1", ""),
             "embedded metadata": ("Holder", "", "inner: {apiVersion: v1, kind: A, metadata: {more: 1}}")}
    for title, (kind, metadata, rest) in cases.items():
        body = f"apiVersion: {group_of(c)}/v1\nkind: {kind}\nmetadata: {{name: one{metadata}}}\n{rest}\n".encode()
        query = "?dryRun=All&fieldValidation=Strict&fieldManager=scenario"
        created = c.server.ask("POST", c.path(kind) + query, body, "application/yaml")
        c.observe(title, {"create": created.code, "apply is accepted": c.server.ask("PATCH", c.path(kind, "one") + query, body, APPLY).ok})


def _published(c, prefix=""):
    """Returns the custom schemas of a group in the OpenAPI v2 document, by version and kind."""
    start = f"com.example.{prefix}{c.namespace}."
    return {name.removeprefix(start): schema for name, schema in c.server.get("/openapi/v2").body["definitions"].items()
            if name.startswith(start) and not name.endswith("List")}


def _until_published(c, names, prefix=""):
    found = c.until(lambda: sorted(schemas := _published(c, prefix)) == names and schemas) or {}
    return {name: [at(schema, "properties.spec"), schema.get("x-kubernetes-group-version-kind")] for name, schema in found.items()}


@scenario
def published_schemas(c):
    name = define(c, "Widget", version("v1", SIZED), version("v2", SIZED, storage=False))
    define(c, "Gadget", version("v1", SIZED))
    define(c, "Foreign", version("v3", SIZED), prefix="other-")
    c.observe("kinds and versions", _until_published(c, ["v1.Gadget", "v1.Widget", "v2.Widget"]))
    c.observe("another group", _until_published(c, ["v3.Foreign"], "other-"))
    c.patch(CRD, name, {"spec": {"versions": [version("v1", SIZED), version("v4", SIZED, storage=False)]}})
    c.observe("renamed", sorted(_until_published(c, ["v1.Gadget", "v1.Widget", "v4.Widget"])))
    c.patch(CRD, name, {"spec": {"versions": [version("v1", SIZED), version("v4", SIZED, storage=False, served=False)]}})
    c.observe("not served", sorted(_until_published(c, ["v1.Gadget", "v1.Widget"])))


def _with_kubectl(c, schema, objects, paths):
    define(c, "Widget", version(schema=schema))
    c.until(lambda: c.kubectl("explain", "widgets", f"--api-version={group_of(c)}/v1").returncode == 0)
    for title, fields in objects.items():
        results = [c.kubectl(verb, "-f", "-", stdin=json.dumps(widget(c, title + verb, **fields))) for verb in ("create", "apply")]
        c.observe(title, [result.returncode for result in results])
    for path in paths:
        lines = c.kubectl("explain", "widgets" + path, f"--api-version={group_of(c)}/v1").stdout.splitlines()
        c.observe("explain " + path, [line for line in lines if path or not line.startswith("    ") or "widget" in line or "<empty>" in line])


@scenario
def kubectl_with_a_schema(c):
    objects = {"valid": {"spec": {"size": 1, "parts": [{"name": "a"}]}}, "unknown": {"spec": {"size": 1, "more": 1}}, "incomplete": {"spec": {}}}
    _with_kubectl(c, SIZED, objects, ["", ".spec", ".spec.parts"])


@scenario
def kubectl_with_unknown_fields_at_the_root(c):
    _with_kubectl(c, OPEN, {"unknown": {"more": {"a": 1}}}, [""])


@scenario
def kubectl_with_unknown_fields_in_an_object(c):
    _with_kubectl(c, {"type": "object", "properties": {"spec": {**OPEN, "description": "Any fields."}}}, {"unknown": {"spec": {"more": 1}}}, [".spec"])


@scenario
def published_keywords(c):
    fields = """{bounded: {type: integer, minimum: 1, maximum: 9, default: 2, format: int32}, text: {type: string, pattern: ^a, maxLength: 5, format: date},
        nothing: {type: object, nullable: true, properties: {a: {type: string}}}, nothings: {type: array, nullable: true, items: {type: string}},
        port: {x-kubernetes-int-or-string: true}, either: {type: string, oneOf: [{enum: [a]}, {enum: [b]}]},
        open: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {a: {type: string}}},
        opens: {type: array, x-kubernetes-preserve-unknown-fields: true, items: {type: string}},
        map: {type: object, additionalProperties: {type: number, nullable: true}}, set: {type: array, items: {type: string}, x-kubernetes-list-type: set},
        rule: {type: string, x-kubernetes-validations: [{rule: "self != ''"}]}}"""
    define(c, "Widget", version("v1", "{type: object, properties: {spec: {type: object, required: [bounded, nothing], properties: FIELDS}}}".replace("FIELDS", fields)))
    documents = {"v2": _until_published(c, ["v1.Widget"])["v1.Widget"][0]}
    path = f"/openapi/v3/apis/{group_of(c)}/v1"
    c.until(lambda: c.server.get(path).ok)
    documents["v3"] = c.server.get(path).body["components"]["schemas"][f"com.example.{c.namespace}.v1.Widget"]["properties"]["spec"]
    for dialect, spec in documents.items():
        c.observe(dialect + " required", spec["required"])
        for name, schema in spec["properties"].items():
            c.observe(f"{dialect} {name}", schema)
