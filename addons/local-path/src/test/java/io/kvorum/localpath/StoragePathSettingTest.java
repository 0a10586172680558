package io.kvorum.localpath;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ManagedFieldsEntry;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.Json;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.volume.LocalPathConfig;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoragePathSettingTest {
    private static final String DEFAULT = "/var/lib/rancher/k3s/storage";
    private static final StoragePathSetting SSD = new StoragePathSetting("h1", "/mnt/ssd", true);

    @AutoClose
    private final KubernetesClient client = Clients.inProcess(new MemoryApi(InstantSource.system()), List.of());

    private final ObjectApi api = new ObjectApi(client);
    private final StoragePaths paths = new StoragePaths(api, DEFAULT);

    @BeforeEach
    void createNamespace() {
        api.create(new NamespaceBuilder()
                .withNewMetadata()
                .withName("kube-system")
                .endMetadata()
                .build());
    }

    /** Returns the first ConfigMap, whose file this field manager has written. */
    private ConfigMapBuilder writtenBy(String manager) {
        String entry = "{\"manager\":\"%s\",\"fieldsV1\":{\"f:data\":{\"f:config.json\":{}}}}".formatted(manager);
        return new ConfigMapBuilder(paths.first())
                .editMetadata()
                .withManagedFields(Json.read(entry, ManagedFieldsEntry.class))
                .endMetadata();
    }

    private String pathOfNewVolume() {
        return paths.of("h2", "pvc-1", LocalPathClass.make());
    }

    @Test
    void newVolumesFollowTheFlagAndExistingOnesStayKnown() {
        api.create(writtenBy(StoragePathSetting.MANAGER).build());

        SSD.apply(api);
        new StoragePathSetting("h1", "/mnt/nvme", true).apply(api);

        assertThat(pathOfNewVolume()).isEqualTo("/mnt/nvme");
        assertThat(LocalPathConfig.paths(
                        api.find(ConfigMap.class, LocalPathConfig.KEY).orElseThrow()))
                .containsExactlyInAnyOrder("/mnt/nvme", "/mnt/ssd", DEFAULT);
    }

    @Test
    void configMapOfK3sFollowsTheFlag() {
        api.create(writtenBy("deploy@h1")
                .editMetadata()
                .addToAnnotations("objectset.rio.cattle.io/owner-name", "local-storage")
                .endMetadata()
                .build());

        SSD.apply(api);

        assertThat(pathOfNewVolume()).isEqualTo("/mnt/ssd");
        assertThat(SSD.difference(api)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kubectl-edit", "k3s-manifests", "deploy@h1"})
    void editedConfigMapIsKeptAndReported(String manager) {
        api.create(writtenBy(manager).build());

        SSD.apply(api);

        assertThat(pathOfNewVolume()).isEqualTo(DEFAULT);
        assertThat(SSD.difference(api)).get().asString().contains("/mnt/ssd", DEFAULT);
        assertThat(new StoragePathSetting("h1", "/other/storage", false).difference(api))
                .isEmpty();
    }

    @Test
    void entryOfAnAdministratorIsKeptAfterAServerHasRewrittenTheFile() {
        String json = "{\"nodePathMap\":[{\"node\":\"h2\",\"paths\":[\"/mnt/own\"]}]}";
        api.create(writtenBy(StoragePathSetting.MANAGER)
                .addToData(LocalPathConfig.FILE, json)
                .build());

        SSD.apply(api);

        assertThat(pathOfNewVolume()).isEqualTo("/mnt/own");
    }

    @Test
    void onlyTheServerThatHadTheFlagRestoresTheDefault() {
        api.create(writtenBy(StoragePathSetting.MANAGER).build());
        SSD.apply(api);
        var other = new StoragePathSetting("h2", DEFAULT, false);

        other.apply(api);
        assertThat(pathOfNewVolume()).isEqualTo("/mnt/ssd");
        assertThat(other.difference(api)).isPresent();

        new StoragePathSetting("h1", DEFAULT, false).apply(api);
        assertThat(pathOfNewVolume()).isEqualTo(DEFAULT);
        assertThat(other.difference(api)).isEmpty();
    }
}
