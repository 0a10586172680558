"""ServiceAccounts, tokens, reviews and certificate signing requests."""
import base64
import hashlib
import json
import subprocess

from workloads.cluster import at, condition
from workloads.runner import scenario
from workloads.watching import changes, revision

ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"


def _bytes(text):
    return base64.urlsafe_b64decode(text + "==")


def _claims(token):
    return json.loads(_bytes(token.split(".")[1]))


def _token(c, account="default", **spec):
    return c.server.ask("POST", c.path("ServiceAccount", account, "token"), {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": spec})


def _review(c, token, **spec):
    status = c.create({"kind": "TokenReview", "spec": {"token": token, **spec}})["status"]
    return {"authenticated": status.get("authenticated"), "user": at(status, "user.username"), "groups": at(status, "user.groups"),
            "extra": sorted(at(status, "user.extra", {})), "has error": "error" in status, "audiences": spec and status.get("audiences")}


def _allow_reading_pods(c):
    c.create("{kind: Role, metadata: {name: r}, rules: [{apiGroups: [''], resources: [pods], verbs: [list]}]}")
    c.create("{kind: RoleBinding, metadata: {name: b}, roleRef: {kind: Role, name: r}, subjects: [{kind: ServiceAccount, name: default}]}")
    user = f"system:serviceaccount:{c.namespace}:default"
    c.until(lambda: c.server.get(c.path("Pod"), headers={"Impersonate-User": user}).ok)
    return user


@scenario
def mounted_tokens(c):
    lines = c.output(f"cat {ACCOUNT}/token; echo; cat /t/token; echo; cat {ACCOUNT}/namespace; echo; cat {ACCOUNT}/ca.crt",
                     "volumes: [{name: t, projected: {sources: [{serviceAccountToken: {path: token, audience: shop, expirationSeconds: 7200}}]}}]",
                     "volumeMounts: [{name: t, mountPath: /t}]").split("\n", 3)
    c.observe("review", _review(c, lines[0]))
    c.observe("claims", sorted(_claims(lines[0])["kubernetes.io"]))
    c.observe("projected", [_review(c, lines[1], audiences=["shop"]), _claims(lines[1])["exp"] - _claims(lines[1])["iat"]])
    c.observe("namespace", lines[2])
    c.observe("CA", lines[3] == c.get("ConfigMap", "kube-root-ca.crt")["data"]["ca.crt"])


@scenario
def automount(c):
    for account in (None, True, False):
        name = str(account).lower()
        c.create({"kind": "ServiceAccount", "metadata": {"name": name}, "automountServiceAccountToken": account})
        for own in (None, True, False):
            pod = c.pod(f"{name}-{own}".lower(), spec={"schedulerName": "nobody", "serviceAccountName": name, "automountServiceAccountToken": own})
            c.observe(f"account {account}, pod {own}", [mount["mountPath"] for mount in at(pod, "spec.containers.0.volumeMounts", [])])


@scenario(quick=True)
def token_review(c):
    token = _token(c).body["status"]["token"]
    c.observe("valid", _review(c, token))
    c.observe("other audience", _review(c, token, audiences=["other"]))
    c.observe("two audiences", _review(c, _token(c, audiences=["a", "b"]).body["status"]["token"], audiences=["b", "c"]))
    c.observe("wrong signature", _review(c, token[:-8] + "AAAAAAAA"))
    c.observe("too short", _token(c, expirationSeconds=60).code)
    c.observe("unknown account", _token(c, "none").code)


@scenario
def bound_token(c):
    c.create("{kind: Secret, metadata: {name: s}}")
    for title, reference in (("unknown object", {"kind": "Secret", "name": "none"}), ("other kind", {"kind": "ConfigMap", "name": "kube-root-ca.crt"}),
                             ("wrong uid", {"kind": "Secret", "name": "s", "uid": "1"})):
        c.observe(title, _token(c, boundObjectRef={"apiVersion": "v1", **reference}).code)
    token = _token(c, boundObjectRef={"apiVersion": "v1", "kind": "Secret", "name": "s"}).body["status"]["token"]
    c.observe("while the Secret exists", _review(c, token)["authenticated"])
    c.delete("Secret", "s")
    c.observe("rejected afterwards", c.until(lambda: not _review(c, token)["authenticated"]))


@scenario
def token_secret(c):
    c.create("{kind: ServiceAccount, metadata: {name: a}}")
    c.create("{kind: Secret, type: kubernetes.io/service-account-token, metadata: {name: s, annotations: {kubernetes.io/service-account.name: a}}}")
    secret = c.wait_for("Secret", "s", lambda thing: at(thing, "data.token"))
    c.observe("keys", [sorted(secret["data"]), sorted(secret["metadata"]["annotations"])])
    review = _review(c, base64.b64decode(secret["data"]["token"]).decode())
    c.observe("extra", review.pop("extra"))
    c.observe("review", review)
    c.delete("ServiceAccount", "a")
    c.observe("deleted with the account", c.gone("Secret", "s"))


@scenario
def issuer_discovery(c):
    token = _token(c).body["status"]["token"]
    caller = {"Impersonate-User": f"system:serviceaccount:{c.namespace}:default"}
    configuration = c.server.get("/.well-known/openid-configuration", headers=caller).body
    keys = c.server.get("/openid/v1/jwks", accept="*/*", headers=caller)
    signed, signature = token.rsplit(".", 1)
    key = next(each for each in keys.body["keys"] if each["kid"] == json.loads(_bytes(token.split(".")[0]))["kid"])
    padded = pow(*(int.from_bytes(_bytes(text), "big") for text in (signature, key["e"], key["n"])))
    c.observe("the published key verifies the token", padded.to_bytes(512, "big").endswith(hashlib.sha256(signed.encode()).digest()))
    c.observe("issuer matches", configuration.pop("issuer") == _claims(token)["iss"])
    c.observe("keys", [configuration.pop("jwks_uri").endswith("/openid/v1/jwks"), keys.headers["content-type"], sorted(key)])
    c.observe("configuration", configuration)


@scenario
def root_ca_config_map(c):
    original = c.get("ConfigMap", "kube-root-ca.crt")
    c.observe("created", [sorted(original["data"]), sorted(at(original, "metadata.annotations", {}))])
    c.delete("ConfigMap", "kube-root-ca.crt")
    c.observe("recreated", c.until(lambda: at(c.get("ConfigMap", "kube-root-ca.crt"), "data") == original["data"]))
    c.patch("ConfigMap", "kube-root-ca.crt", "data: {ca.crt: '', more: x}")
    c.observe("restored", c.until(lambda: at(c.get("ConfigMap", "kube-root-ca.crt"), "data") == original["data"]))


@scenario
def account_lifecycle(c):
    since = revision(c, "ServiceAccount")
    c.create("{kind: ServiceAccount, metadata: {name: a, labels: {mine: x}}}")
    c.patch("ServiceAccount", "a", "automountServiceAccountToken: false")
    c.observe("listed", [each["automountServiceAccountToken"] for each in c.list("ServiceAccount", "mine")])
    c.observe("updated", c.update("ServiceAccount", "a", lambda thing: thing.update(automountServiceAccountToken=True))["automountServiceAccountToken"])
    c.delete("ServiceAccount", "a")
    c.observe("watch", changes(c, "ServiceAccount", since, 4, "labelSelector=mine"))


@scenario
def access_reviews(c):
    user = _allow_reading_pods(c)
    for resource, kind in (("pods", "Pod"), ("secrets", "Secret")):
        attributes = {"namespace": c.namespace, "verb": "list", "resource": resource}
        answer = c.server.get(c.path(kind), headers={"Impersonate-User": user})
        c.observe(f"list {resource}", [answer.code, at(answer.body, "message")])
        for review in ("SubjectAccessReview", "LocalSubjectAccessReview"):
            c.observe(f"{review} {resource}", c.create({"kind": review, "spec": {"user": user, "resourceAttributes": attributes}})["status"])
    c.observe("administrators", c.create("{kind: SubjectAccessReview, spec: {groups: ['system:masters'], nonResourceAttributes: {path: /x, verb: get}}}")["status"])


@scenario
def rules_review(c):
    caller = {"Impersonate-User": _allow_reading_pods(c)}
    review = {"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectRulesReview"}
    status = c.server.ask("POST", c.path("SelfSubjectRulesReview"), {**review, "spec": {"namespace": c.namespace}}, headers=caller).body["status"]
    c.observe("resources", sorted(f"{verb} {resource}" for rule in status["resourceRules"] for verb in rule["verbs"] for resource in rule["resources"]))
    c.observe("paths", sorted({path for rule in status["nonResourceRules"] for path in rule["nonResourceURLs"]}))
    c.observe("incomplete", status["incomplete"])
    answer = c.server.ask("POST", c.path("SelfSubjectRulesReview"), {**review, "spec": {}})
    c.observe("no namespace", [answer.code, at(answer.body, "message")])


def _request(c, signer):
    pem = subprocess.run(["openssl", "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "/dev/null",
                          "-subj", "/O=shop/CN=alice"], capture_output=True, check=True).stdout
    return c.create({"kind": "CertificateSigningRequest", "metadata": {"name": c.namespace, "labels": {"test": c.namespace}}, "spec": {
        "request": base64.b64encode(pem).decode(), "signerName": signer, "usages": ["digital signature", "client auth"], "expirationSeconds": 3600}})


def _approve(thing):
    thing.setdefault("status", {})["conditions"] = [{"type": "Approved", "status": "True", "reason": "Test"}]


@scenario
def signing_request_operations(c):
    kind, name = "CertificateSigningRequest", c.namespace
    c.observe("discovery", {each["name"]: sorted(each["verbs"]) for each in c.server.get("/apis/certificates.k8s.io/v1").body["resources"]})
    since = revision(c, kind)
    _request(c, "example.com/" + name)
    for part in ("", "approval", "status"):
        c.observe(f"patch /{part}", at(c.patch(kind, name, {"metadata": {"annotations": {"patched": part}}}, part), "metadata.annotations"))
    c.observe("update", at(c.update(kind, name, lambda thing: thing["metadata"]["annotations"].update(updated="yes")), "metadata.annotations"))
    c.observe("approval", condition(c.update(kind, name, _approve, "approval"), "Approved"))
    failed = c.update(kind, name, lambda thing: thing["status"]["conditions"].append({"type": "Failed", "status": "True"}), "status")
    c.observe("status", [each["type"] for each in failed["status"]["conditions"]])
    c.observe("listed", len(c.list(kind, fields="spec.signerName=example.com/" + name)))
    c.observe("watch", changes(c, kind, since, 2, "labelSelector=test%3D" + name))
    c.server.ask("DELETE", c.path(kind) + "?labelSelector=test%3D" + name)
    c.observe("deleted", c.gone(kind, name))


@scenario
def client_certificate_is_issued(c):
    _request(c, "kubernetes.io/kube-apiserver-client")
    c.update("CertificateSigningRequest", c.namespace, _approve, "approval")
    pem = base64.b64decode(c.wait_for("CertificateSigningRequest", c.namespace, lambda thing: at(thing, "status.certificate"))["status"]["certificate"])
    c.observe("certificate", subprocess.run(["openssl", "x509", "-noout", "-subject", "-nameopt", "RFC2253", "-ext", "keyUsage,extendedKeyUsage,basicConstraints"],
                                            input=pem, capture_output=True, check=True).stdout.decode().split())
