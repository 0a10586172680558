package io.kvorum.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Servers with a manifests directory and a shared in-memory API. */
abstract class ManifestsFixture {
    static final String SETTINGS = "/api/v1/namespaces/%s/configmaps/%s";

    static final String HASH = "objectset.rio.cattle.io/hash";
    static final String ADDON = "/apis/k3s.cattle.io/v1/namespaces/kube-system/addons/%s";

    @TempDir
    Path place;

    final MemoryCluster cluster = new MemoryCluster();
    final List<String> told = new CopyOnWriteArrayList<>();
    final List<Manifests> servers = new ArrayList<>();
    final AtomicLong nanoTime = new AtomicLong();

    @AfterEach
    void stop() {
        servers.forEach(Manifests::close);
        servers.clear();
    }

    Path directory() {
        return place.resolve("manifests");
    }

    void start(String... leftOut) {
        start(directory(), leftOut);
    }

    void start(Path directory, String... leftOut) {
        var listener = new ManifestApplier.Listener() {
            @Override
            public void applied(Addon addon, String message) {
                told.add("applied " + addon.name());
            }

            @Override
            public void failed(Addon addon, String message) {
                told.add("failed " + addon.name() + ": " + message);
            }

            @Override
            public void waits(Addon addon, String message) {
                told.add("waits " + addon.name() + ": " + message);
            }
        };
        var files = new ManifestDirectory(directory, Set.of(leftOut), Duration.ZERO);
        var server = new Manifests(
                files,
                new K3sCrdInstaller(cluster, List.of()),
                new AddonObjects(cluster),
                new ManifestApplier(
                        cluster, new DirectoryObjects(files, cluster, InstantSource.system()), listener, nanoTime::get),
                Duration.ofMillis(20),
                InstantSource.system());
        servers.add(server);
        server.start();
    }

    static String settings(String name, String value) {
        return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\ndata: {value: \"%s\"}\n".formatted(name, value);
    }

    /** Writes the file atomically. */
    void write(String name, String text) throws IOException {
        Path file = directory().resolve(name);
        Files.createDirectories(file.getParent());
        Files.move(Files.writeString(place.resolve("new"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Waits until a new file is newer than this one. The kernel gives all changes within one timer tick the same ctime. */
    void awaitLaterChangeTime(Path file) {
        await(() -> {
            try {
                var now = (FileTime) Files.getAttribute(Files.writeString(place.resolve("clock"), "x"), "unix:ctime");
                return now.compareTo((FileTime) Files.getAttribute(file, "unix:ctime")) > 0;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(15);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("deadline").isLessThan(end);
            Thread.onSpinWait();
        }
    }
}
