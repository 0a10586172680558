package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class NamespaceTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void namespaceGetsItsServiceAccountAndRootCaAndBothAreRecreated() {
        cluster.namespace("team");
        eventually(() -> {
            assertThat(api.find(ServiceAccount.class, new ObjectKey("team", "default")))
                    .isPresent();
            assertThat(api.find(ConfigMap.class, new ObjectKey("team", "kube-root-ca.crt"))
                            .orElseThrow()
                            .getData())
                    .containsEntry("ca.crt", TestCluster.AUTHORITY);
        });
        ServiceAccount account =
                api.find(ServiceAccount.class, new ObjectKey("team", "default")).orElseThrow();
        api.delete(account, ObjectApi.Dependents.BACKGROUND);
        eventually(() -> assertThat(api.find(ServiceAccount.class, new ObjectKey("team", "default"))
                        .orElseThrow()
                        .getMetadata()
                        .getUid())
                .isNotEqualTo(account.getMetadata().getUid()));
    }

    @Test
    void terminatingNamespaceIsEmptiedAndRemoved() {
        cluster.namespace("team");
        eventually(() -> assertThat(api.find(ServiceAccount.class, new ObjectKey("team", "default")))
                .isPresent());
        Deployment deployment = cluster.deployment("web", 2, "image:1");
        deployment.getMetadata().setNamespace("team");
        api.create(deployment);
        eventually(() -> assertThat(
                        cluster.client.pods().inNamespace("team").list().getItems())
                .hasSize(2));
        api.delete(
                api.find(Namespace.class, ObjectKey.ofCluster("team")).orElseThrow(), ObjectApi.Dependents.BACKGROUND);
        eventually(() -> assertThat(api.find(Namespace.class, ObjectKey.ofCluster("team")))
                .isEmpty());
        assertThat(cluster.client.pods().inNamespace("team").list().getItems()).isEmpty();
        assertThat(api.find(Deployment.class, new ObjectKey("team", "web"))).isEmpty();
    }
}
