package io.kvorum.helmcontroller;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBindingBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;

/**
 * Manages the objects that a chart's Job needs: its input files, and a cluster-admin ServiceAccount, because a chart may contain any
 * object.
 */
record ChartAccess(ObjectApi api) {
    void grant(Chart chart) {
        // the ServiceAccount of a deleted chart with this name would soon be garbage-collected
        replace(new ServiceAccountBuilder()
                .withNewMetadata()
                .withNamespace(chart.key().namespace())
                .withName(ChartJob.account(chart))
                .withOwnerReferences(ChartJob.owner(chart))
                .endMetadata()
                .withAutomountServiceAccountToken(true)
                .build());
        api.createIfAbsent(new ClusterRoleBindingBuilder()
                .withNewMetadata()
                .withName(binding(chart))
                .endMetadata()
                .withNewRoleRef("rbac.authorization.k8s.io", "ClusterRole", "cluster-admin")
                .addNewSubject()
                .withKind("ServiceAccount")
                .withNamespace(chart.key().namespace())
                .withName(ChartJob.account(chart))
                .endSubject()
                .build());
    }

    private static String binding(Chart chart) {
        return "helm-%s-%s".formatted(chart.key().namespace(), chart.name());
    }

    /** Revokes the permissions of the chart's Job. The Job's other objects are garbage-collected with the HelmChart, which owns them. */
    void revoke(Chart chart) {
        api.find(ClusterRoleBinding.class, ObjectKey.ofCluster(binding(chart)))
                .ifPresent(found -> api.delete(found, ObjectApi.Dependents.BACKGROUND));
    }

    /** Updates the whole object, so that removed keys are removed from it too. */
    void replace(HasMetadata object) {
        if (!api.createIfAbsent(object)) {
            api.update(object);
        }
    }

    boolean isEnding(String namespace) {
        return api.find(Namespace.class, ObjectKey.ofCluster(namespace))
                .filter(found -> found.getMetadata().getDeletionTimestamp() == null)
                .isEmpty();
    }
}
