"""Paths, objects and views that the protocol sections share."""
from api.pair import NAMESPACE, viewed

CORE, APPS = f"/api/v1/namespaces/{NAMESPACE}", f"/apis/apps/v1/namespaces/{NAMESPACE}"
MAPS, DEPLOYMENT = CORE + "/configmaps", APPS + "/deployments/web"
JSON_PATCH, STRATEGIC, APPLY = "application/json-patch+json", "application/strategic-merge-patch+json", "application/apply-patch+yaml"
PROTOBUF = "application/vnd.kubernetes.protobuf"
DRY = "?dryRun=All"


def config_map(name, **metadata):
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, **metadata}, "data": {"a": "1"}}


def pod_spec():
    return {"schedulerName": "nobody", "volumes": [{"name": "v", "emptyDir": {}}], "containers": [
        {"name": "a", "image": "a:1", "args": ["x"], "env": [{"name": "A", "value": "1"}, {"name": "B", "value": "2"}], "ports": [{"containerPort": 80}],
         "resources": {"requests": {"cpu": "1"}}}, {"name": "b", "image": "b:1"}]}


def deployment(name="web", **spec):
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name}, "spec": {
        "replicas": 0, "selector": {"matchLabels": {"app": name}}, "template": {"metadata": {"labels": {"app": name}}, "spec": pod_spec()}, **spec}}


def names(answer):
    metadata = answer.body["metadata"]
    return {"names": [item["metadata"]["name"] for item in answer.body["items"]], "more": bool(metadata.get("continue")),
            "remaining": metadata.get("remainingItemCount")}


def intent(answer):
    """Returns the object without the fields that controllers write."""
    metadata = answer.body["metadata"]
    return {**answer.body, "status": None, "metadata": {name: metadata.get(name) for name in ("labels", "finalizers", "generation", "deletionTimestamp")}}


def owners(answer):
    return {**intent(answer), "owners": {"metadata": {"managedFields": answer.body["metadata"].get("managedFields", [])}}}


def each(pair, name, ask, view=None):
    """Runs a case whose request depends on the server's earlier responses."""
    pair.count(name, [viewed(answer, view) for answer in pair.each(ask)])
