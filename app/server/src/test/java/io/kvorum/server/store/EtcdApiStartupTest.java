package io.kvorum.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.controlplane.EtcdApiStartup;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.config.ServerConfigReader;
import io.kvorum.server.config.Settings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdApiStartupTest {
    @TempDir
    private Path directory;

    @Test
    void metricsAreExposedOnlyWhenConfigured() {
        var local = new InetSocketAddress("127.0.0.1", 2381);

        assertThat(healthAddresses(config())).containsExactly(local);
        assertThat(healthAddresses(config("--etcd-expose-metrics")))
                .containsExactly(local, new InetSocketAddress("192.0.2.7", 2381));
    }

    private static List<InetSocketAddress> healthAddresses(ServerConfig config) {
        return EtcdApiStartup.healthAddresses(
                config.node().address(), config.listener().exposesStoreMetrics());
    }

    private ServerConfig config(String... flags) {
        return ServerConfigReader.read(
                Settings.merge(
                        OptionTable.server(),
                        List.of(flags),
                        Map.of(),
                        new ConfigurationFiles(directory.resolve("none"))),
                new HostInfo("box", () -> "192.0.2.7", () -> "0123abcd"));
    }
}
