package io.kvorum.controllers.manager;

import java.util.Optional;
import java.util.stream.Stream;

/** A controller that can be disabled, with its current and its older name in upstream's {@code --controllers}. */
public enum OptionalController {
    SERVICE_ACCOUNT("serviceaccount-controller", "serviceaccount"),
    SERVICE_ACCOUNT_TOKEN("serviceaccount-token-controller", "serviceaccount-token"),
    ROOT_CA("root-ca-certificate-publisher-controller", "root-ca-cert-publisher"),
    CSR_APPROVING("certificatesigningrequest-approving-controller", "csrapproving"),
    CSR_SIGNING("certificatesigningrequest-signing-controller", "csrsigning"),
    CSR_CLEANER("certificatesigningrequest-cleaner-controller", "csrcleaner"),
    NAMESPACE("namespace-controller", "namespace"),
    GARBAGE_COLLECTOR("garbage-collector-controller", "garbagecollector"),
    REPLICA_SET("replicaset-controller", "replicaset"),
    REPLICATION("replicationcontroller-controller", "replicationcontroller"),
    DEPLOYMENT("deployment-controller", "deployment"),
    JOB("job-controller", "job"),
    TTL_AFTER_FINISHED("ttl-after-finished-controller", "ttl-after-finished"),
    CRON_JOB("cronjob-controller", "cronjob"),
    DAEMON_SET("daemonset-controller", "daemonset"),
    STATEFUL_SET("statefulset-controller", "statefulset"),
    DISRUPTION("disruption-controller", "disruption"),
    ROLE_AGGREGATION("clusterrole-aggregation-controller", "clusterrole-aggregation"),
    ENDPOINTS("endpoints-controller", "endpoint"),
    ENDPOINT_SLICE("endpointslice-controller", "endpointslice"),
    ENDPOINT_MIRRORING("endpointslice-mirroring-controller", "endpointslicemirroring"),
    NODE_IPAM("node-ipam-controller", "nodeipam"),
    TAINT_EVICTION("taint-eviction-controller", ""),
    POD_GC("pod-garbage-collector-controller", "podgc"),
    VOLUME_BINDER("persistentvolume-binder-controller", "persistentvolume-binder"),
    EPHEMERAL_VOLUME("ephemeral-volume-controller", "ephemeral-volume"),
    RESOURCE_CLAIM("resourceclaim-controller", "resource-claim-controller"),
    ATTACH_DETACH("persistentvolume-attach-detach-controller", "attachdetach"),
    PVC_PROTECTION("persistentvolumeclaim-protection-controller", "pvc-protection"),
    PV_PROTECTION("persistentvolume-protection-controller", "pv-protection"),
    ATTRIBUTES_CLASS_PROTECTION("volumeattributesclass-protection-controller", ""),
    SERVICE_CIDR("service-cidr-controller", ""),
    AUTOSCALER("horizontal-pod-autoscaler-controller", "horizontalpodautoscaling"),
    PULL_FAILURE("pull-failure-controller", ""),
    REPLICA_SPREAD("replica-spread-controller", ""),
    /** Has no name, because in K3s it belongs to the cloud controller manager. */
    LOAD_BALANCER_CLEANUP("", "");

    private final String upstreamName;
    private final String alias;

    OptionalController(String upstreamName, String alias) {
        this.upstreamName = upstreamName;
        this.alias = alias;
    }

    public static Optional<OptionalController> named(String name) {
        return Stream.of(values())
                .filter(each -> !name.isEmpty() && (each.upstreamName.equals(name) || each.alias.equals(name)))
                .findFirst();
    }
}
