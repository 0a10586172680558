package io.kvorum.helmcontroller;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBindingBuilder;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;

/** What a chart's Job needs beside itself: files to read, and an account that may do everything, as a chart may hold anything. */
record ChartAccess(ObjectApi api) {
    void grant(Chart chart) {
        // that of a deleted chart of this name would soon be collected as garbage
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

    /** The rest goes with the HelmChart, which owns it. */
    void revoke(Chart chart) {
        api.find(ClusterRoleBinding.class, ObjectKey.ofCluster(binding(chart)))
                .ifPresent(found -> api.delete(found, ObjectApi.Dependents.BACKGROUND));
    }

    /** What is gone from a file must be gone from the object too, which an update of the whole object sees to. */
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
