"""Requests by impersonated users, dry runs with their warnings, and field ownership."""
from workloads.cluster import APPLY, at, parse


def brief(answer):
    """Returns the status code, the message of a rejection, and the warnings."""
    return [answer.code, *([] if answer.ok else [at(answer.body, "message")]), *answer.warnings]


def send(c, method, kind, name="", body=None, *, subresource="", query="", form="application/json", headers=None):
    return c.server.ask(method, f"{c.path(kind, name, subresource)}?{query}", parse(body), form, headers=headers)


def api_version(c, kind):
    steps = c.path(kind).split("/")
    return steps[2] if steps[1] == "api" else "/".join(steps[2:4])


def attempt(c, thing, headers=None):
    """Creates an object as a dry run."""
    thing = parse(thing)
    return send(c, "POST", thing["kind"], body={"apiVersion": api_version(c, thing["kind"]), **thing}, query="dryRun=All", headers=headers)


def apply(c, manager, thing, query="", subresource="", headers=None):
    thing = parse(thing)
    kind = thing["kind"]
    return send(c, "PATCH", kind, thing["metadata"]["name"], {"apiVersion": api_version(c, kind), **thing},
                subresource=subresource, query=f"fieldManager={manager}&{query}", form=APPLY, headers=headers)


def owners(thing, *managers):
    """Returns the managedFields of these managers."""
    return sorted(([entry["manager"], entry["operation"], entry["apiVersion"], entry.get("subresource", ""), entry.get("fieldsV1")]
                   for entry in at(thing, "metadata.managedFields", []) if entry["manager"] in managers), key=lambda entry: entry[:4])


def grant(c, user, *rules, name="granted", cluster_wide=False):
    """Binds the rules, each (verbs, group, resources, names...), and returns the headers that impersonate the user."""
    prefix, name = ("Cluster", f"{c.namespace}-{name}") if cluster_wide else ("", name)
    made = [{"verbs": verbs.split(), "apiGroups": [group], "resources": resources.split(), "resourceNames": names} for verbs, group, resources, *names in rules]
    marker = {"verbs": ["get"], "apiGroups": [""], "resources": ["podtemplates"], "resourceNames": [name]}
    c.create({"kind": prefix + "Role", "metadata": {"name": name}, "rules": [*made, marker]})
    c.create({"kind": prefix + "RoleBinding", "metadata": {"name": name}, "roleRef": {"kind": prefix + "Role", "name": name},
              "subjects": [{"kind": "User", "name": user}]})
    headers = {"Impersonate-User": user}
    c.until(lambda: send(c, "GET", "PodTemplate", name, headers=headers).code == 404)
    return headers
