package io.kvorum.site;

import io.kvorum.membership.SharedRecord;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.site.Rollout.Phase;
import io.kvorum.status.PlannedChange;
import io.kvorum.status.StatusJson;
import io.kvorum.status.StatusSource;
import io.kvorum.store.Store;
import io.kvorum.supervisor.RequestRejected;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** The operations of servers on the {@link SiteState}. Thread-safe. */
public final class SiteRecord {
    private static final Duration RESTART_LIMIT = Duration.ofMinutes(5);

    private final SharedRecord<SiteState> record;
    private final ConfirmedRelease release;

    /** The last result of {@link #planned}, and when it was first seen. Guarded by this. */
    private PlannedChange lastPlanned = PlannedChange.NONE;

    private long plannedNanos;

    public SiteRecord(Store store) {
        this.record = SiteState.in(store);
        this.release = new ConfirmedRelease(store);
    }

    public ConfirmedRelease release() {
        return release;
    }

    /** Reads this server's replica, which may be outdated. */
    public SiteState peek() {
        return record.peek();
    }

    /** Returns the current state. A rollout that a snapshot has brought back is cancelled, because its nodes have moved on. */
    public SiteState read() {
        SiteState state = record.read();
        return state.active().isPresent() && record.isFromSnapshot()
                ? record.update(found -> found.equals(state)
                        ? found.change(rollout -> rollout.at(Phase.CANCELLED, 0, "a snapshot was restored"))
                        : found)
                : state;
    }

    /** Reads this server's replica. */
    public boolean isRestartingNodes() {
        return peek().active()
                .filter(rollout -> rollout.phase() != Phase.PREPARING)
                .isPresent();
    }

    /** Ignores a report for another rollout. */
    public void report(String id, String node, NodeReport report) {
        var _ = read();
        change(rollout -> rollout.id().equals(id) ? rollout.with(node, report) : rollout);
    }

    SiteState change(UnaryOperator<Rollout> step) {
        return record.update(state -> state.change(step));
    }

    /**
     * @param basis the state for which the change was planned
     * @throws RequestRejected if that state has changed
     */
    public Rollout start(SiteState basis, Change change, List<String> nodes, List<HealthProblem> problems) {
        var rollout = Rollout.of(
                UUID.randomUUID().toString(),
                change,
                nodes,
                problems.stream().map(HealthProblem::id).toList());
        record.update(state -> {
            requireIdle(state);
            if (!state.settings().equals(basis.settings())) {
                throw new RequestRejected(400, "the site's settings have just changed; try again");
            }
            return state.withRollout(rollout);
        });
        return rollout;
    }

    /** @throws RequestRejected if a rollout runs */
    public static void requireIdle(SiteState state) {
        state.active().ifPresent(running -> {
            throw new RequestRejected(
                    400,
                    "the %s is still running; follow it with k3s upgrade --status, or end it with k3s upgrade --cancel"
                            .formatted(running.change().subject()));
        });
    }

    /** Adds to the settings without a rollout, for a server that already runs with these values. */
    public void addSettings(Map<String, List<String>> changes, SettingsCipher cipher) throws IOException {
        SiteState state = read();
        Map<String, List<String>> values = new TreeMap<>(cipher.decrypt(state.settings()));
        values.putAll(changes);
        var next =
                new SiteState(cipher.encrypt(values), state.rollout(), state.rejectedVersions(), state.channelError());
        if (!record.update(found -> found.equals(state) ? next : found).equals(next)) {
            throw new IOException("the site's settings have just changed");
        }
    }

    void noteChannel(String error) {
        if (!peek().channelError().equals(error)) {
            record.update(state -> state.withChannelError(error));
        }
    }

    /** Needs no quorum. */
    public StatusSource.Report report() {
        return new StatusSource.Report(problems(), Map.of(PlannedChange.FIELD, StatusJson.write(planned())));
    }

    /** Without a quorum, the record names the same node forever. */
    private synchronized PlannedChange planned() {
        PlannedChange planned = peek().active().map(Rollout::planned).orElse(PlannedChange.NONE);
        if (!planned.equals(lastPlanned)) {
            lastPlanned = planned;
            plannedNanos = System.nanoTime();
        }
        return System.nanoTime() - plannedNanos < RESTART_LIMIT.toNanos()
                ? planned
                : new PlannedChange("", planned.keys());
    }

    private List<HealthProblem> problems() {
        SiteState state = peek();
        List<HealthProblem> problems = new ArrayList<>();
        Rollout rollout = state.rollout();
        if (rollout != null
                && (rollout.phase() == Phase.FAILED || rollout.phase() == Phase.RETURNING)
                && !rollout.message().equals(SiteRollouts.CANCELLATION)) {
            problems.add(ProblemKind.UPGRADE_FAILED.of(
                    rollout.change().version(),
                    "The %s has failed, and the nodes %s: %s."
                            .formatted(
                                    rollout.change().subject(),
                                    rollout.phase() == Phase.FAILED ? "run as before" : "are returning",
                                    rollout.message().replaceFirst("\\.$", ""))));
        } else if (state.active().isPresent() && rollout != null) {
            problems.add(ProblemKind.UPGRADE_RUNNING.of(
                    "", "The %s is running.".formatted(rollout.change().subject())));
        }
        if (!state.channelError().isEmpty()) {
            problems.add(ProblemKind.UPGRADE_POSTPONED.of(
                    "",
                    "The scheduled upgrade has not started: %s."
                            .formatted(state.channelError().replaceFirst("\\.$", ""))));
        }
        return problems;
    }
}
