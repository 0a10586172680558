package io.kvorum.localpath;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.kvorum.client.volume.LocalPathConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MovedStoragePathTest {
    @TempDir
    private Path directory;

    private String storageIn(String dataDirectory) throws IOException {
        Files.createDirectories(directory.resolve(dataDirectory + "/server/tls"));
        return directory.resolve(dataDirectory + "/storage").toString();
    }

    /** Returns the ConfigMap with this default path, as server h1 leaves it before the move. */
    private ConfigMap configWith(String path) throws IOException {
        String json = "{\"nodePathMap\":[{\"node\":\"DEFAULT_PATH_FOR_NON_LISTED_NODES\",\"paths\":[\"%s\"]}]}"
                .formatted(path);
        return new MovedStoragePath("h1", storageIn("old"))
                .update(new ConfigMapBuilder()
                        .withNewMetadata()
                        .endMetadata()
                        .addToData(LocalPathConfig.FILE, json)
                        .build());
    }

    @Test
    void onlyTheMovedServerGetsTheNewPath() throws IOException {
        ConfigMap config = configWith(storageIn("old"));
        for (String name : List.of("new", "newer")) {
            config = new MovedStoragePath("h1", storageIn(name)).update(config);

            var entries = LocalPathConfig.parse(config).path("nodePathMap");
            assertThat(StoragePaths.ofNode(entries, "h1")).contains(List.of(storageIn(name)));
            assertThat(StoragePaths.ofNode(entries, "h2")).contains(List.of(storageIn("old")));
        }
    }

    @Test
    void pathOfAnAdministratorIsKept() throws IOException {
        ConfigMap config = configWith("/mnt/volumes");

        assertThat(new MovedStoragePath("h1", storageIn("new")).update(config)).isEqualTo(config);
    }

    @Test
    void leaderWithAnotherDataDirectoryChangesNothing() throws IOException {
        ConfigMap config = configWith(storageIn("old"));

        assertThat(new MovedStoragePath("h2", storageIn("other")).update(config))
                .isEqualTo(config);
    }
}
