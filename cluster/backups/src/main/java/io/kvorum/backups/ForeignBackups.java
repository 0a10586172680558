package io.kvorum.backups;

import io.kvorum.backups.repository.ClusterRepository;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Location;
import io.kvorum.backups.storage.OpenTarget;
import io.kvorum.backups.storage.Targets;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.ResticFailed;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets aside, once after the start, the backups that this server stored for a previous cluster. The current one could neither read them
 * nor save its own beside them. Thread-safe.
 */
final class ForeignBackups implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ForeignBackups.class);

    private final BackupContext context;
    private final Path serverDirectory;
    private final Path peers;
    private final BackgroundTask task = BackgroundTask.named("foreign-backups")
            .untilSuccess()
            .backoff(Duration.ofSeconds(10), Duration.ofMinutes(10))
            .expecting(BackupFailed.class, ResticFailed.class, IOException.class, StoreException.class)
            .build(this::setAside);

    ForeignBackups(BackupContext context) {
        this.context = context;
        this.serverDirectory = context.server().snapshots().serverDirectory();
        this.peers = Targets.peersDirectory(serverDirectory);
    }

    void start() {
        if (context.settings().targets().contains(BackupTarget.PEERS)
                && Files.exists(peers.resolve(ClusterRepository.NAME).resolve("config"))) {
            task.start();
        }
    }

    private void setAside() throws IOException, InterruptedException {
        try (OpenTarget target = context.targets().open(BackupTarget.PEERS)) {
            for (Location location : target.locations()) {
                if (location.server().equals(context.server().name())
                        && new ClusterRepository(target, location, context.keys()).isForeign()) {
                    LOG.atWarn().addKeyValue("directory", peers).log("setting aside the backups of a previous cluster");
                    new ReplacedData(
                                    serverDirectory.resolveSibling(""),
                                    context.server().clock())
                            .keep(
                                    peers,
                                    peers.resolveSibling(""),
                                    new Origin(Origin.Kind.OTHER, "backups", Map.of()),
                                    UUID.randomUUID().toString());
                }
            }
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
