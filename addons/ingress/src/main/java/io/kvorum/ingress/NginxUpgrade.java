package io.kvorum.ingress;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.LabelSelectors;
import io.kvorum.client.objects.PodState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Replaces the nginx ingress of earlier releases without closing a port. On each node, the nginx pod keeps serving its last routes until
 * Traefik is ready there. Traefik may become ready only after the node's upgrade has provided the Traefik image. Not thread-safe.
 */
final class NginxUpgrade {
    private static final ObjectKey ROUTES = new ObjectKey(Names.NAMESPACE, "ingress-routes");
    private static final Map<String, String> LABELS =
            Map.of(Names.NAME_LABEL, Names.TRAEFIK, Names.MANAGER_LABEL, Names.KVORUM);
    /** The pod labels of the first releases. The new Service cannot select these pods. */
    private static final Map<String, String> OLDEST_LABELS = Map.of(Names.NAME_LABEL, "ingress");

    static final Duration STALL_REPORT_INTERVAL = Duration.ofMinutes(5);
    /** nginx closes its ports as soon as it is stopped, and nodes do not report when they have removed it from their rules. */
    static final Duration DRAIN = Duration.ofSeconds(5);

    private final ObjectApi api;
    private final LongSupplier nanoTime;
    private long reportedAt;
    private OptionalLong replacedAt = OptionalLong.empty();

    NginxUpgrade(ObjectApi api, LongSupplier nanoTime) {
        this.api = api;
        this.nanoTime = nanoTime;
        this.reportedAt = nanoTime.getAsLong();
    }

    /** Returns true once per interval, when the stalled upgrade should be reported. Called while the upgrade is pending. */
    boolean isStallReportDue() {
        long now = nanoTime.getAsLong();
        if (now - reportedAt < STALL_REPORT_INTERVAL.toNanos()) {
            return false;
        }
        reportedAt = now;
        return true;
    }

    boolean isPending() {
        return api.findAt(ApiResource.of(Secret.class).path(ROUTES))
                .filter(Names::isOwned)
                .isPresent();
    }

    /**
     * Deletes the nginx Deployment but keeps its pods, because the selector of a Deployment cannot change. Returns true once the
     * Deployment is gone.
     */
    boolean releaseDeployment() {
        Optional<Deployment> deployment = api.find(Deployment.class, Names.KEY)
                .filter(found -> !found.getSpec().getSelector().getMatchLabels().containsKey(Names.INSTANCE_LABEL));
        deployment.ifPresent(found -> api.delete(found, ObjectApi.Dependents.ORPHAN));
        return deployment.isEmpty();
    }

    /** True while the Service must keep its old selector. */
    boolean holdsService() {
        return !replicaSets(OLDEST_LABELS).isEmpty() && !isTraefikAvailable();
    }

    /** Labels the nginx pods so that the new Service selects only those on nodes without a ready Traefik pod. */
    void route(List<Pod> pods) {
        Set<String> served = pods.stream()
                .filter(pod -> TraefikController.isTraefik(pod) && PodState.isReady(pod))
                .map(pod -> pod.getSpec().getNodeName())
                .collect(Collectors.toSet());
        for (Pod pod : pods) {
            Map<String, String> labels = pod.getMetadata().getLabels();
            boolean isNeeded = !served.contains(pod.getSpec().getNodeName());
            if (LabelSelectors.matches(LABELS, labels) && isNeeded != labels.containsKey(Names.INSTANCE_LABEL)) {
                ObjectNode patch = Json.object();
                patch.withObject("/metadata/labels").put(Names.INSTANCE_LABEL, isNeeded ? Names.INSTANCE : null);
                api.mergePatch(Pod.class, ObjectKey.of(pod), patch.toString());
            }
        }
    }

    boolean isTraefikAvailable() {
        return Stream.of("Deployment", "DaemonSet")
                .flatMap(kind ->
                        api.findAt(Manifest.of("apps/v1", kind, Names.TRAEFIK).path()).stream())
                .anyMatch(workload -> {
                    JsonNode status = workload.path("status");
                    int wanted = workload.path("spec")
                            .path("replicas")
                            .asInt(status.path("desiredNumberScheduled").asInt(0));
                    int ready = status.path("readyReplicas")
                            .asInt(status.path("numberReady").asInt(0));
                    return ready >= Math.max(1, wanted);
                });
    }

    /** Returns true once Traefik has served in place of nginx for the drain period. */
    boolean isDrained(boolean isReplaced) {
        long now = nanoTime.getAsLong();
        replacedAt = isReplaced ? OptionalLong.of(replacedAt.orElse(now)) : OptionalLong.empty();
        return now - replacedAt.orElse(now) >= DRAIN.toNanos();
    }

    /**
     * Deletes the nginx ReplicaSets and the Secret with the nginx routes. The Secret is deleted last, because it shows that the upgrade
     * is pending.
     */
    void removeNginx() {
        Stream.of(LABELS, OLDEST_LABELS)
                .flatMap(labels -> replicaSets(labels).stream())
                .forEach(set -> api.delete(set, ObjectApi.Dependents.BACKGROUND));
        api.find(Secret.class, ROUTES).ifPresent(secret -> api.delete(secret, ObjectApi.Dependents.BACKGROUND));
    }

    private List<ReplicaSet> replicaSets(Map<String, String> labels) {
        return api
                .client()
                .apps()
                .replicaSets()
                .inNamespace(Names.NAMESPACE)
                .withLabels(labels)
                .list()
                .getItems()
                .stream()
                .filter(set -> set.getMetadata().getName().startsWith(Names.TRAEFIK + "-"))
                .toList();
    }
}
