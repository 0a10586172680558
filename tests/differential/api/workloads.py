"""Validation rules of pods and workloads that involve several fields, which single-field changes do not cover."""
import functools
import json
import pathlib

import yaml

from api.changes import DRY, OWNERS
from api.pair import MERGE, NAMESPACE


def sections():
    return [(f"workloads {title}", functools.partial(_section, groups)) for title, groups in _document()["sections"].items()]


def _document():
    return yaml.load(pathlib.Path(__file__).with_suffix(".yaml").read_text(), getattr(yaml, "CSafeLoader", yaml.SafeLoader))


def merged(value, patch):
    """Applies a JSON merge patch, in which a map with integer keys changes those items of a list."""
    if not isinstance(patch, dict):
        return patch
    if isinstance(value, list):
        return [merged(item, patch.get(index, {})) for index, item in enumerate(value)]
    result = dict(value) if isinstance(value, dict) else {}
    for name, inner in patch.items():
        if inner is None:
            result.pop(name, None)
        else:
            result[name] = merged(result.get(name), inner)
    return result


def nested(path, value):
    """Returns a patch that sets the value at a dotted path."""
    for step in reversed(path.split(".") if path else []):
        value = {int(step) if step.isdigit() else step: value}
    return value


def _section(groups, pair):
    for group in groups:
        thing = merged(group["object"], group.get("with", {}))
        for other in group.get("given", []):
            pair.store(other)
            pair.settle(pair.path(other))
        labels = {"pod-security.kubernetes.io/" + mode: level for mode, level in group.get("security", {}).items()}
        try:
            _label_namespace(pair, labels)
            (_updates if "update" in group else _creations)(pair, group, thing)
        finally:
            _label_namespace(pair, dict.fromkeys(labels))
        pair.clear()


def _label_namespace(pair, labels):
    if labels:
        pair.both("PATCH", f"/api/v1/namespaces/{NAMESPACE}", {"metadata": {"labels": labels}}, MERGE)
        pair.settle(f"/api/v1/namespaces/{NAMESPACE}")


def _creations(pair, group, thing):
    for change in group["create"]:
        answers = pair.both("POST", pair.collection(thing) + DRY, merged(thing, nested(group.get("at"), change)))
        pair.count(_name("create", thing, change), answers, OWNERS)


def _updates(pair, group, thing):
    pair.store(thing)
    if "status" in group:
        pair.case(_name("status", thing, group["status"]), "PATCH", pair.path(thing) + "/status", {"status": group["status"]}, MERGE,
                  view=lambda answer: answer.body["status"])
    pair.settle(pair.path(thing))
    subresource = group.get("subresource", "")
    for change in group["update"]:
        def put(server):
            current = merged(server.get(pair.path(thing)).body, {"metadata": {"managedFields": None}})
            answer = server.ask("PUT", pair.path(thing) + subresource + DRY, merged(current, nested(group.get("at"), change)))
            if answer.ok and subresource != "/status":
                answer.body.pop("status", None)  # written by controllers
            return answer
        pair.count(_name("update" + subresource, thing, change), pair.each(put), OWNERS)


def _name(verb, thing, change):
    return f"{verb} {thing['apiVersion']} {thing['kind']}: {json.dumps(change)[:300]}"
