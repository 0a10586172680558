package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.volume.LocalPathConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalPathRootsTest {
    private static final String VOLUME = "pvc-01234567-89ab-cdef-0123-456789abcdef_shop_data";

    private final LocalPathRoots roots = new LocalPathRoots(
            Path.of("/storage"),
            () -> Optional.of(new ConfigMapBuilder()
                    .withNewMetadata()
                    .addToAnnotations(LocalPathConfig.DEFAULT_PATH, "/default")
                    .endMetadata()
                    .addToData("config.json", "{\"nodePathMap\": [{\"paths\": [\"/mnt/ssd/\"]}]}")
                    .build()));

    @ParameterizedTest
    @ValueSource(strings = {"/storage", "/default", "/mnt/ssd"})
    void storagePathsAreAccepted(String root) throws IOException {
        roots.require(LocalPathDirectory.below(root, "shop/data"), true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/etc", "/mnt", "/mnt/ssd2", "/storage/pvc-1/link"})
    void otherPathsAreRejected(String root) {
        assertThatThrownBy(() -> roots.require(LocalPathDirectory.of(root, "pvc-1"), false))
                .hasMessageContaining("is not a storage path");
        assertThatThrownBy(() -> roots.require(LocalPathDirectory.of(root, VOLUME), true))
                .hasMessageContaining("is not a storage path");
    }

    @Test
    void aVolumeInAFormerStoragePathCanBeDeleted() throws IOException {
        roots.require(LocalPathDirectory.of("/former", VOLUME), false);
    }

    @Test
    void onlyTheStandardPathWorksWhileTheConfigMapIsUnreadable() throws IOException {
        var offline = new LocalPathRoots(Path.of("/storage"), () -> {
            throw new KubernetesClientException("forbidden");
        });

        offline.require(LocalPathDirectory.of("/storage", VOLUME), true);
        assertThatThrownBy(() -> offline.require(LocalPathDirectory.of("/mnt/ssd", VOLUME), true))
                .isInstanceOf(IOException.class);
    }
}
