"""Custom resources as operators use them: generations, scale, versions, transition rules, tables and watches."""
from workloads.callers import attempt, brief, send
from workloads.cluster import JSON_PATCH, MERGE, at, condition
from workloads.commands import outcome, run
from workloads.extensions import CRD, define, group_of, list_version, use_version, version
from workloads.machinery import Watch
from workloads.runner import scenario

TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io"
METADATA = "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io"


def widget(name="one", metadata=None, **fields):
    return {"kind": "Widget", "metadata": {"name": name, **(metadata or {})}, **fields}


def spec_schema(text):
    return "{type: object, properties: {spec: " + text + "}}"


def change(c, patch, subresource="", form=MERGE):
    return send(c, "PATCH", "Widget", "one", patch, subresource=subresource, form=form)


@scenario
def generation_and_status(c):
    define(c, "Widget", version(subresources={"status": {}}))
    previous = c.create(widget(metadata={"finalizers": ["example.com/a"]}, spec={"a": 1}, status={"a": 1}))
    for patch, part in (("status: {a: 2}", ""), ("{spec: {a: 2}, status: {a: 2}}", "status"), ("metadata: {labels: {a: b}}", ""), ("other: 1", ""),
                        ("spec: {a: 1.0}", ""), ("spec: {a: 3}", ""), ("status: null", "status"), ("metadata: {generation: 9}", "")):
        now = change(c, patch, part).body
        c.observe(f"{patch} /{part}", [at(now, "metadata.generation"), now.get("spec"), now.get("status"), now["metadata"] != previous["metadata"]])
        previous = now
    c.observe("deleted", at(c.delete("Widget", "one").body, "metadata.generation"))
    change(c, "metadata: {finalizers: null}")


@scenario
def scale_with_a_selector(c):
    scale = {"specReplicasPath": ".spec.size", "statusReplicasPath": ".status.size", "labelSelectorPath": ".status.selector"}
    define(c, "Widget", version(subresources={"status": {}, "scale": scale}))
    c.create(widget(spec={}))
    c.observe("without replicas", brief(send(c, "GET", "Widget", "one", subresource="scale")))
    c.observe("set", brief(change(c, "spec: {replicas: 2}", "scale")))
    change(c, "status: {size: 1, selector: app=a}", "status")
    c.observe("scale", {name: value for name, value in c.get("Widget", "one", "scale").items() if name != "metadata"})
    c.observe("to zero", [change(c, "spec: {replicas: 0}", "scale").body["spec"], c.get("Widget", "one")["spec"]])
    c.observe("negative", brief(change(c, "spec: {size: -1}")))
    c.observe("selector of another type", brief(change(c, "status: {selector: {a: b}}", "status")))


@scenario
def storage_version_migration(c):
    name = define(c, "Widget", version("v1"), version("v2", storage=False))
    c.create(widget())
    c.patch(CRD, name, {"spec": {"versions": [version("v1", storage=False), version("v2")]}})
    c.observe("stored versions", at(c.get(CRD, name), "status.storedVersions"))
    c.observe("removed too early", brief(send(c, "PATCH", CRD, name, {"spec": {"versions": [version("v2")]}}, form=MERGE)))
    before = at(c.get("Widget", "one"), "metadata.resourceVersion")
    c.observe("an empty patch rewrites it", c.until(lambda: at(change(c, {}).body, "metadata.resourceVersion") != before, 15))
    c.patch(CRD, name, "status: {storedVersions: [v2]}", "status")
    c.observe("removed", brief(send(c, "PATCH", CRD, name, {"spec": {"versions": [version("v2")]}}, form=MERGE)))
    use_version(c, "Widget", "v2")
    c.observe("read", [c.get("Widget", "one")["apiVersion"], at(c.get("Widget", "one"), "metadata.generation")])


@scenario
def deprecated_and_unserved_versions(c):
    define(c, "Widget", version("v1"), version("v1beta1", storage=False, deprecated=True), version("v2alpha1", storage=False, deprecated=True),
           version("v1alpha1", storage=False, deprecated=True, deprecationWarning="use v1"), version("v3", storage=False, served=False))
    for name in ("v1beta1", "v2alpha1", "v1alpha1", "v3"):
        use_version(c, "Widget", name)
        answer = send(c, "GET", "Widget")
        c.observe(name, [answer.code, answer.warnings])
    c.observe("discovery", [each["version"] for each in c.until(lambda: at(c.server.get("/apis/" + group_of(c)).body, "versions"))])


@scenario
def transition_rules(c):
    define(c, "Widget", version(schema=spec_schema("""{type: object, properties: {
        id: {type: string, x-kubernetes-validations: [{rule: self == oldSelf, message: is immutable, reason: FieldValueForbidden}]},
        size: {type: integer, x-kubernetes-validations: [{rule: 'self >= oldSelf.orValue(5)', optionalOldSelf: true}]},
        ports: {type: array, maxItems: 9, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], items: {type: object, required: [name],
          properties: {name: {type: string, maxLength: 9}, port: {type: integer}},
          x-kubernetes-validations: [{rule: self.port == oldSelf.port, fieldPath: .port, messageExpression: "self.name + ' changed'"}]}}}}""")))
    c.observe("create", brief(attempt(c, widget(spec={"size": 4}))))
    c.create(widget(spec={"id": "a", "size": 6, "ports": [{"name": "a", "port": 1}, {"name": "b", "port": 2}]}))
    for patch in ("id: b", "size: 5", "ports: [{name: b, port: 3}, {name: a, port: 1}]", "id: null"):
        c.observe(patch, brief(change(c, "spec: {" + patch + "}")))


