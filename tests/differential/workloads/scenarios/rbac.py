"""RBAC rules, escalation prevention, impersonation, the node identity and token Secrets."""
import base64
import re

from workloads.callers import apply, attempt, brief, grant, send
from workloads.cluster import MERGE, at
from workloads.machinery import idle_pod, workload
from workloads.runner import scenario

RBAC = "rbac.authorization.k8s.io"


def binding(kind, role):
    return {"kind": "RoleBinding", "metadata": {"name": "new"}, "roleRef": {"kind": kind, "name": role}, "subjects": [{"kind": "User", "name": "bob"}]}


def node(name):
    return {"Impersonate-User": "system:node:" + name, "Impersonate-Group": "system:nodes"}


@scenario
def resource_names(c):
    alice = grant(c, "alice", ("get list create patch deletecollection", "", "configmaps", "one"))
    c.observe("get", [brief(send(c, "GET", "ConfigMap", name, headers=alice)) for name in ("one", "two")])
    c.observe("list", [brief(send(c, "GET", "ConfigMap", query=query, headers=alice)) for query in ("", "fieldSelector=metadata.name%3Done")])
    c.observe("create", brief(attempt(c, "{kind: ConfigMap, metadata: {name: one}}", alice)))
    c.observe("create by apply", brief(apply(c, "a", "{kind: ConfigMap, metadata: {name: one}}", headers=alice)))
    c.observe("delete collection", brief(send(c, "DELETE", "ConfigMap", query="fieldSelector=metadata.name%3Done", headers=alice)))


@scenario
def subresource_rules(c):
    c.create(workload("Deployment", "one", 0))
    alice = grant(c, "alice", ("get", "apps", "*/scale"), ("patch", "apps", "deployments"), ("get", "", "pods/*"))
    for part in ("", "scale", "status"):
        c.observe(f"get /{part}", brief(send(c, "GET", "Deployment", "one", subresource=part, headers=alice)))
        c.observe(f"patch /{part}", brief(send(c, "PATCH", "Deployment", "one", {}, subresource=part, form=MERGE, headers=alice)))
    c.observe("log", brief(send(c, "GET", "Pod", "one", subresource="log", headers=alice)))


@scenario
def apply_needs_create(c):
    alice = grant(c, "alice", ("patch update", "", "configmaps"), ("update", "coordination.k8s.io", "leases"))
    c.observe("missing object", brief(apply(c, "a", "{kind: ConfigMap, metadata: {name: one}}", headers=alice)))
    c.observe("create by update", brief(send(c, "PUT", "Lease", "one", "metadata: {name: one}", headers=alice)))
    c.create("{kind: ConfigMap, metadata: {name: one}}")
    c.observe("existing object", brief(apply(c, "a", "{kind: ConfigMap, metadata: {name: one}}", headers=alice)))


