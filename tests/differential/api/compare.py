"""Rules for comparing the responses of the two servers."""
import re

SAME, ACCEPTED, REFUSED = "same", "accepted only by Kvorum", "rejected only by Kvorum"
ABSENT = "<absent>"

# Server-generated values: only their presence is compared.
OWN_VALUES = {"uid", "resourceVersion", "continue", "token", "clusterIP", "clusterIPs", "nodePort", "healthCheckNodePort",
              "controller-uid", "batch.kubernetes.io/controller-uid", "authentication.kubernetes.io/credential-id", "error"}
OWN_TEXTS = [(re.compile(pattern), replacement) for pattern, replacement in [
    (r"\b20(2[5-9]|[3-9]\d)-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{6})?Z", "<time>"),  # timestamps in the test cases are earlier
    (r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", "<uid>"),
    (r"kube-api-access-\w{5}", "kube-api-access-<random>"),
    (r"^(kubernetes-super-admin|kubernetes-admin|system:admin)$", "<administrator>"),
    (r"\b10\.43\.\d+\.\d+", "<address>"),
]]
WRITERS = ("apidiff", "before-first-apply")  # managedFields of controllers are ignored


def normal(value, key=None):
    if key in OWN_VALUES and value not in (None, "", "None", ["None"], [], 0) and not isinstance(value, dict):
        return "<own>"
    if isinstance(value, dict):
        if key == "metadata" and value.get("generateName") and str(value.get("name")).startswith(value["generateName"][:58]):
            value = {**value, "name": "<generated>"}
        if key == "metadata" and isinstance(value.get("managedFields"), list):
            value = {**value, "managedFields": _owners(value["managedFields"])}
        return {normal(name): normal(inner, name) for name, inner in value.items()}
    if isinstance(value, list):
        return [normal(inner) for inner in value]
    if isinstance(value, str) and len(value) > 7:
        for pattern, replacement in OWN_TEXTS:
            value = pattern.sub(replacement, value)
    return value


def _owners(entries):
    return {" ".join(filter(None, (entry.get(part) for part in ("manager", "operation", "apiVersion", "subresource")))):
            entry.get("fieldsV1") for entry in entries if str(entry.get("manager")).startswith(WRITERS)}


def differences(theirs, ours, path=""):
    """Yields (path, upstream's value, Kvorum's value)."""
    if isinstance(theirs, dict) and isinstance(ours, dict):
        for name in sorted(theirs.keys() | ours.keys()):
            yield from differences(theirs.get(name, ABSENT), ours.get(name, ABSENT), f"{path}.{name}")
    elif isinstance(theirs, list) and isinstance(ours, list) and len(theirs) == len(ours):
        for index, pair in enumerate(zip(theirs, ours)):
            yield from differences(*pair, f"{path}[{index}]")
    elif theirs != ours or isinstance(theirs, bool) != isinstance(ours, bool):
        yield path, theirs, ours


def refusal(answer):
    status = answer.body if isinstance(answer.body, dict) else {}
    causes = (status.get("details") or {}).get("causes") or []
    return status.get("reason"), sorted({f"{cause.get('field', '')}: {cause.get('reason', '')}" for cause in causes})


def judge(theirs, ours, ignored=lambda difference: False):
    """Returns the verdict and its details. The wording of messages and warnings is not compared."""
    if theirs.ok != ours.ok:
        return (ACCEPTED if ours.ok else REFUSED), []
    if theirs.code != ours.code:
        return "other: status code", []
    if not theirs.ok:
        (their_reason, their_causes), (our_reason, our_causes) = refusal(theirs), refusal(ours)
        if their_reason != our_reason:
            return "other: status code", [("reason", their_reason, our_reason)]
        if their_causes != our_causes:
            return "other: causes", [("causes", [cause for cause in their_causes if cause not in our_causes],
                                      [cause for cause in our_causes if cause not in their_causes])]
        return SAME, []
    found = [difference for difference in differences(normal(theirs.body), normal(ours.body)) if not ignored(difference)]
    if found:
        values = [pair for path, *pair in found if ".managedFields" not in path]
        only_empty = all(value in (ABSENT, None, "", 0, [], {}) for pair in values for value in pair)
        return "other: " + ("managedFields" if not values else "empty or absent" if only_empty else "body"), found
    their_warnings, our_warnings = ([text for text in answer.warnings if not ignored(("warning", text, text))] for answer in (theirs, ours))
    if len(their_warnings) != len(our_warnings):
        return "other: warnings", [("warnings", their_warnings, our_warnings)]
    return SAME, []
