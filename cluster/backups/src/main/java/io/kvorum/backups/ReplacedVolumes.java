package io.kvorum.backups;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.restore.RestoreOrder;
import io.kvorum.backups.restore.RestoreRequest;
import io.kvorum.membership.ReplacedNodes;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.restic.BackupFailed;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** The local volumes of servers that were replaced automatically. It restores them if the settings ask for that. Thread-safe. */
final class ReplacedVolumes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacedVolumes.class);
    private static final int MAX_NAMES = 5;

    private final BackupContext context;
    private final BackupEndpoint endpoint;
    private final BackgroundTask task = BackgroundTask.named("replaced-volumes")
            .every(Duration.ofSeconds(30))
            .deadline(Duration.ofDays(7))
            .backoff(Duration.ofMinutes(1), Duration.ofHours(1))
            .expecting(BackupFailed.class, IOException.class, StoreException.class)
            .build(this::restore);

    ReplacedVolumes(BackupContext context, BackupEndpoint endpoint) {
        this.context = context;
        this.endpoint = endpoint;
    }

    void start() {
        if (context.settings().restoresReplaced()) {
            task.start();
        }
    }

    /** Returns the claims by node, without those that already wait for their restore. */
    private SortedMap<String, List<String>> claims() throws IOException {
        List<String> replaced =
                ReplacedNodes.in(context.server().store()).peek().names();
        SortedMap<String, List<String>> claims = new TreeMap<>();
        if (replaced.isEmpty()) {
            return claims;
        }
        List<String> waiting = context.restores().peek().waiting().stream()
                .map(RestoreRequest::claim)
                .toList();
        for (LocalVolume volume : context.site().volumes()) {
            String claim = volume.volume().claimKey();
            if (replaced.contains(volume.node())
                    && !volume.hasCopies()
                    && !volume.volume().isShared()
                    && !waiting.contains(claim)
                    && context.site().node(volume.node()).isEmpty()) {
                claims.computeIfAbsent(volume.node(), _ -> new ArrayList<>()).add(claim);
            }
        }
        return claims;
    }

    Stream<HealthProblem> problems() throws IOException {
        return claims().entrySet().stream()
                .map(each -> ProblemKind.VOLUME_NODE_REPLACED.of(
                        each.getKey(),
                        "The replaced server %s had the volumes of %s%s. %s"
                                .formatted(
                                        each.getKey(),
                                        String.join(
                                                ", ",
                                                each.getValue().stream()
                                                        .limit(MAX_NAMES)
                                                        .toList()),
                                        each.getValue().size() > MAX_NAMES ? " and more" : "",
                                        context.settings().targets().isEmpty()
                                                ? "The site has no backup target."
                                                : "To restore them, run: k3s backup restore --node " + each.getKey())));
    }

    /** Each server tries this, so it checks again under the lock. */
    private void restore() throws IOException, InterruptedException {
        for (String node : claims().keySet()) {
            endpoint.lock().call(_ -> {}, () -> {
                if (claims().containsKey(node)) {
                    LOG.atWarn()
                            .addKeyValue("node", node)
                            .log("restoring the volumes of a replaced server from their last backup");
                    JsonNode problems = endpoint.restore(
                                    new RestoreOrder("", List.of(), node, "", "", false),
                                    context.settings().targets(),
                                    false,
                                    false,
                                    _ -> {})
                            .path("problems");
                    if (!problems.isEmpty()) {
                        throw new BackupFailed(problems.path(0).asString());
                    }
                }
                return node;
            });
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
