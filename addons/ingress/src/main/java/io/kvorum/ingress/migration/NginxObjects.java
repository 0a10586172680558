package io.kvorum.ingress.migration;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.LabelSelectors;
import java.util.Map;
import java.util.stream.Stream;

/** The objects of the nginx ingress, which data of formats 1 and 2 contains. Stateless. */
public final class NginxObjects {
    private static final String NAMESPACE = "kube-system";
    private static final String NAME = "app.kubernetes.io/name";
    private static final String MANAGER = "app.kubernetes.io/managed-by";

    private NginxObjects() {}

    /**
     * Deletes the nginx workload, whose selector Traefik's Deployment cannot take over. The Secret with the routes is deleted last, because
     * it shows that this step is pending.
     */
    public static void remove(ObjectApi api) {
        api.find(Secret.class, new ObjectKey(NAMESPACE, "ingress-routes"))
                .filter(routes -> LabelSelectors.matches(
                        Map.of(MANAGER, "kvorum"), routes.getMetadata().getLabels()))
                .ifPresent(routes -> {
                    removeWorkload(api);
                    api.delete(routes, ObjectApi.Dependents.BACKGROUND);
                });
    }

    private static void removeWorkload(ObjectApi api) {
        api.find(Deployment.class, new ObjectKey(NAMESPACE, "traefik"))
                .filter(found ->
                        !found.getSpec().getSelector().getMatchLabels().containsKey("app.kubernetes.io/instance"))
                .ifPresent(found -> api.delete(found, ObjectApi.Dependents.BACKGROUND));
        // An unfinished replacement has left the ReplicaSets without their Deployment.
        var replicaSets = api.client().apps().replicaSets().inNamespace(NAMESPACE);
        Stream.of(Map.of(NAME, "traefik", MANAGER, "kvorum"), Map.of(NAME, "ingress"))
                .flatMap(labels -> replicaSets.withLabels(labels).list().getItems().stream())
                .filter(set -> set.getMetadata().getName().startsWith("traefik-"))
                .forEach(set -> api.delete(set, ObjectApi.Dependents.BACKGROUND));
    }
}
