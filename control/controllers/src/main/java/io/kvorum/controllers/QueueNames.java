package io.kvorum.controllers;

import static java.util.Map.entry;

import java.util.Map;

/** Maps a controller's name to the name of the equivalent work queue in upstream, which dashboards select by. Stateless. */
final class QueueNames {
    /** Controllers that are not listed have upstream's queue name, or no equivalent queue. */
    private static final Map<String, String> UPSTREAM = Map.ofEntries(
            entry("apiservice-availability", "RemoteAvailabilityController"),
            entry("clusterrole-aggregation", "ClusterRoleAggregator"),
            entry("csrapproving", "certificate"),
            entry("csrsigning", "certificate"),
            entry("endpoints", "endpoint"),
            entry("endpointslice", "endpoint_slice"),
            entry("endpointslicemirroring", "endpoint_slice_mirroring"),
            entry("ephemeral-volume", "ephemeral_volume"),
            entry("job-tracking-finalizer", "job_orphan_pod"),
            entry("nodelifecycle", "node_lifecycle_controller"),
            entry("persistentvolume-binder", "claims"),
            entry("persistentvolume-phases", "volumes"),
            entry("pv-protection", "pvprotection"),
            entry("pvc-protection", "pvcprotection"),
            entry("replicationcontroller", "replicationmanager"),
            entry("resourceclaim-reservations", "resource_claim"),
            entry("resourceclaim-templates", "resource_claim"),
            entry("root-ca", "root_ca_cert_publisher"),
            entry("service-cidrs", "ipaddresses"),
            entry("service-lb-cleanup", "service"),
            entry("serviceaccount-token", "serviceaccount_tokens_service"),
            entry("stale-disruption", "stale_pod_disruption"),
            entry("taint-eviction", "noexec_taint_pod"),
            entry("ttl-after-finished", "ttl_jobs_to_delete"),
            entry("vac-protection", "vacprotection"));

    private QueueNames() {}

    static String of(String controller) {
        return UPSTREAM.getOrDefault(controller, controller);
    }
}
