package io.kvorum.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.membership.EtcdMemberManager;
import io.kvorum.membership.StoreOrigin;
import io.kvorum.server.config.ConfigurationFiles;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreOriginTest {
    private static final String JOIN = "--server=https://10.0.0.1:6443";

    @TempDir
    private Path directory;

    @Test
    void emptyServerCreatesAClusterUnlessConfiguredToJoin() {
        assertThat(origin(config("--cluster-init"))).isEqualTo(StoreOrigin.NOTHING);
        assertThat(origin(config(JOIN))).isEqualTo(StoreOrigin.CLUSTER);
        assertThat(origin(config(JOIN, "--cluster-init"))).isEqualTo(StoreOrigin.CLUSTER);
    }

    @Test
    void serverThatHasVotedStartsFromDiskRegardlessOfFlags() throws IOException {
        writeLog();
        StoreOrigin.markVoted(directory.resolve("server/db/etcd"));

        assertThat(origin(config("--cluster-init"))).isEqualTo(StoreOrigin.DISK);
        assertThat(origin(config(JOIN))).isEqualTo(StoreOrigin.DISK);
    }

    @Test
    void onlyMemberStartsFromDiskWithoutItsMarkerFile() throws IOException {
        writeLog();
        Files.writeString(directory.resolve("server/cluster"), "00000000000000aa\n\n");
        Path clusterId = Files.writeString(directory.resolve("server/db/etcd/cluster-id"), "00000000000000aa\n");
        assertThat(origin(config(JOIN))).isEqualTo(StoreOrigin.DISK);

        Files.writeString(clusterId, "00000000000000bb\n");
        assertThat(origin(config(JOIN))).as("it is joining another cluster").isEqualTo(StoreOrigin.CLUSTER);
    }

    @Test
    void interruptedJoinIsResumed() throws IOException {
        writeLog();

        assertThat(origin(config(JOIN))).isEqualTo(StoreOrigin.CLUSTER);
    }

    @Test
    void serverThatLostItsDataRejoinsInsteadOfCreatingACluster() throws IOException {
        Path memory = directory.resolve("server/cluster");
        Files.createDirectories(memory.getParent());
        Files.writeString(memory, "00000000000000aa\nhttps://10.0.0.2:6443\n");
        assertThat(origin(config("--cluster-init"))).isEqualTo(StoreOrigin.CLUSTER);

        Files.writeString(memory, "00000000000000aa\n\n");
        assertThat(origin(config("--cluster-init"))).as("it was alone").isEqualTo(StoreOrigin.NOTHING);
    }

    @Test
    void nodeNameIsParsedFromTheMemberName() {
        assertThat(EtcdMemberManager.nodeOf("edge-1-01020304")).isEqualTo("edge-1");
    }

    private static StoreOrigin origin(ServerConfig config) {
        return StoreOrigin.of(config.serverDirectory(), config.cluster().joins());
    }

    private void writeLog() throws IOException {
        Path log = directory.resolve("server/db/etcd/member/wal/log");
        Files.createDirectories(log);
    }

    private ServerConfig config(String... flags) {
        List<String> all = new ArrayList<>(List.of("--data-dir", directory.toString()));
        all.addAll(List.of(flags));
        return ServerConfigReader.read(
                Settings.merge(OptionTable.server(), all, Map.of(), new ConfigurationFiles(directory.resolve("none"))),
                new HostInfo("box", () -> "127.0.0.1", () -> "0123abcd"));
    }
}
