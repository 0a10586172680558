"""ValidatingAdmissionPolicies: matched requests, parameters and the variables of expressions."""
from workloads.callers import attempt, brief, grant, send
from workloads.cluster import MERGE, parse
from workloads.machinery import workload
from workloads.runner import scenario


def enforce(c, spec, operations=("CREATE",), resources=("configmaps",), rule=None, **binding):
    rules = [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": operations, "resources": resources, **(rule or {})}]
    c.create({"kind": "ValidatingAdmissionPolicy", "metadata": {"name": c.namespace}, "spec": {"matchConstraints": {"resourceRules": rules}, **parse(spec)}})
    matched = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": c.namespace}}, **binding.pop("matchResources", {})}
    c.create({"kind": "ValidatingAdmissionPolicyBinding", "metadata": {"name": c.namespace},
              "spec": {"policyName": c.namespace, "validationActions": ["Deny"], "matchResources": matched, **binding}})


def config_map(name="one", labels=None, **data):
    return {"kind": "ConfigMap", "metadata": {"name": name, "labels": labels}, "data": data}


def rejection(c, request):
    c.until(lambda: not request().ok)
    return request()


@scenario
def deletion_protection(c):
    for name, labels in (("kept", {"keep": "a"}), ("other", None)):
        c.create(config_map(name, labels))
    enforce(c, "validations: [{expression: 'object != null', messageExpression: \"oldObject.metadata.name + ' ' + request.operation\", reason: Forbidden}]",
            ["DELETE"], matchResources={"objectSelector": {"matchLabels": {"keep": "a"}}})
    c.observe("protected", rejection(c, lambda: c.delete("ConfigMap", "kept", dryRun=["All"])).body)
    c.observe("other", brief(c.delete("ConfigMap", "other")))
    c.observe("collection", brief(send(c, "DELETE", "ConfigMap", query="labelSelector=keep")))


@scenario
def immutable_label(c):
    c.create(config_map(labels={"team": "a"}))
    enforce(c, "validations: [{expression: 'object.metadata.?labels.?team == oldObject.metadata.?labels.?team'}]", ["UPDATE"],
            matchResources={"objectSelector": {"matchLabels": {"team": "a"}}})
    c.observe("removed", rejection(c, lambda: send(c, "PATCH", "ConfigMap", "one", "metadata: {labels: null}", query="dryRun=All", form=MERGE)).body)
    c.observe("other change", brief(send(c, "PATCH", "ConfigMap", "one", "data: {a: b}", form=MERGE)))


@scenario
def scale_subresource(c):
    c.create(workload("Deployment", "one", 0))
    enforce(c, """validations: [{expression: 'object.spec.replicas < 3', messageExpression:
                  "[request.kind.group, request.kind.kind, request.resource.resource, request.subResource, string(request.options.kind), string(request.dryRun)].join(' ')"}]""",
            ["UPDATE"], ["deployments/scale"])
    c.observe("scale", brief(rejection(c, lambda: send(c, "PATCH", "Deployment", "one", "spec: {replicas: 3}", subresource="scale", query="dryRun=All", form=MERGE))))
    c.observe("object", brief(send(c, "PATCH", "Deployment", "one", "spec: {replicas: 3}", query="dryRun=All", form=MERGE)))


@scenario
def authorizer_in_expressions(c):
    alice = grant(c, "alice", ("create", "", "configmaps"), ("approve", "", "configmaps", "approved"))
    enforce(c, """validations: [{messageExpression: "request.userInfo.username + ' in ' + request.userInfo.groups.join()", expression:
                  "authorizer.group('').resource('configmaps').namespace(request.namespace).name(object.metadata.name).check('approve').allowed()"}]""")
    c.observe("other name", brief(rejection(c, lambda: attempt(c, config_map(), alice))))
    c.observe("approved name", brief(attempt(c, config_map("approved"), alice)))


@scenario
def parameters_by_selector(c):
    for name in "ab":
        c.create(config_map(name, {"rule": "x"}, key=name))
    enforce(c, """{paramKind: {apiVersion: v1, kind: ConfigMap},
                   validations: [{expression: 'params.data.key in object.data', messageExpression: "'needs ' + params.data.key"}]}""",
            paramRef={"selector": {"matchLabels": {"rule": "x"}}, "parameterNotFoundAction": "Allow"})
    c.until(lambda: not attempt(c, config_map(a="1")).ok and attempt(c, config_map(a="1", b="1")).ok)
    c.observe("one is missing", [brief(attempt(c, config_map(**{name: "1"}))) for name in "ab"])
    send(c, "DELETE", "ConfigMap", query="labelSelector=rule")
    c.observe("allowed without parameters", c.until(lambda: attempt(c, config_map()).ok))


@scenario
def match_conditions_and_exclusions(c):
    excluded = [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["*"], "resources": ["configmaps"], "resourceNames": ["excluded"]}]
    enforce(c, "{matchConditions: [{name: mode, expression: \"object.data.mode == 'strict'\"}], validations: [{expression: 'false'}]}",
            matchResources={"excludeResourceRules": excluded})
    c.observe("matched", brief(rejection(c, lambda: attempt(c, config_map(mode="strict")))))
    c.observe("not matched", brief(attempt(c, config_map(mode="lax"))))
    c.observe("excluded", brief(attempt(c, config_map("excluded", mode="strict"))))
    c.observe("error", brief(attempt(c, config_map(other="a"))))


@scenario
def errors_and_message_fallback(c):
    enforce(c, """{failurePolicy: Ignore, validations: [{expression: "object.data.a == '1'", messageExpression: string(object.data.text), message: static},
                                                        {expression: "!('b' in object.data)", reason: RequestEntityTooLarge}]}""")
    c.observe("message fails", brief(rejection(c, lambda: attempt(c, config_map(a="2")))))
    for title, data in (("blank", {"a": "2", "text": " "}), ("two lines", {"a": "2", "text": "a\nb"}), ("trimmed", {"a": "2", "text": " a "}),
                        ("error is ignored", {"c": "1"}), ("later rule", {"b": "1"})):
        c.observe(title, brief(attempt(c, config_map(**data))))


@scenario
def namespace_object(c):
    c.patch("Namespace", c.namespace, "metadata: {annotations: {team: shop}}")
    enforce(c, """validations: [{expression: "object.metadata.name.startsWith(namespaceObject.metadata.annotations.team)",
                  messageExpression: "'%s is %s, %d'.format([namespaceObject.metadata.annotations.team, namespaceObject.status.phase, size(object.metadata.name)])"}]""")
    c.observe("rejected", brief(rejection(c, lambda: attempt(c, config_map()))))
    c.observe("generated name", brief(attempt(c, {"kind": "ConfigMap", "metadata": {"generateName": "shop-"}})))
