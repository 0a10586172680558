package io.kvorum.localpath;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ManagedFieldsEntryBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.kvorum.client.ObjectApi;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ownership of the StorageClass local-path when K3s or a user has installed another provisioner. */
@Timeout(60)
class K3sProvisionerTest {
    @AutoClose
    private final StorageCluster cluster = new StorageCluster();

    private final ObjectApi api = cluster.api;

    @Test
    void theProvisionerFromAK3sSnapshotIsReplaced() {
        api.create(deployment("local-path-provisioner", "local-storage"));
        api.create(deployment("other", "local-storage"));

        settle();

        assertThat(deployments()).containsExactly("other");
        api.create(deployment("local-path-provisioner", "somebody"));
        settle();
        assertThat(deployments()).hasSize(2);
    }

    @Test
    void theProvisionerThatAnEarlierVersionAppliedFromK3sFilesIsReplaced() {
        api.create(new DeploymentBuilder()
                .withNewMetadata()
                .withNamespace("kube-system")
                .withName("local-path-provisioner")
                .withManagedFields(new ManagedFieldsEntryBuilder()
                        .withManager("k3s-manifests")
                        .withOperation("Apply")
                        .build())
                .endMetadata()
                .build());

        settle();

        assertThat(deployments()).isEmpty();
    }

    /** A file {@code local-storage.yaml.skip} prevents the installation, but does not remove an existing one. */
    @Test
    void theClassOfAThirdPartyProvisionerIsNotManaged() {
        eventually(() -> assertThat(LocalStorage.isThere(cluster.client)).isTrue());

        api.create(deployment("local-path-provisioner", "somebody"));

        assertThat(LocalStorage.isThere(cluster.client)).isFalse();
    }

    /** Installed as its project documents, in a separate namespace. */
    @Test
    void storageClassOfAProvisionerInAnotherNamespaceIsNotManaged() {
        eventually(() -> assertThat(LocalStorage.isThere(cluster.client)).isTrue());

        api.delete(api.find(ConfigMap.class, StoragePaths.CONFIG).orElseThrow(), ObjectApi.Dependents.BACKGROUND);

        assertThat(LocalStorage.isThere(cluster.client)).isFalse();
    }

    /** Runs the leader's startup step. */
    private void settle() {
        new LocalStorageSetup(api, new StoragePaths(api, "/data/volumes")).settle();
    }

    /** The names of all Deployments. */
    private List<String> deployments() {
        return cluster.client.apps().deployments().inNamespace("kube-system").list().getItems().stream()
                .map(found -> found.getMetadata().getName())
                .toList();
    }

    private static Deployment deployment(String name, String addon) {
        return new DeploymentBuilder()
                .withNewMetadata()
                .withNamespace("kube-system")
                .withName(name)
                .addToAnnotations("objectset.rio.cattle.io/owner-name", addon)
                .endMetadata()
                .build();
    }
}
