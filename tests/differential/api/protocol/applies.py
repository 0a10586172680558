"""Server-side apply."""
import json

from api.protocol.objects import APPLY, APPS, DEPLOYMENT, DRY, MAPS, config_map, deployment, intent, owners, pod_spec


def applies(pair):
    def apply(title, manager, thing, query="", subresource=""):
        pair.case(f"apply {title}", "PATCH", f"{pair.path(thing)}{subresource}?fieldManager={manager and 'apidiff-' + manager}{query}", thing, APPLY, view=owners)

    def part(name="applied", **spec):
        return {**deployment(name), "spec": spec}

    def containers(*items, name="applied"):
        return part(name, template={"spec": {"containers": list(items)}})

    full = deployment("applied", paused=True)
    apply("without a manager", "", full)
    apply("creates", "a", full)
    apply("again", "a", full)
    apply("the same value by another", "b", part(replicas=0))
    apply("another value by another", "c", part(replicas=1))
    apply("conflicts with two", "c", part(replicas=1, paused=False))
    apply("by force", "c", part(replicas=1), "&force=true")
    apply("a further container", "d", containers({"name": "c", "image": "c"}))
    apply("an atomic list", "e", containers({"name": "a", "args": ["y"]}))
    apply("a port with its default protocol", "e", containers({"name": "a", "ports": [{"containerPort": 80, "protocol": "TCP", "name": "web"}]}))
    apply("the same quantity, spelled otherwise", "f", containers({"name": "a", "resources": {"requests": {"cpu": "1000m"}}}), "&dryRun=All")
    apply("a key twice", "g", containers({"name": "a", "env": [{"name": "Z"}, {"name": "Z"}]}), "&dryRun=All")
    apply("no key", "g", containers({"image": "c"}))
    apply("an unknown field", "g", part(more=1), "&dryRun=All")
    apply("an unknown field, ignoring", "g", part(more=1), "&dryRun=All&fieldValidation=Ignore")
    apply("a wrong type", "g", part(minReadySeconds="1"))
    apply("null", "g", part(minReadySeconds=None, strategy=None), "&dryRun=All")
    apply("empty parents", "g", part(strategy={}, template={"spec": {"tolerations": [], "nodeSelector": {}}}), "&dryRun=All")
    apply("letting go", "d", part())
    apply("letting go of a shared field", "c", part())
    apply("with managedFields", "g", {**part(), "metadata": {"name": "applied", "managedFields": [{"manager": "x"}]}})
    apply("stale", "g", {**part(), "metadata": {"name": "applied", "resourceVersion": "1"}})
    apply("with another uid", "g", {**part(), "metadata": {"name": "applied", "uid": "other"}})
    apply("status at the object", "h", {**part(), "status": {"collisionCount": 3}}, "&dryRun=All")
    apply("status", "h", {**part(minReadySeconds=3), "status": {"collisionCount": 3}}, "&dryRun=All", "/status")
    apply("status of nothing", "h", part("none"), "", "/status")
    apply("against an update", "a", containers({"name": "a", "image": "a:2"}, name="web"))
    apply("against a default", "a", part("web", revisionHistoryLimit=3))
    apply("Recreate over the defaults", "a", deployment("applied", strategy={"type": "Recreate"}), "&dryRun=All")
    pair.case("apply without kind", "PATCH", DEPLOYMENT + "?fieldManager=apidiff-a", {"metadata": {"name": "web"}}, APPLY)
    pair.case("apply without name", "PATCH", DEPLOYMENT + DRY + "&fieldManager=apidiff-a", {"apiVersion": "apps/v1", "kind": "Deployment"}, APPLY, view=intent)
    pair.case("apply to scale", "PATCH", DEPLOYMENT + "/scale" + DRY + "&fieldManager=apidiff-s",
              {"apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": {"name": "web"}, "spec": {"replicas": 2}}, APPLY)
    pair.both("DELETE", APPS + "/deployments/applied")
    for kind, spec in (("Pod", pod_spec()), ("PersistentVolumeClaim", {"accessModes": ["ReadWriteOnce"], "storageClassName": "", "resources": {"requests": {"storage": "1"}}})):
        thing = {"apiVersion": "v1", "kind": kind, "metadata": {"name": "made"}, "spec": spec}
        pair.store(thing)
        pair.case(f"what the maker of a {kind} owns", "GET", pair.path(thing), view=lambda answer: owners(answer)["owners"])
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "applied"}}
    apply("stringData", "a", {**secret, "stringData": {"a": "1", "b": "2"}})
    apply("less stringData", "a", {**secret, "stringData": {"a": "3"}})
    pair.both("DELETE", pair.path(secret))
    earlier = config_map("moved", annotations={"kubectl.kubernetes.io/last-applied-configuration": json.dumps(config_map("moved"))})
    pair.store(earlier)
    pair.case("apply by kubectl after client-side apply", "PATCH", MAPS + "/moved?fieldManager=kubectl", {**config_map("moved"), "data": {"a": "2"}}, APPLY,
              view=lambda answer: json.loads(answer.body["metadata"]["annotations"]["kubectl.kubernetes.io/last-applied-configuration"]))
