"""Events in the core group and in events.k8s.io."""
from workloads.cluster import at
from workloads.runner import scenario

TIME = "2020-01-02T03:04:05.000000Z"
SERIES = {"count": 100, "lastObservedTime": TIME}


def _core(c, name, label="x"):
    return c.create({"kind": "Event", "metadata": {"name": name, "labels": {"set": label}}, "message": "first", "reason": "Test", "type": "Normal", "count": 1,
                     "involvedObject": {"kind": "Pod", "namespace": c.namespace, "name": "p"}})


def _grouped(c, name, label="x"):
    c.serve("Event", "events.k8s.io/v1", "events")
    return c.create({"kind": "Event", "metadata": {"name": name, "labels": {"set": label}}, "note": "first", "reason": "Test", "type": "Normal", "action": "Do",
                     "eventTime": TIME, "reportingController": "example.com/test", "reportingInstance": "one",
                     "regarding": {"kind": "Pod", "namespace": c.namespace, "name": "p"}})


def _content(event):
    return {name: value for name, value in event.items() if name != "metadata"}


def _names(events):
    return [at(each, "metadata.name") for each in events]


def _in_all_namespaces(c):
    return _names(c.server.get(c.path("Event").replace(f"namespaces/{c.namespace}/", "") + "?labelSelector=set%3D" + c.namespace).body["items"])


@scenario
def core_lifecycle(c):
    c.observe("created", _content(_core(c, "e", c.namespace)))
    c.observe("listed", _in_all_namespaces(c))
    c.observe("patched", c.patch("Event", "e", "message: second")["message"])
    c.observe("updated", c.update("Event", "e", lambda event: event.update(series=SERIES))["series"])
    c.delete("Event", "e")
    c.observe("after the deletion", _in_all_namespaces(c))


@scenario
def grouped_lifecycle(c):
    c.observe("created", _content(_grouped(c, "e", c.namespace)))
    c.observe("listed", _in_all_namespaces(c))
    c.observe("selected", _names(c.list("Event", fields="reportingController=example.com/test,regarding.name=p")))
    c.observe("patched", c.patch("Event", "e", {"series": {**SERIES, "count": 2}})["series"])
    c.observe("updated", c.update("Event", "e", lambda event: event.update(series=SERIES))["series"])
    c.serve("Event", "v1", "events")
    c.observe("in the core group", [_content(each) for each in c.list("Event", fields="source=example.com/test")])
    c.serve("Event", "events.k8s.io/v1", "events")
    c.delete("Event", "e")
    c.observe("after the deletion", _in_all_namespaces(c))


def _delete_collection(c, create):
    for name, label in (("a", "x"), ("b", "x"), ("c", "y")):
        create(c, name, label)
    c.observe("selected", _names(c.list("Event", "set=x")))
    c.observe("deleted", c.server.ask("DELETE", c.path("Event") + "?labelSelector=set%3Dx").code)
    c.observe("left", _names(c.list("Event", "set")))


@scenario
def core_delete_collection(c):
    _delete_collection(c, _core)


@scenario
def grouped_delete_collection(c):
    _delete_collection(c, _grouped)
