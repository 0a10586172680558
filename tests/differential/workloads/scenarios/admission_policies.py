"""ValidatingAdmissionPolicies and their bindings."""
from workloads.cluster import at, parse, pod_spec
from workloads.extensions import dry_run, events, list_version, outcome
from workloads.runner import scenario

POLICY, BINDING = "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"


def policy(c, spec):
    rule = {"apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE", "UPDATE"], "resources": ["deployments"]}
    return {"kind": POLICY, "metadata": {"name": c.namespace, "labels": {"scenario": c.namespace}},
            "spec": {"matchConstraints": {"resourceRules": [rule]}, **parse(spec)}}


def binding(c, **spec):
    return {"kind": BINDING, "metadata": {"name": c.namespace, "labels": {"scenario": c.namespace}}, "spec": {
        "policyName": c.namespace, "validationActions": ["Deny"],
        "matchResources": {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": c.namespace}}}, **spec}}


def deployment(replicas):
    return {"kind": "Deployment", "metadata": {"name": "one"}, "spec": {
        "replicas": replicas, "selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}}, "spec": pod_spec()}}}


def enforce(c, spec, **bound):
    """Waits until the policy rejects, or warns about, a Deployment with one replica."""
    c.create(policy(c, spec))
    c.create(binding(c, **bound))
    c.until(lambda: not (answer := dry_run(c, deployment(1))).ok or answer.warnings)


@scenario(quick=True)
def validations_and_variables(c):
    enforce(c, """
        variables: [{name: replicas, expression: object.spec.replicas}, {name: odd, expression: variables.replicas % 2 == 1}]
        validations:
        - {expression: variables.replicas > 1, messageExpression: "'too few: ' + string(variables.replicas)"}
        - {expression: variables.odd, reason: Forbidden}
        - {expression: "object.spec.replicas < 5 && namespaceObject.metadata.name == request.namespace", message: too many}""")
    for replicas in (1, 2, 3, 5):
        c.observe(f"{replicas} replicas", outcome(dry_run(c, deployment(replicas))))


@scenario
def parameters(c):
    c.create("{kind: ConfigMap, metadata: {name: limits}, data: {least: '2'}}")
    enforce(c, "{paramKind: {apiVersion: v1, kind: ConfigMap}, validations: [{expression: object.spec.replicas >= int(params.data.least)}]}",
            paramRef={"name": "limits", "parameterNotFoundAction": "Deny"})
    c.until(lambda: dry_run(c, deployment(2)).ok)
    c.observe("below the limit", outcome(dry_run(c, deployment(1))))
    c.delete("ConfigMap", "limits")
    c.until(lambda: not dry_run(c, deployment(2)).ok)
    c.observe("without parameters", outcome(dry_run(c, deployment(2))))


@scenario
def warnings_and_errors(c):
    enforce(c, "validations: [{expression: object.spec.replicas > 1}, {expression: object.spec.replicas != 3 || object.spec.none == 1}]", validationActions=["Warn"])
    for replicas in (1, 2, 3):
        answer = dry_run(c, deployment(replicas))
        c.observe(f"{replicas} replicas", [answer.code, answer.warnings])


@scenario
def type_checking(c):
    c.create(policy(c, "validations: [{expression: object.spec.replica > 1}]"))
    status = c.wait_for(POLICY, c.namespace, lambda thing: at(thing, "status.observedGeneration") == 1)["status"]
    c.observe("misspelt", [[each["fieldRef"], "undefined field 'replica'" in each["warning"]] for each in status["typeChecking"]["expressionWarnings"]])
    c.patch(POLICY, c.namespace, "spec: {validations: [{expression: object.spec.replicas > 1}]}")
    c.observe("corrected", c.wait_for(POLICY, c.namespace, lambda thing: at(thing, "status.observedGeneration") == 2)["status"])


def _operations(c, thing):
    kind, selector = thing["kind"], f"scenario={c.namespace}"
    start = list_version(c, kind)
    c.observe("created", c.create(thing)["spec"])
    c.observe("listed", len(c.list(kind, selector)))
    c.observe("watched", events(c, kind, start, 1, "labelSelector=" + selector)[0][0])
    c.patch(kind, c.namespace, "metadata: {annotations: {patched: a}}")
    c.update(kind, c.namespace, lambda current: current["metadata"]["annotations"].update(updated="b"))
    c.observe("changed", at(c.get(kind, c.namespace), "metadata.annotations"))
    if kind == POLICY:
        noted = {"type": "Noted", "status": "True", "reason": "Because", "message": "text", "lastTransitionTime": "2020-01-01T00:00:00Z"}
        c.patch(kind, c.namespace, {"status": {"conditions": [noted]}}, "status")
        c.update(kind, c.namespace, lambda current: current["status"]["conditions"][0].update(status="False"), "status")
        c.observe("status", at(c.get(kind, c.namespace, "status"), "status.conditions"))
    c.observe("deleted", c.delete(kind, c.namespace).code)
    c.create(thing)
    c.observe("collection deleted", [c.server.ask("DELETE", f"{c.path(kind)}?labelSelector={selector}").code, c.list(kind, selector)])


@scenario
def policy_operations(c):
    _operations(c, policy(c, "validations: [{expression: 'true'}]"))


@scenario
def binding_operations(c):
    _operations(c, binding(c))


@scenario
def discovery(c):
    groups = {group["name"]: group["preferredVersion"]["version"] for group in c.server.get("/apis").body["groups"]}
    for group in ("admissionregistration.k8s.io", "apiextensions.k8s.io"):
        resources = [each["name"] for each in c.server.get(f"/apis/{group}/v1").body["resources"] if not each["name"].startswith("mutatingadmission")]
        c.observe(group, [groups[group], c.server.get(f"/apis/{group}").body["preferredVersion"], sorted(resources)])
