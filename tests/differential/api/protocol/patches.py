"""JSON patches, merge patches and strategic merge patches."""
import json

from api.pair import MERGE
from api.protocol.objects import DEPLOYMENT, DRY, JSON_PATCH, MAPS, STRATEGIC, config_map, intent


def patches(pair):
    at = "/spec/template/spec/containers"
    for operations in ([], {}, [{"op": "add", "path": at + "/-", "value": {"name": "c", "image": "c"}}], [{"op": "add", "path": at + "/9", "value": {}}],
                       [{"op": "remove", "path": at + "/-1"}], [{"op": "remove", "path": at + "/01"}], [{"op": "remove", "path": "/spec/none"}],
                       [{"op": "replace", "path": "/spec/paused", "value": True}], [{"op": "replace", "path": "/metadata/labels/a", "value": "b"}],
                       [{"op": "add", "path": "/metadata/labels", "value": {}}, {"op": "add", "path": "/metadata/labels/a.b~1c", "value": "d"}],
                       [{"op": "test", "path": "/spec/replicas", "value": 0}], [{"op": "test", "path": "/spec/replicas", "value": 1}],
                       [{"op": "test", "path": "/spec/paused", "value": None}], [{"op": "move", "from": at + "/0", "path": at + "/1"}],
                       [{"op": "copy", "from": at + "/0/env", "path": at + "/1/env"}], [{"op": "other", "path": "/spec"}], [{"op": "add", "path": "spec", "value": {}}],
                       [{"op": "add", "path": "/spec/paused"}], [{"op": "replace", "path": "/spec/replicas", "value": "1"}],
                       [{"op": "add", "path": at + "/1/resources/limits", "value": {"cpu": "1"}}], [{"op": "add", "path": at + "/1/env/-", "value": {"name": "A"}}],
                       [{"op": "add", "path": "/spec/template/spec/securityContext/runAsUser", "value": 1}], [{"op": "remove", "path": "/spec/template/metadata/creationTimestamp"}],
                       *([{"op": "replace", "path": "/" + path, "value": "1"}] for path in ("metadata/name", "metadata/namespace", "metadata/uid", "metadata/resourceVersion", "kind"))):
        pair.case(f"JSON patch {json.dumps(operations)}", "PATCH", DEPLOYMENT + DRY, operations, JSON_PATCH, view=intent)
    in_pod = [{"containers": [{"name": "b", "image": "b:2"}]}, {"containers": [{"name": "c", "image": "c"}]}, {"containers": [{"image": "c"}]}, {"containers": []},
              {"containers": [{"name": "b"}, {"name": "a"}]}, {"containers": [{"name": "a", "$patch": "delete"}]}, {"containers": [{"name": "z", "$patch": "delete"}]},
              {"containers": [{"name": "c", "image": "c"}, {"$patch": "replace"}]}, {"containers": [{"name": "a", "$patch": "other"}]}, {"containers": ["a"]},
              {"containers": [{"name": "a", "args": ["y"], "env": [{"name": "C"}, {"name": "A", "value": None}], "ports": [{"containerPort": 80, "protocol": "UDP"}]}]},
              {"containers": [{"name": "a", "env": [{"name": "A", "value": "3"}, {"name": "A", "value": "4"}]}]}, {"containers": [{"name": "a", "resources": {"$patch": "delete"}}]},
              {"$setElementOrder/containers": [{"name": "b"}, {"name": "a"}]}, {"$setElementOrder/containers": [{"name": "b"}], "containers": [{"name": "c", "image": "c"}]},
              {"volumes": [{"name": "v", "secret": {"secretName": "s"}}]}, {"volumes": [{"name": "v", "secret": {"secretName": "s"}, "$retainKeys": ["name", "secret"]}]},
              {"volumes": [{"name": "v", "secret": {"secretName": "s"}, "$retainKeys": ["name"]}]}, {"volumes": None}, {"tolerations": [{"operator": "Exists"}]}]
    whole = [{}, [], {"spec": None}, {"metadata": None}, {"spec": {"strategy": {"type": "Recreate"}}}, {"spec": {"strategy": {"$retainKeys": ["type"], "type": "Recreate"}}},
             {"spec": {"strategy": {"$patch": "replace", "type": "Recreate"}}}, {"metadata": {"finalizers": ["a.b/c", "a.b/c"]}}, {"spec": {"replicas": None}},
             {"metadata": {"$deleteFromPrimitiveList/finalizers": ["a.b/c"]}}, {"metadata": {"labels": {"a": None, "b": "c"}}}, {"metadata": {"labels": {"a": 1}}},
             {"metadata": {"annotations": {"a": "b"}}}, {"metadata": {"generation": 9}}, {"metadata": {"resourceVersion": "1"}}, {"status": {"replicas": 9}}]
    for title, content_type in (("merge", MERGE), ("strategic", STRATEGIC)):
        for patch in whole + [{"spec": {"template": {"spec": inner}}} for inner in in_pod]:
            pair.case(f"{title} patch {json.dumps(patch)}", "PATCH", DEPLOYMENT + DRY, patch, content_type, view=intent)
    pair.case("patch as plain JSON", "PATCH", DEPLOYMENT + DRY, {})
    pair.case("merge patch with force", "PATCH", DEPLOYMENT + DRY + "&force=true", {}, MERGE)
    pair.case("patch of nothing", "PATCH", MAPS + "/none", {}, MERGE)


