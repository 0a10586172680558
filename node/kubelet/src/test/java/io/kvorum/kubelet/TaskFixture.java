package io.kvorum.kubelet;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.KubeletFiles;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.network.overlay.FlannelSettings;
import io.kvorum.network.overlay.OverlayConfig;
import io.kvorum.network.proxy.ControlPlaneAccess;
import io.kvorum.network.proxy.ProxyOptions;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;

/** Observes the background tasks of the test's process, and provides a configuration for the components that own them. */
public final class TaskFixture {
    private TaskFixture() {}

    public static Optional<TaskHealth> task(String name) {
        return TaskRegistry.install().all().stream()
                .filter(task -> task.name().equals(name))
                .findFirst();
    }

    public static TaskHealth awaitState(String name, TaskHealth.State state) {
        await(() -> task(name).filter(task -> task.state() == state).isPresent());
        return task(name).orElseThrow();
    }

    public static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + Duration.ofSeconds(40).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime())
                    .as("time left for the condition")
                    .isPositive();
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }

    /** Returns the configuration of the node "h1", with all files in the directory and without TLS keys. */
    public static KubeletConfig config(Path directory) throws GeneralSecurityException {
        return config(directory, Map.of());
    }

    /** Like {@link #config(Path)}, with these kubelet arguments and the directory's KubeletConfiguration files. */
    public static KubeletConfig config(Path directory, Map<String, String> arguments) throws GeneralSecurityException {
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(null, null);
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init((KeyStore) null);
        var certificate = new KubeletConfig.CertificateState(Instant.MAX, 0);
        return new KubeletConfig(
                new KubeletConfig.Identity(
                        "h1",
                        List.of("127.0.0.1"),
                        List.of(),
                        "v1.36.0+k3s1",
                        "",
                        false,
                        new TreeMap<>(),
                        new TreeMap<>(),
                        List.of(),
                        List.of(),
                        List.of()),
                new NodePaths(directory, directory.resolve("kubelet"), directory, directory, directory),
                new KubeletConfig.Network(
                        List.of("10.43.0.10"),
                        "cluster.local",
                        List.of("10.42.0.0/16"),
                        List.of("10.43.0.0/16"),
                        () -> Path.of("/dev/null"),
                        () -> Path.of("/dev/null"),
                        Optional.of(new FlannelSettings(OverlayConfig.Backend.VXLAN, false, false)),
                        true,
                        true,
                        ControlPlaneAccess.NONE,
                        true,
                        ProxyOptions.NONE),
                new KubeletConfig.Images("registry.local/pause:1", Duration.ofMinutes(2)),
                KubeletConfig.Limits.of(KubeletFiles.with(arguments, directory)),
                new KubeletConfig.Listener(
                        "127.0.0.1",
                        "127.0.0.1",
                        0,
                        0,
                        (X509ExtendedKeyManager) keys.getKeyManagers()[0],
                        (X509TrustManager) trust.getTrustManagers()[0]),
                new KubeletConfig.Monitoring(Optional.empty(), () -> certificate, () -> certificate, List.of()),
                false);
    }
}
