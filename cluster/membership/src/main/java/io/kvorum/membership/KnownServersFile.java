package io.kvorum.membership;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.files.AtomicFile;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Keeps a list of the other servers outside the store, so that a server whose store was deleted rejoins its cluster instead of creating
 * a second one. Written in the background.
 */
public final class KnownServersFile implements AutoCloseable {
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(5);

    private final Path file;
    private final EmbeddedStore store;
    private final MemberIdentity self;
    private final BackgroundTask task;

    public KnownServersFile(Path serverDirectory, EmbeddedStore store, MemberIdentity self) {
        this.file = in(serverDirectory);
        this.store = store;
        this.self = self;
        this.task = BackgroundTask.named("known-servers")
                .every(SAVE_INTERVAL)
                .expecting(StoreException.class, IOException.class, UncheckedIOException.class)
                .uninterruptible()
                .start(this::save);
    }

    static Path in(Path serverDirectory) {
        return serverDirectory.resolve("cluster");
    }

    /** The other servers last known, such as {@code https://10.0.0.2:6443}; empty for a single server. */
    static List<URI> lastKnownServers(Path serverDirectory) {
        Path file = in(serverDirectory);
        try {
            return Files.exists(file)
                    ? Files.readAllLines(file).stream()
                            .filter(line -> line.startsWith("https://"))
                            .map(URI::create)
                            .toList()
                    : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    private void save() throws IOException {
        List<String> others = otherServers(store, self);
        String text = "%016x\n%s\n".formatted(self.clusterId(), String.join("\n", others));
        if (!Files.exists(file) || !Files.readString(file).equals(text)) {
            AtomicFile.write(file, text, "rw-------");
        }
    }

    /** Returns the sorted URLs of the other servers, such as {@code https://10.0.0.2:6443}. */
    public static List<String> otherServers(EmbeddedStore store, MemberIdentity self) {
        return store.members().all().stream()
                .filter(member -> !member.id().equals(self.id()))
                .map(ClusterMember::peerUrls)
                .flatMap(List::stream)
                .map(url -> "https://" + URI.create(url).getHost() + ":6443")
                .sorted()
                .distinct()
                .toList();
    }

    /** The peer addresses of the etcd members, such as {@code 10.0.0.2}. */
    public static List<String> storeAddresses(EmbeddedStore store) {
        return store.members().all().stream()
                .filter(member -> !member.isLearner())
                .map(ClusterMember::peerUrls)
                .flatMap(List::stream)
                .map(url -> URI.create(url).getHost().replaceAll("[\\[\\]]", ""))
                .toList();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
