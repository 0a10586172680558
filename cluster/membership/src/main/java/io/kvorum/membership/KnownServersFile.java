package io.kvorum.membership;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.store.StoreException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a list of the other servers outside the store, so that a server whose store was deleted rejoins its cluster instead of creating
 * a second one. Written in the background.
 */
public final class KnownServersFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KnownServersFile.class);
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(5);

    private final Path serverDirectory;
    private final EmbeddedStore store;
    private final MemberIdentity self;
    private final int apiPort;
    private final BackgroundTask task;

    public KnownServersFile(Path serverDirectory, EmbeddedStore store, MemberIdentity self, int apiPort) {
        this.serverDirectory = serverDirectory;
        this.store = store;
        this.self = self;
        this.apiPort = apiPort;
        this.task = BackgroundTask.named("known-servers")
                .every(SAVE_INTERVAL)
                .expecting(StoreException.class, LogUnavailable.class, UncheckedIOException.class)
                .uninterruptible()
                .start(() -> save(in(serverDirectory), store, self, apiPort));
    }

    public static Path in(Path serverDirectory) {
        return NodeFile.KNOWN_SERVERS.inServer(serverDirectory);
    }

    /** The other servers last known, such as {@code https://10.0.0.2:6443}; empty for a single server. */
    public static List<URI> lastKnownServers(Path serverDirectory) {
        return read(in(serverDirectory))
                .lines()
                .flatMap(line -> url(line).stream())
                .toList();
    }

    /** Puts these servers before the others. Call it while no member runs. */
    public static void prefer(Path serverDirectory, List<URI> servers) {
        Path file = in(serverDirectory);
        Stream<String> urls = Stream.concat(servers.stream(), lastKnownServers(serverDirectory).stream())
                .distinct()
                .map(URI::toString);
        String text = Stream.concat(Stream.of(read(file).lines().findFirst().orElse("")), urls)
                .collect(Collectors.joining("\n", "", "\n"));
        NodeRecord.inServer(serverDirectory, NodeFile.KNOWN_SERVERS).update(text);
    }

    /** The file may be damaged, and Latin-1 decodes any bytes. */
    private static String read(Path file) {
        return new String(FileDamage.read(file), StandardCharsets.ISO_8859_1);
    }

    private static Optional<URI> url(String line) {
        try {
            return Optional.of(new URI(line)).filter(url -> "https".equals(url.getScheme()) && url.getHost() != null);
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /** Updates the file now, unless the disk is full or the store has stopped. */
    public static void saveIfPossible(Path serverDirectory, EmbeddedStore store, MemberIdentity self, int apiPort) {
        try {
            save(in(serverDirectory), store, self, apiPort);
        } catch (StoreException | LogUnavailable | UncheckedIOException e) {
            LOG.atDebug().setCause(e).log("failed to save the list of servers");
        }
    }

    private static synchronized void save(Path file, EmbeddedStore store, MemberIdentity self, int apiPort) {
        // A member that has lost its log knows no members, and needs the saved list to rejoin.
        if (store.members().all().isEmpty() && Files.exists(file)) {
            return;
        }
        String text = "%016x\n%s\n".formatted(self.clusterId(), String.join("\n", otherServers(store, self, apiPort)));
        if (!read(file).equals(text)) {
            AtomicFile.write(file, text, "rw-------");
        }
    }

    /** Returns the sorted URLs of the other servers, such as {@code https://10.0.0.2:6443}. */
    public static List<String> otherServers(EmbeddedStore store, MemberIdentity self, int apiPort) {
        return store.members().all().stream()
                .filter(member -> !member.id().equals(self.id()))
                .map(ClusterMember::peerUrls)
                .flatMap(List::stream)
                .map(url -> "https://" + URI.create(url).getHost() + ":" + apiPort)
                .sorted()
                .distinct()
                .toList();
    }

    /** The peer addresses of the etcd members, such as {@code 10.0.0.2}. */
    public static List<String> storeAddresses(EmbeddedStore store) {
        return store.members().all().stream()
                .filter(member -> !member.isLearner() && !member.isWitness())
                .map(ClusterMember::peerUrls)
                .flatMap(List::stream)
                .map(url -> URI.create(url).getHost().replaceAll("[\\[\\]]", ""))
                .toList();
    }

    @Override
    public void close() {
        task.cancel();
        saveIfPossible(serverDirectory, store, self, apiPort);
    }
}
