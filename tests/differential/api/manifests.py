"""Creates and applies each manifest of a directory as a dry run. CRDs are stored, so that their custom resources can be tested."""
import json
import pathlib

import yaml

from api.pair import NAMESPACE

APPLY = "application/apply-patch+yaml"


class Loader(getattr(yaml, "CSafeLoader", yaml.SafeLoader)):
    """Reads timestamps and a lone `=` as text, as kubectl does."""


for tag in ("timestamp", "value"):
    Loader.add_constructor("tag:yaml.org,2002:" + tag, lambda loader, node: loader.construct_scalar(node))


def objects(directory):
    for file in sorted(directory.rglob("*.y*ml")):
        try:
            documents = json.loads(json.dumps(list(yaml.load_all(file.read_text(), Loader))))
        except (yaml.YAMLError, OSError, TypeError, ValueError):
            continue  # a template
        for document in documents:
            is_list = isinstance(document, dict) and str(document.get("kind")).endswith("List")
            for thing in document.get("items") or [] if is_list else [document]:
                if isinstance(thing, dict) and all(isinstance(thing.get(name), sort) for name, sort in
                                                   (("apiVersion", str), ("kind", str), ("metadata", dict))):
                    thing["metadata"].pop("namespace", None)
                    yield f"{file.relative_to(directory)} {thing['kind']}/{thing['metadata'].get('name')}", thing


def run(pair, directory):
    found = list(objects(pathlib.Path(directory)))
    kinds = {(thing["apiVersion"].split("/")[0], thing["kind"]) for _, thing in found}
    for title, thing in sorted(found, key=lambda entry: entry[1]["kind"] != "CustomResourceDefinition"):
        if not pair.resource(thing) or "patch" not in pair.resource(thing)["verbs"]:
            continue
        _provide_account(pair, thing)
        answers = pair.case(f"create {title}", "POST", pair.collection(thing) + "?dryRun=All", thing)
        if thing["kind"] == "CustomResourceDefinition":
            if all(answer.ok for answer in answers) and (thing["spec"]["group"], thing["spec"]["names"]["kind"]) in kinds:
                thing["spec"].pop("conversion", None)  # avoid calls to a conversion webhook
                pair.define(thing)
        elif str(thing["metadata"].get("name", " ")).replace("-", "").replace(".", "").replace(":", "").isalnum():
            pair.case(f"apply {title}", "PATCH", pair.path(thing) + "?dryRun=All&fieldManager=apidiff", thing, APPLY)
    pair.clear()


def _provide_account(pair, thing):
    account = thing["kind"] == "Pod" and thing.get("spec", {}).get("serviceAccountName")
    if account and not pair.upstream.get(f"/api/v1/namespaces/{NAMESPACE}/serviceaccounts/{account}").ok:
        pair.store({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": account}})
