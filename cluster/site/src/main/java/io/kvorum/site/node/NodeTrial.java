package io.kvorum.site.node;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the rollback script that a node is healthy with a new binary or configuration. It ends once that is confirmed. Thread-safe. */
public final class NodeTrial implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTrial.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Longer than the probes of the pod network need to report a failure. */
    private static final Duration HEALTH_PERIOD = Duration.ofSeconds(50);

    private final Installation installation;
    private final NodeHealth health;
    private final Runnable onConfirmation;
    private final BackgroundTask task = BackgroundTask.named("node-trial")
            .every(INTERVAL)
            .backoff(INTERVAL, Duration.ofMinutes(10))
            .expecting(IOException.class, UncheckedIOException.class, EnvironmentFailed.class)
            .build(this::check);
    private long troubledNanos = System.nanoTime();

    public NodeTrial(Installation installation, NodeHealth health, Runnable onConfirmation) {
        this.onConfirmation = onConfirmation;
        this.installation = installation;
        this.health = health;
    }

    public void start() {
        task.start();
    }

    /** Returns the last rollback, unless a rollout reports it. */
    public List<NodeProblem> problems() {
        return installation.returned().filter(_ -> Files.notExists(installation.rolloutFile())).stream()
                .map(reason -> new NodeProblem(
                        ProblemKind.NODE_ROLLED_BACK,
                        "a change of the release or the configuration was reverted, because %s; the replaced files are in %s"
                                .formatted(reason, installation.state().resolve("rejected"))))
                .toList();
    }

    private void check() throws IOException {
        if (!installation.isSetUp()) {
            installation.setUp();
        }
        if (!installation.isUnconfirmed()) {
            onConfirmation.run();
            task.cancel();
            return;
        }
        Optional<String> trouble = health.trouble();
        Files.createDirectories(installation.runFile(""));
        Files.writeString(installation.runFile("trouble"), trouble.orElse(""));
        if (trouble.isPresent()) {
            troubledNanos = System.nanoTime();
        } else if (System.nanoTime() - troubledNanos > HEALTH_PERIOD.toNanos()) {
            Files.writeString(installation.runFile("healthy"), "");
            if (Files.notExists(installation.rolloutFile())) {
                installation.run("confirm");
                installation.setUp();
                LOG.atInfo().log("the node is healthy, so a rollback now returns to this release and configuration");
            }
        }
    }

    @Override
    public void close() {
        task.cancel();
        if (installation.isSetUp() && !installation.isOnTrial()) {
            try {
                health.saveBaseline();
            } catch (UncheckedIOException e) {
                LOG.atDebug().setCause(e).log("failed to save the node's problems");
            }
        }
    }
}
