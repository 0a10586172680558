package io.kvorum.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.datastore.MigrationRequest;
import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.model.OperatorError;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.ConfigurationProblems;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatastoreSelectionTest {
    private static final String POSTGRES = "--datastore-endpoint=postgres://user:pass@db:5432/k3s";

    @TempDir
    private Path directory;

    @Test
    void singleServerDefaultsToSqlite() {
        assertThat(chosen()).contains("SQLite");
        assertThat(chosen("--cluster-init")).isEmpty();
        assertThat(chosen("--server=https://10.0.0.1:6443")).isEmpty();
        assertThat(chosen("--datastore-endpoint=sqlite")).contains("SQLite");
        assertThat(chosen("--datastore-endpoint=sqlite:///data/state.db?_journal=WAL"))
                .contains("SQLite");
        assertThat(chosen(POSTGRES)).contains("PostgreSQL");
        assertThat(chosen("--datastore-endpoint=mysql://user:pass@tcp(db:3306)/k3s"))
                .contains("MySQL");
        assertThat(chosen("--datastore-endpoint=https://a:2379,https://b:2379")).contains("external etcd");
    }

    @Test
    void existingEmbeddedEtcdOverridesTheFlags() throws IOException {
        write("db/etcd/member/wal/log");
        write("db/state.db");

        assertThat(chosen(POSTGRES)).isEmpty();
        assertThat(chosen()).isEmpty();
    }

    @Test
    void k3sSqliteFileIsUsedUnlessAFlagSelectsEtcd() throws IOException {
        write("db/state.db");

        assertThat(chosen()).contains("SQLite");
        assertThat(chosen("--cluster-init")).isEmpty();
        assertThat(chosen("--server=https://10.0.0.1:6443")).isEmpty();
        assertThat(chosen(POSTGRES)).contains("PostgreSQL");
    }

    @Test
    void serverWithItsOwnClusterIgnoresTheServerFlag() throws IOException {
        write("db/state.db");
        write("db/server/cluster-id");

        assertThat(chosen("--server=https://10.0.0.1:6443")).contains("SQLite");
        new MigrationRequest(directory.resolve("server")).order();
        assertThat(chosen("--server=https://10.0.0.1:6443")).isEmpty();
        assertThat(SelectedDatastore.toMove(
                        config("--server=https://10.0.0.1:6443").datastoreSettings()))
                .isPresent();
    }

    @Test
    void sqliteIsMigratedToEtcdWhenAnotherServerJoins() throws IOException {
        String elsewhere = "--datastore-endpoint=sqlite://" + directory.resolve("server/other.db");
        write("db/state.db");
        write("other.db");
        new MigrationRequest(directory.resolve("server")).order();

        assertThat(chosen()).isEmpty();
        assertThat(chosen(elsewhere)).isEmpty();
        assertThat(chosen(POSTGRES)).contains("PostgreSQL");
    }

    @Test
    void aServerThatDeletedItsEtcdToJoinAgainDoesNotFallBackToAnOldSqliteFile() throws IOException {
        write("db/state.db");
        Files.writeString(directory.resolve("server/cluster"), "00000000000000aa\nhttps://10.0.0.2:6443\n");

        assertThat(chosen()).isEmpty();
        assertThat(chosen(POSTGRES)).isEmpty();
    }

    @Test
    void serverWithoutItsEndpointCreatesNoNewCluster() throws IOException {
        write("db/server/datastore");

        for (String[] flags : List.of(new String[0], new String[] {"--cluster-init"})) {
            assertThatThrownBy(() -> chosen(flags))
                    .isInstanceOf(OperatorError.class)
                    .hasMessageContaining("--datastore-endpoint")
                    .hasMessageContaining("db/server/datastore");
        }
        assertThat(chosen(POSTGRES)).contains("PostgreSQL");
        assertThat(chosen("--server=https://10.0.0.1:6443")).isEmpty();
        write("db/etcd/member/wal/log");
        assertThat(chosen()).isEmpty();
    }

    @Test
    void etcdAlongsideASqliteClusterIsRejectedUnlessMigratedFromIt() throws IOException {
        write("db/state.db");
        write("db/server/cluster-id");
        write("db/etcd/member/wal/log");
        assertThatThrownBy(this::chosen).hasMessageContainingAll("two clusters", "state.db", "db/etcd");

        write("db/etcd/moved");
        assertThat(chosen()).isEmpty();
    }

    @Test
    void unknownEndpointIsRejectedWithoutShowingItsPassword() {
        assertThatThrownBy(() -> chosen("--datastore-endpoint=postgras://user:pass@db/k3s"))
                .isInstanceOf(ConfigurationProblems.class)
                .hasMessageContaining("--datastore-endpoint: unsupported datastore")
                .hasMessageNotContaining("pass@");
    }

    private void write(String name) throws IOException {
        Path file = directory.resolve("server").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "x");
    }

    private Optional<String> chosen(String... flags) {
        return SelectedDatastore.of(config(flags).datastoreSettings()).map(SelectedDatastore::name);
    }

    private ServerConfig config(String... flags) {
        List<String> all = new ArrayList<>(List.of("--data-dir", directory.toString()));
        all.addAll(List.of(flags));
        return ServerConfigReader.read(
                Settings.merge(OptionTable.server(), all, Map.of(), new ConfigurationFiles(directory.resolve("none"))),
                new HostInfo("box", () -> "127.0.0.1", () -> "0123abcd"));
    }
}