@scenario
def printer_columns(c):
    columns = [{"name": name, "type": kind, "jsonPath": path} for name, kind, path in (
        ("Ready", "string", '.status.conditions[?(@.type=="Ready")].status'), ("Size", "integer", ".spec.size"), ("Ratio", "number", ".spec.ratio"),
        ("List", "string", ".spec.list"), ("Each", "string", ".spec.list[*]"), ("Map", "string", ".spec.map"), ("Mistyped", "boolean", ".spec.size"),
        ("Label", "string", r".metadata.labels.a\.b/c"), ("Last", "string", ".status.conditions[-1:].type"), ("Date", "date", ".spec.list[0]"),
        ("Text", "string", ".spec.ratio"), ("Whole", "integer", ".spec.ratio"), ("Other", "string", ".status.conditions[?(@.type!='Ready')].type"))]
    define(c, "Widget", version(additionalPrinterColumns=columns))
    c.create(widget(metadata={"labels": {"a.b/c": "d"}}, spec={"size": 3, "ratio": 1.5, "list": ["a", "b"], "map": {"k": 1}},
                    status={"conditions": [{"type": "Ready", "status": "True"}, {"type": "Z"}]}))
    c.create(widget("empty"))
    table = c.server.get(c.path("Widget"), accept=TABLE).body
    c.observe("cells", [row["cells"] for row in table["rows"]])
    c.observe("columns", table["columnDefinitions"][1:3])


@scenario
def short_names_and_categories(c):
    names = {"plural": "widgets", "kind": "Widget", "shortNames": [c.namespace], "categories": [c.namespace + "all"]}
    define(c, "Widget", names=names)
    c.create(widget())
    c.until(lambda: c.kubectl("get", c.namespace).returncode == 0)
    c.observe("short name", run(c, "get", c.namespace, "-o", "name"))
    c.observe("category", run(c, "get", c.namespace + "all", "-o", "name"))
    c.observe("missing", outcome(c, "get", c.namespace, "none"))


@scenario
def embedded_resources(c):
    define(c, "Widget", version(schema=spec_schema("{type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}")))
    for spec in ({"a": 1}, {"apiVersion": "a/b/c", "kind": "A b"}, {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a/b"}}):
        answer = attempt(c, widget(spec=spec))
        c.observe(str(spec), [answer.code, sorted(at(answer.body, "details.causes", []), key=str)])
    kept = attempt(c, widget(spec={"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a", "unknown": 1, "labels": {}}, "x": None}))
    c.observe("pruned", [kept.body["spec"], kept.warnings])


@scenario
def optimistic_locking(c):
    define(c, "Widget")
    created = c.create(widget(spec={"a": 1}))
    change(c, "spec: {a: 2}")
    c.observe("no resourceVersion", brief(send(c, "PUT", "Widget", "one", {**created, "metadata": {"name": "one"}})))
    c.observe("stale update", brief(send(c, "PUT", "Widget", "one", created)))
    c.observe("stale patch", brief(change(c, {"metadata": {"resourceVersion": created["metadata"]["resourceVersion"]}})))
    c.observe("failed test", brief(change(c, "[{op: test, path: /spec/a, value: 1}]", form=JSON_PATCH)))
    c.observe("test for absence", brief(change(c, "[{op: test, path: /metadata/finalizers, value: null}]", form=JSON_PATCH)))
    c.observe("no status subresource", brief(change(c, "status: {a: 1}", "status")))
    c.delete("Widget", "one")
    c.observe("update after deletion", brief(send(c, "PUT", "Widget", "one", created)))
    c.create(widget())
    c.observe("deletion of the earlier object", brief(c.delete("Widget", "one", preconditions={"uid": created["metadata"]["uid"]})))


@scenario
def watch_of_a_deleted_definition(c):
    name = define(c, "Widget")
    c.create(widget())
    watch = Watch(c, "Widget", "resourceVersion=" + list_version(c, "Widget"))
    c.delete(CRD, name)
    c.observe("events", [event["type"] for event in watch.take(1)])
    c.gone(CRD, name)
    define(c, "Widget")
    c.observe("defined again", c.list("Widget"))


@scenario
def terminating_definition(c):
    name = define(c, "Widget")
    c.create(widget(metadata={"finalizers": ["example.com/a"]}))
    c.delete(CRD, name)
    c.wait_for("Widget", "one", lambda thing: at(thing, "metadata.deletionTimestamp"))
    c.observe("condition", condition(c.get(CRD, name), "Terminating")["status"])
    c.until(lambda: not attempt(c, widget("two")).ok)
    c.observe("create", brief(attempt(c, widget("two"))))
    c.observe("release", brief(change(c, "metadata: {finalizers: null}")))


@scenario
def metadata_only_client(c):
    define(c, "Widget")
    c.create(widget(spec={"a": 1}))
    patched = c.server.ask("PATCH", c.path("Widget", "one"), {"metadata": {"labels": {"a": "b"}}}, MERGE, METADATA).body
    c.observe("patch", [sorted(patched), patched["kind"], patched["apiVersion"], patched["metadata"]["labels"]])
    listed = c.server.get(c.path("Widget"), accept=METADATA.replace("Metadata", "MetadataList")).body
    c.observe("list", [listed["kind"], [[item["kind"], sorted(item)] for item in listed["items"]]])
    c.observe("list as one object", c.server.get(c.path("Widget"), accept=METADATA).code)
    c.observe("delete", c.server.ask("DELETE", c.path("Widget", "one"), accept=METADATA).body)
