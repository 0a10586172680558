package io.kvorum.site.node;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.OperatorError;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.site.NodeReport;
import io.kvorum.site.NodeReport.State;
import io.kvorum.site.Rollout;
import io.kvorum.site.Rollout.Phase;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does one node's part of each {@link Rollout}, in the background. It ends with the restart that it begins. Thread-safe. */
public final class RolloutFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RolloutFollower.class);
    private static final Duration ACTIVE_INTERVAL = Duration.ofSeconds(2);

    private final String node;
    private final RolloutLink link;
    private final Changes changes;
    private final NodeHealth health;
    private final BackgroundTask task;
    private volatile boolean isActive;

    /** The ID of the last rollout that has ended on this node. It belongs to the task. */
    private String finished = "";

    /** The kinds of changes. */
    public record Changes(ReleaseChange release, SettingsChange settings) {}

    /** @param idleInterval the time between reads while no rollout runs, unless {@link #wake} is called */
    public RolloutFollower(String node, RolloutLink link, Changes changes, NodeHealth health, Duration idleInterval) {
        this.node = node;
        this.link = link;
        this.changes = changes;
        this.health = health;
        this.task = BackgroundTask.named("rollout-follower")
                .every(() -> isActive ? ACTIVE_INTERVAL : idleInterval)
                .deadline(Duration.ofHours(1))
                .backoff(ACTIVE_INTERVAL, Duration.ofSeconds(10))
                .expecting(
                        IOException.class,
                        UncheckedIOException.class,
                        StoreException.class,
                        EnvironmentFailed.class,
                        OperatorError.class)
                .uninterruptible()
                .build(this::follow);
    }

    public void start() {
        task.start();
    }

    public void wake() {
        task.wake();
    }

    void follow() throws IOException {
        Optional<Rollout> found = link.read(false);
        if (found.isPresent()
                && !found.get().phase().isActive()
                && !found.get().id().equals(finished)) {
            found = link.read(true);
        }
        isActive = found.filter(rollout -> rollout.phase().isActive()).isPresent();
        if (found.isEmpty() || found.get().id().equals(finished) || task.isClosed()) {
            return;
        }
        Rollout rollout = found.get();
        NodeChange change = rollout.change().release() == null ? changes.settings() : changes.release();
        int index = rollout.nodes().indexOf(node);
        boolean mustReturn =
                rollout.phase() == Phase.FAILED || (rollout.phase() == Phase.RETURNING && index >= rollout.position());
        if (mustReturn && change.isApplied(rollout)) {
            LOG.atWarn()
                    .addKeyValue("subject", rollout.change().subject())
                    .addKeyValue("reason", rollout.message())
                    .log("reverting this node's part of a rollout");
            change.revert(rollout);
            task.cancel();
            return;
        }
        changes.release().finish(rollout);
        changes.settings().finish(rollout);
        if (!isActive) {
            // A server's copy of the settings may be older than this rollout's result.
            finished = changes.settings().isApplied(rollout) ? "" : rollout.id();
        } else if (health.trouble().isEmpty()) {
            changes.settings().noteHealthy();
        }
        if (rollout.phase() == Phase.PREPARING) {
            prepare(rollout, change);
        } else if (rollout.phase() == Phase.SWITCHING && index >= 0 && index <= rollout.position()) {
            switchOver(rollout, change);
        } else if (mustReturn && isActive && !rollout.has(node, State.UNCHANGED)) {
            report(rollout, NodeReport.of(State.RETURNED, ""));
        }
    }

    private void prepare(Rollout rollout, NodeChange change) throws IOException {
        if (rollout.nodes().contains(node) && rollout.report(node).isEmpty()) {
            report(rollout, NodeReport.of(State.PREPARING, ""));
            report(rollout, change.prepare(rollout));
        } else if (rollout.has(node, State.PREPARING)) {
            report(rollout, change.prepare(rollout));
        } else if (rollout.change().release() != null) {
            // A server also gets the binaries of the other nodes.
            Optional<NodeReport> failed =
                    changes.release().share(rollout).filter(report -> report.state() == State.FAILED);
            if (failed.isPresent()) {
                report(rollout, failed.get());
            }
        }
    }

    private void switchOver(Rollout rollout, NodeChange change) throws IOException {
        Optional<String> failure = change.failure(rollout);
        if (failure.isPresent()) {
            report(rollout, NodeReport.of(State.REJECTED, failure.get()));
        } else if (change.isApplied(rollout)) {
            report(
                    rollout,
                    health.trouble()
                            .map(trouble -> NodeReport.of(State.STARTED, trouble))
                            .orElse(NodeReport.of(State.HEALTHY, "")));
        } else if (rollout.has(node, State.PREPARED)) {
            report(rollout, NodeReport.of(State.RESTARTING, ""));
            LOG.atInfo().addKeyValue("subject", rollout.change().subject()).log("restarting for a rollout");
            change.apply(rollout);
            task.cancel();
        } else if (!rollout.has(node, State.UNCHANGED)) {
            report(
                    rollout,
                    NodeReport.of(
                            State.FAILED,
                            "the change was interrupted, for example by a power loss; see the node's log"));
        }
    }

    private void report(Rollout rollout, NodeReport report) throws IOException {
        if (!rollout.report(node).equals(Optional.of(report))) {
            link.report(rollout, report);
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