@scenario
def role_escalation(c):
    alice = grant(c, "alice", ("create patch", RBAC, "roles"), ("get", "", "secrets"))
    role = {"kind": "Role", "metadata": {"name": "new"}, "rules": [{"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]}]}
    c.observe("held", brief(attempt(c, role, alice)))
    role["rules"] = [{"apiGroups": [""], "resources": ["secrets", "pods"], "verbs": ["list", "get", "watch"]},
                     {"apiGroups": ["apps"], "resources": ["deployments"], "verbs": ["get", "patch"], "resourceNames": ["a"]}]
    c.observe("not held", brief(attempt(c, role, alice)))
    c.create(role)
    c.observe("label of a wider role", brief(send(c, "PATCH", "Role", "new", "metadata: {labels: {a: b}}", form=MERGE, headers=alice)))
    c.observe("finalizers of a wider role", brief(send(c, "PATCH", "Role", "new", "metadata: {finalizers: []}", form=MERGE, headers=alice)))
    grant(c, "alice", ("escalate", RBAC, "roles"), name="more")
    c.observe("with escalate", brief(attempt(c, {**role, "metadata": {"name": "other"}}, alice)))


@scenario
def bind_verb(c):
    alice = grant(c, "alice", ("create", RBAC, "rolebindings"), ("bind", RBAC, "clusterroles", "view"))
    c.observe("named role", brief(attempt(c, binding("ClusterRole", "view"), alice)))
    c.observe("own role", brief(attempt(c, binding("Role", "granted"), alice)))
    c.observe("other role", brief(attempt(c, binding("ClusterRole", "cluster-admin"), alice)))
    c.observe("missing Role", brief(attempt(c, binding("Role", "none"), alice)))
    c.observe("missing ClusterRole", brief(attempt(c, binding("ClusterRole", "none"), alice)))


@scenario
def binding_to_a_missing_role(c):
    c.create(binding("Role", "later"))
    bob = grant(c, "bob")
    c.observe("before", brief(send(c, "GET", "Pod", headers=bob)))
    c.observe("review", c.create({"kind": "SubjectAccessReview", "spec": {"user": "bob", "resourceAttributes": {"namespace": c.namespace, "verb": "list"}}})["status"])
    c.create("{kind: Role, metadata: {name: later}, rules: [{apiGroups: [''], resources: [pods], verbs: [list]}]}")
    c.observe("after", c.until(lambda: send(c, "GET", "Pod", headers=bob).ok))
    c.delete("RoleBinding", "new")
    c.observe("revoked", c.until(lambda: send(c, "GET", "Pod", headers=bob).code == 403))


@scenario
def namespace_administrator(c):
    c.create(binding("ClusterRole", "admin"))
    bob = {"Impersonate-User": "bob"}
    c.until(lambda: send(c, "GET", "Secret", headers=bob).ok)
    c.observe("own namespace", brief(send(c, "GET", "Namespace", c.namespace, headers=bob)))
    c.observe("label it", brief(send(c, "PATCH", "Namespace", c.namespace, {}, form=MERGE, headers=bob)))
    c.observe("all namespaces", brief(c.server.get("/api/v1/pods", headers=bob)))
    c.observe("quota", brief(attempt(c, "{kind: ResourceQuota, metadata: {name: one}}", bob)))
    c.observe("delegates", brief(attempt(c, {**binding("ClusterRole", "edit"), "metadata": {"name": "other"}}, bob)))
    c.observe("metrics", brief(c.server.get("/metrics", headers=bob)))


@scenario
def impersonated_identity(c):
    for title, headers in (("account", {"Impersonate-User": "system:serviceaccount:a:b"}),
                           ("account with a group", {"Impersonate-User": "system:serviceaccount:a:b", "Impersonate-Group": "g"}),
                           ("invalid account", {"Impersonate-User": "system:serviceaccount:A_:b"}),
                           ("all parts", {"Impersonate-User": "a", "Impersonate-Uid": "7", "Impersonate-Extra-Example.com%2fScope": "x"}),
                           ("unauthenticated", {"Impersonate-User": "a", "Impersonate-Group": "system:unauthenticated"}),
                           ("anonymous", {"Impersonate-User": "system:anonymous"})):
        answer = send(c, "POST", "SelfSubjectReview", body={}, headers=headers)
        c.observe(title, at(answer.body, "status.userInfo") or brief(answer))


@scenario
def limited_impersonation(c):
    grant(c, f"system:serviceaccount:{c.namespace}:default", ("impersonate", "", "serviceaccounts", "deployer"))
    token = send(c, "POST", "ServiceAccount", "default", {"spec": {}}, subresource="token").body["status"]["token"]
    deployer = f"system:serviceaccount:{c.namespace}:deployer"
    for title, arguments in (("allowed", [deployer]), ("other account", [deployer + "2"]), ("user", ["alice"]), ("group", [deployer, "--as-group", "g"])):
        result = as_token(c, token, "auth", "whoami", "-o", "jsonpath={.status.userInfo.username}", "--as", *arguments)
        c.observe(title, [result.returncode, result.stdout])


def as_token(c, token, *arguments):
    """Runs kubectl with a token in place of the kubeconfig's credentials."""
    return c.kubectl("--user", "", "--kubeconfig", "/dev/null", "--server", "https://" + c.server.address, "--insecure-skip-tls-verify", "--token", token, *arguments)


@scenario
def use_of_a_token_secret_is_tracked(c):
    c.observe("tracking", sorted(at(c.server.get("/api/v1/namespaces/kube-system/configmaps/kube-apiserver-legacy-service-account-token-tracking").body, "data", {})))
    c.create("{kind: Secret, type: kubernetes.io/service-account-token, metadata: {name: s, annotations: {kubernetes.io/service-account.name: default}}}")
    secret = c.wait_for("Secret", "s", lambda thing: at(thing, "data.token"))
    c.observe("before", at(secret, "metadata.labels"))
    token = base64.b64decode(secret["data"]["token"]).decode()
    c.until(lambda: at(c.create({"kind": "TokenReview", "spec": {"token": token}}), "status.authenticated"))
    labels = at(c.wait_for("Secret", "s", lambda thing: at(thing, "metadata.labels"), 10), "metadata.labels", {})
    c.observe("after", {key: re.sub(r"\d", "0", value) for key, value in labels.items()})
    c.patch("Secret", "s", "metadata: {labels: {kubernetes.io/legacy-token-invalid-since: '2020-01-01'}}")
    c.observe("invalidated", c.until(lambda: not at(c.create({"kind": "TokenReview", "spec": {"token": token}}), "status.authenticated"), 20))


@scenario
def node_reads_only_what_its_pods_use(c):
    own = node(c.namespace)
    c.create("{kind: Secret, metadata: {name: used}}")
    c.create(idle_pod("one", nodeName=c.namespace, volumes=[{"name": "v", "secret": {"secretName": "used"}}]))
    c.create(idle_pod("other"))
    c.until(lambda: send(c, "GET", "Secret", "used", headers=own).ok)
    c.observe("other Secret", brief(send(c, "GET", "Secret", "other", headers=own)))
    c.observe("all Secrets", brief(send(c, "GET", "Secret", headers=own)))
    c.observe("pods", [send(c, "GET", "Pod", query=query, headers=own).code for query in ("", "fieldSelector=spec.nodeName%3D" + c.namespace)])
    c.observe("other pod", brief(send(c, "GET", "Pod", "other", headers=own)))
    c.delete("Pod", "one", gracePeriodSeconds=0)
    c.observe("revoked", c.until(lambda: send(c, "GET", "Secret", "used", headers=own).code == 403))


@scenario
def node_changes_only_itself(c):
    own, name = node(c.nodes[0]), c.nodes[0]
    for patch in ("metadata: {labels: {example.com/a: b}}", "metadata: {labels: {node-role.kubernetes.io/a: b}}", "spec: {taints: [{key: a, effect: NoSchedule}]}"):
        c.observe(patch, brief(send(c, "PATCH", "Node", name, patch, query="dryRun=All", form=MERGE, headers=own)))
    c.observe("registers another", brief(attempt(c, "{kind: Node, metadata: {name: other}}", own)))
    c.observe("registers with a role", brief(attempt(c, "{kind: Node, metadata: {name: other, labels: {node-role.kubernetes.io/a: b}}}", node("other"))))
    c.create(idle_pod("other"))
    c.observe("status of another pod", brief(send(c, "PATCH", "Pod", "other", "status: {message: a}", subresource="status", form=MERGE, headers=own)))
    c.observe("creates a pod", brief(attempt(c, idle_pod("one", nodeName=name), own)))
    c.observe("deletes another pod", brief(send(c, "DELETE", "Pod", "other", headers=own)))
