package io.kvorum.kubelet.csi;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.kubelet.plugin.PluginServer;
import io.kvorum.kubelet.plugin.WireMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class PluginRegistryTest {
    private static final NodeInfo INFO =
            new NodeInfo("node-7", Optional.of(12), new TreeMap<>(Map.of("example.com/rack", "r1")));

    @TempDir
    Path folder;

    private final CsiDrivers drivers = new CsiDrivers();
    private final Held directory = new Held();
    private Instant now = Instant.EPOCH;
    private String nodeUid = "";
    private PluginRegistry registry;
    private PluginServer driver;

    private static final class Held implements CsiNodePublisher {
        final Map<String, NodeInfo> drivers = new TreeMap<>();
        boolean unreachable;
        boolean malformed;

        @Override
        public void add(String driver, NodeInfo info) {
            if (unreachable) {
                throw new KubernetesClientException("no server answers");
            }
            if (malformed) {
                throw new IllegalStateException("an annotation of the node is not JSON");
            }
            drivers.put(driver, info);
        }

        @Override
        public void remove(String driver) {
            drivers.remove(driver);
        }
    }

    @BeforeEach
    void aDriverThatNobodyKnows() throws Exception {
        registry = new PluginRegistry(
                Files.createDirectory(folder.resolve("plugins_registry")),
                List.of(new CsiPluginHandler(drivers, directory)),
                () -> nodeUid,
                () -> now);
        driver = new PluginServer(
                endpoint(),
                "csi.v1.Node",
                Map.of(
                        "NodeGetInfo",
                        _ -> WireMessage.EMPTY
                                .with(1, "node-7")
                                .with(2, 12)
                                .with(3, WireMessage.EMPTY.with(1, INFO.topology()))));
    }

    private Path endpoint() {
        return folder.resolve("plugins/disk/csi.sock");
    }

    @AfterEach
    void theDriverEnds() {
        driver.close();
    }

    private Registrar registrar(String type, String version) {
        return new Registrar(
                folder.resolve("plugins_registry/disk.example.com-reg.sock"),
                type,
                "disk.example.com",
                endpoint(),
                version);
    }

    @Test
    void aDriverIsRegisteredWithItsNodeInfo() {
        try (Registrar registrar = registrar("CSIPlugin", "1.0.0")) {
            registry.look();

            assertThat(directory.drivers).containsExactly(Map.entry("disk.example.com", INFO));
            assertThat(drivers.find("disk.example.com")).isPresent();
            assertThat(registrar.told).containsExactly("registered");

            registry.look();
            assertThat(registrar.told).hasSize(1);
        }
    }

    @Test
    void aDriverIsDeregisteredWhenItStopsAndRegisteredWhenItReturns() {
        Registrar first = registrar("CSIPlugin", "1.0.0");
        registry.look();
        first.close();
        registry.look();
        assertThat(directory.drivers).isEmpty();
        assertThat(drivers.find("disk.example.com")).isEmpty();

        try (Registrar second = registrar("CSIPlugin", "1.0.0")) {
            registry.look();
            assertThat(second.told).containsExactly("registered");
        }
    }

    @Test
    void driversArePublishedAgainAfterTheNodeIsRecreated() {
        try (Registrar registrar = registrar("CSIPlugin", "1.0.0")) {
            registry.look();
            nodeUid = "first";
            registry.look();
            assertThat(registrar.told).hasSize(1);

            directory.drivers.clear();
            nodeUid = "second";
            registry.look();

            assertThat(directory.drivers).containsKey("disk.example.com");
        }
    }

    @Test
    void aSocketRecreatedBetweenScansIsRegisteredAgain() {
        Registrar first = registrar("CSIPlugin", "1.0.0");
        registry.look();
        first.close();

        try (Registrar second = registrar("CSIPlugin", "1.0.0")) {
            registry.look();
            assertThat(second.told).containsExactly("registered");
        }
    }

    @Test
    void aDriverWorksBeforeItIsPublishedAndItsRegistrarIsNotifiedAfterwards() {
        directory.unreachable = true;
        try (Registrar registrar = registrar("CSIPlugin", "1.0.0")) {
            registry.look();
            assertThat(drivers.find("disk.example.com")).isPresent();
            assertThat(registrar.told).isEmpty();

            directory.unreachable = false;
            now = now.plusSeconds(1);
            registry.look();
            assertThat(registrar.told).containsExactly("registered");
        }
    }

    @Test
    void publishingADriverIsRetriedAfterAnyFailure() {
        directory.malformed = true;
        try (Registrar registrar = registrar("CSIPlugin", "1.0.0")) {
            registry.look();
            assertThat(registrar.told).isEmpty();

            directory.malformed = false;
            now = now.plusSeconds(1);
            registry.look();
            assertThat(registrar.told).containsExactly("registered");
        }
    }

    @Test
    void aPluginOfAnUnsupportedTypeOrVersionReceivesTheReason() {
        try (Registrar device = registrar("DevicePlugin", "1.0.0")) {
            registry.look();
            assertThat(device.told.poll()).contains("DevicePlugin");
        }
        try (Registrar old = registrar("CSIPlugin", "0.3.0")) {
            registry.look();
            assertThat(old.told.poll()).contains("0.3.0");
        }
        assertThat(directory.drivers).isEmpty();
    }

    @Test
    void nonSocketFileIsIgnored() throws Exception {
        Files.createFile(folder.resolve("plugins_registry/notes.txt"));

        registry.look();

        assertThat(directory.drivers).isEmpty();
    }
}