def patch_requests(pair):
    """Tests patch parameters, malformed patches, and patches that change the object's identity."""
    path = MAPS + "/m1" + DRY
    for validation in ("Ignore", "Warn", "Strict"):
        for content_type, body in ((MERGE, '{"data":{"b":"1","b":"2"}}'), (STRATEGIC, '{"data":{"b":"1","b":"2"}}'), (STRATEGIC, '{"more":1}'),
                                   (JSON_PATCH, '[{"op":"add","path":"/more","value":1}]')):
            pair.case(f"{content_type} {validation} {body}", "PATCH", f"{path}&fieldValidation={validation}", body.encode(), content_type, view=intent)
    for content_type in (MERGE, STRATEGIC, JSON_PATCH):
        for body in ("", "{", "null", "1", "[1]", "[{}]", "data: {a: b}"):
            pair.case(f"{content_type} body {body!r}", "PATCH", path, body.encode(), content_type, view=intent)
    for content_type in (MERGE, STRATEGIC):
        for patch in ({"apiVersion": "v2"}, {"apiVersion": None}, {"kind": None}, {"kind": "Secret"}, {"data": []}, {"data": "a"}, {"binaryData": {"b": "?"}},
                      *({"metadata": each_one} for each_one in (
                          {"uid": None}, {"uid": "other", "resourceVersion": "1"}, {"resourceVersion": None}, {"resourceVersion": "x"}, {"resourceVersion": "0"},
                          {"namespace": None}, {"name": None}, {"creationTimestamp": "2020-01-01T00:00:00Z"}, {"deletionTimestamp": "2020-01-01T00:00:00Z"},
                          {"deletionGracePeriodSeconds": 1}, {"generateName": "a"}))):
            pair.case(f"{content_type} {json.dumps(patch)}", "PATCH", path, patch, content_type)
    for query in ("force=false", "fieldManager=%01", "dryRun=x&fieldValidation=x", "fieldManager=" + "%C3%A9" * 65):
        pair.case(f"patch ?{query[:40]}", "PATCH", f"{path}&{query}", {}, MERGE)
        pair.case(f"update ?{query[:40]}", "PUT", f"{path}&{query}", config_map("m1"))
    for inner in ({"$patch": "delete"}, {"$patch": "replace", "b": "2"}, {"$patch": "merge"}, {"$patch": 1}, {"$retainKeys": "a"}, {"$retainKeys": ["b"], "b": "2"}):
        pair.case(f"strategic directive {inner}", "PATCH", path, {"data": inner}, STRATEGIC)
    lease = {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease"}
    for metadata in ({"name": "new"}, {"name": "other"}, {}, {"name": "new", "resourceVersion": "5"}, {"name": "new", "uid": "other"}):
        pair.case(f"update creates {metadata}", "PUT", f"{pair.collection(lease)}/new{DRY}", {**lease, "metadata": metadata})
    pair.case("update of a missing object with a UID", "PUT", MAPS + "/none" + DRY, config_map("none", uid="other"))
    for title, thing in (("valid", config_map("new", resourceVersion="5")), ("invalid", config_map("New", resourceVersion="5"))):
        pair.case(f"dry run of a create with a resourceVersion, {title}", "POST", MAPS + DRY, thing)
