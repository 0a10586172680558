"""Deletion, its options and finalizers."""
import json

from api.pair import MERGE
from api.protocol.objects import DEPLOYMENT, DRY, MAPS, config_map, names, pod_spec


def deletions(pair):
    def left(answer):
        metadata = answer.body["metadata"]
        return [answer.body["kind"], answer.body.get("details"), [metadata.get(name) for name in ("finalizers", "deletionGracePeriodSeconds", "generation")]]

    for options in ({}, {"propagationPolicy": "Foreground"}, {"propagationPolicy": "Orphan"}, {"propagationPolicy": "Other"}, {"orphanDependents": True},
                    {"orphanDependents": False}, {"orphanDependents": True, "propagationPolicy": "Orphan"}, {"gracePeriodSeconds": -1}, {"gracePeriodSeconds": "x"},
                    {"preconditions": {"uid": "other"}}, {"preconditions": {"resourceVersion": "1"}}, {"kind": "Pod", "apiVersion": "v1"}, {"more": 1}):
        pair.case(f"delete with {json.dumps(options)}", "DELETE", DEPLOYMENT, {**options, "dryRun": ["All"]}, view=left)
    for query in ("propagationPolicy=Foreground", "propagationPolicy=Other", "orphanDependents=true", "gracePeriodSeconds=x", "dryRun=x"):
        pair.case(f"delete ?{query}", "DELETE", f"{DEPLOYMENT}{DRY}&{query}", view=left)
    for query in ("labelSelector=odd", "fieldSelector=metadata.name=m1", "labelSelector=set&limit=2", "labelSelector=none", "labelSelector=("):
        pair.case(f"delete collection ?{query}", "DELETE", f"{MAPS}{DRY}&{query}", view=names)
    for name in ("default", "kube-system", "kube-public", "none"):
        pair.case(f"delete namespace {name}", "DELETE", f"/api/v1/namespaces/{name}{DRY}")
    pair.case("delete a system priority class", "DELETE", "/apis/scheduling.k8s.io/v1/priorityclasses/system-node-critical" + DRY)
    pair.store(config_map("held", finalizers=["example.com/hold"]))
    pair.case("delete what is held", "DELETE", MAPS + "/held")
    pair.case("delete it again", "DELETE", MAPS + "/held")
    pair.case("create what is being deleted", "POST", MAPS, config_map("held"))
    for metadata in ({"finalizers": ["example.com/hold", "example.com/more"]}, {"deletionTimestamp": None}, {"deletionGracePeriodSeconds": 5}, {"finalizers": None}):
        pair.case(f"patch what is being deleted {metadata}", "PATCH", MAPS + "/held", {"metadata": metadata}, MERGE)
    pair.case("get what was let go", "GET", MAPS + "/held")
    job = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "one"},
           "spec": {"suspend": True, "template": {"spec": {**pod_spec(), "restartPolicy": "Never"}}}}
    pair.store(job)
    for query in ("", "propagationPolicy=Background", "orphanDependents=true"):
        pair.case(f"delete a Job ?{query}", "DELETE", f"{pair.path(job)}{DRY}&{query}", view=left)
        pair.case(f"delete Jobs ?{query}", "DELETE", f"{pair.collection(job)}{DRY}&{query}", view=names)
    pair.store(config_map("held", finalizers=["example.com/hold"]))
    for options in ({"orphanDependents": False, "dryRun": ["All"]}, {"dryRun": ["x"]}, {"gracePeriodSeconds": 30, "dryRun": ["All"]}):
        pair.case(f"delete what is held with {options}", "DELETE", MAPS + "/held", options, view=left)
    for query in ("uid=other", "resourceVersion=1", "fieldValidation=x"):
        pair.case(f"delete ?{query}", "DELETE", f"{DEPLOYMENT}{DRY}&{query}", view=left)
