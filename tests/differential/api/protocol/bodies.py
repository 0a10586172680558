"""Request bodies: encodings, field validation and zero values."""
from api.pair import MERGE, NAMESPACE
from api.protocol.objects import APPS, CORE, DEPLOYMENT, DRY, MAPS, PROTOBUF, config_map, deployment, each, intent
from client import JSON


def bodies(pair):
    head = '{"metadata":{"name":"new"},'
    for validation in ("", "Ignore", "Strict", "Other"):
        for body in (head + '"more":1}', head + '"data":{"a":"1","a":"2"}}', head + '"Data":{"a":"1"}}'):
            pair.case(f"fieldValidation={validation} {body}", "POST", f"{MAPS}{DRY}&fieldValidation={validation}", body.encode())
        pair.case(f"fieldValidation={validation} YAML twice", "POST", f"{MAPS}{DRY}&fieldValidation={validation}",
                  b"metadata: {name: new}\ndata: {a: x, a: z}", "application/yaml")
        pair.case(f"fieldValidation={validation} patch", "PATCH", f"{MAPS}/m1{DRY}&fieldValidation={validation}", {"more": 1}, MERGE)
    for body in ("", "{", "[]", "null", "{}", head + '"data":{}} x', head + '"kind":"Secret"}', head + '"apiVersion":"v2"}', head + '"data":{"a":"\\ud800"}}',
                 head + '"data":{"a":"\\u0000"}}', head + '"data":{"a":null}}', '{"metadata":{"name":"m1"}}', '{"metadata":{"generateName":"g-"}}',
                 '{"metadata":{"name":"new","namespace":"default"}}'):
        pair.case(f"create {body}", "POST", MAPS + DRY, body.encode())
    pair.case("create with a resourceVersion", "POST", MAPS, config_map("new", resourceVersion="5"))
    for text in ("data: {a: yes}", "data: {a: 1}", "data: {1: a}", "data: {on: a}", "immutable: yes", "immutable: Off", "data: {a: 2020-01-01}", "data: {a: ~}",
                 "data: {a: &x b, c: *x}", "data: {<<: {a: b}}", "data: {a: b}\n---\nother: 1", "data: {a: 1:30}", "data: {a: !!binary YQ==}", "data:\n\ta: b"):
        pair.case(f"YAML {text!r}", "POST", MAPS + DRY, ("metadata: {name: new}\n" + text).encode(), "application/yaml")
    for number in ("0644", "0o644", "0x1F", "1_0", "1.0", "1e2", "+5"):
        pair.case(f"YAML number {number}", "POST", "/apis/scheduling.k8s.io/v1/priorityclasses" + DRY, f"metadata: {{name: new}}\nvalue: {number}".encode(), "application/yaml")
    for number in ("1.0", "1e2", "1.5", "01"):
        pair.case(f"JSON number {number}", "POST", "/apis/scheduling.k8s.io/v1/priorityclasses" + DRY, f'{head}"value":{number}}}'.encode())
    for quantity in (0.5, 2, "1000m", "0.1", "1.5Gi", "1024Mi", "1e3", "1E3", "1000", "1000000", "0.0001", "1n", "+1", ".5", "5.", " 1", "1 Gi", "1gi", "1K", "100Ei", "0Gi", "0.1Ki"):
        pair.case(f"quantity {quantity!r}", "POST", CORE + "/resourcequotas" + DRY, {"metadata": {"name": "new"}, "spec": {"hard": {"memory": quantity}}})
    for content_type in ("text/plain", "", JSON + "; charset=utf-8", "application/x-www-form-urlencoded", "application/cbor", PROTOBUF, MERGE):
        pair.case(f"create Content-Type: {content_type}", "POST", MAPS + DRY, config_map("new"), content_type)
    for query in ("dryRun=true", "dryRun=All&dryRun=All", "dryRun=All&fieldManager=" + "x" * 129, "dryRun=All&fieldManager=%01"):
        pair.case(f"create ?{query[:40]}", "POST", f"{MAPS}?{query}", config_map("new"))
    for size in (1_048_576, 1_048_577, 3_200_000):
        pair.case(f"create with {size} bytes", "POST", MAPS + DRY, {**config_map("new"), "data": {"a": "x" * size}}, view=lambda answer: None)
    pair.case("create with large annotations", "POST", MAPS + DRY, config_map("new", annotations={"a": "x" * 262_144}))
    pair.case("create in no namespace", "POST", "/api/v1/namespaces/none/configmaps" + DRY, config_map("new"))
    for title, name, thing in (("absent", "none", config_map("none")), ("other name", "m1", config_map("m2")), ("no name", "m1", config_map("")),
                               ("stale", "m1", config_map("m1", resourceVersion="1")), ("other uid", "m1", config_map("m1", uid="other")),
                               ("unconditional", "m1", config_map("m1")), ("clearing owners", "m1", config_map("m1", managedFields=[{}]))):
        pair.case(f"update {title}", "PUT", f"{MAPS}/{name}{DRY}", thing)
    for path in (MAPS + "/m1", DEPLOYMENT):
        each(pair, f"protobuf there and back {path}", lambda server: server.ask(
            "PUT", path + DRY, server.get(path, accept=PROTOBUF).body.encode("latin-1"), PROTOBUF), intent)
    pair.case("marks of parents in managedFields", "POST", APPS + "/deployments" + DRY, deployment("new"),
              view=lambda answer: answer.body["metadata"]["managedFields"][0]["fieldsV1"])
    for title, headers in (("a user", {"Impersonate-User": "nobody"}), ("a group alone", {"Impersonate-Group": "one"}),
                           ("an account", {"Impersonate-User": f"system:serviceaccount:{NAMESPACE}:default"})):
        pair.case(f"list as {title}", "GET", MAPS, headers=headers)
        pair.case(f"who is {title}", "POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {}, headers=headers, view=lambda answer: answer.body["status"])
        pair.case(f"rules of {title}", "POST", "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews", {"spec": {"namespace": NAMESPACE}}, headers=headers,
                  view=lambda answer: sorted({name for rule in answer.body["status"]["resourceRules"] for name in rule["resources"]}))


def zeros(pair):
    """Sends a manifest with explicit zero values, then writes the object back like a typed Go client, which omits them."""
    def without_zeros(value):
        if isinstance(value, dict):
            return {name: without_zeros(inner) for name, inner in value.items() if name not in zeros}
        return [without_zeros(inner) for inner in value] if isinstance(value, list) else value

    zeros = ("hostNetwork", "stdin", "value", "volumeName")
    spec = {"schedulerName": "nobody", "hostNetwork": False, "containers": [{"name": "a", "image": "a:1", "stdin": False, "env": [{"name": "A", "value": ""}]}]}
    claim = {"accessModes": ["ReadWriteOnce"], "storageClassName": "nobody", "volumeName": "", "resources": {"requests": {"storage": "1"}}}
    workload = deployment("zeros")["spec"]
    workload["template"]["spec"] = spec
    for api_version, kind, content in (
            ("v1", "Pod", spec), ("v1", "PersistentVolumeClaim", claim), ("apps/v1", "Deployment", workload),
            ("apps/v1", "StatefulSet", {**workload, "template": deployment("zeros")["spec"]["template"], "volumeClaimTemplates": [{"metadata": {"name": "a"}, "spec": claim}]}),
            ("batch/v1", "Job", {"managedBy": "example.com/nobody", "template": {"spec": {**spec, "restartPolicy": "Never"}}})):
        thing = {"apiVersion": api_version, "kind": kind, "metadata": {"name": "zeros"}, "spec": content}
        pair.store(thing)
        path = pair.path(thing)
        pair.settle(path)
        each(pair, f"{kind} written back without its zero values", lambda server: server.ask("PUT", path + DRY, without_zeros(server.get(path).body)),
             lambda answer: answer.body["metadata"].get("generation"))
        each(pair, f"{kind} with zero values written back as protobuf", lambda server: server.ask(
            "PUT", path + DRY, server.get(path, accept=PROTOBUF).body.encode("latin-1"), PROTOBUF), lambda answer: answer.body["metadata"].get("generation"))
