package io.kvorum.backups;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.repository.DataLoss;
import io.kvorum.backups.restore.LeftDirectories;
import io.kvorum.backups.state.TargetState;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.snapshot.schedule.SaveRules;
import io.kvorum.store.StoreException;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives the status and metrics of backups from this server's replica, without contacting a target. Thread-safe. */
final class BackupHealth {
    private static final Logger LOG = LoggerFactory.getLogger(BackupHealth.class);
    private static final int MAX_NAMES = 5;
    private static final int MAX_UNSAVED = 100;
    private static final Duration SAVE_TIME = Duration.ofHours(1);

    /** Makes a nightly backup overdue after 37 hours, when the next one and its repetitions have had half a day. */
    private static final Duration NIGHTLY_INTERVAL = Duration.ofHours(18);

    private final BackupContext context;
    private final Optional<Duration> interval;
    private final long startNanos = System.nanoTime();

    BackupHealth(BackupContext context) {
        this.context = context;
        this.interval = context.settings().targets().isEmpty()
                        || context.settings().isDrill()
                ? Optional.empty()
                : context.settings()
                        .schedule(context.server().caHash())
                        .flatMap(times -> times.longestInterval(context.server().now()))
                        .map(longest -> context.settings().isNightly() ? NIGHTLY_INTERVAL : longest);
    }

    BackupStatus.Report report() throws IOException {
        Map<String, TargetState> states = new LinkedHashMap<>();
        context.settings()
                .targets()
                .forEach(target ->
                        states.put(target.text(), context.state(target).peek()));
        List<LocalVolume> volumes = context.site().volumes().stream()
                .filter(volume -> !volume.excluded())
                .toList();
        List<HealthProblem> problems = new ArrayList<>();
        Optional<Duration> maxAge =
                SaveRules.maxAge(interval, SAVE_TIME, Duration.ofNanos(System.nanoTime() - startNanos));
        for (BackupTarget target : context.settings().targets()) {
            if (!context.isAtRest(target)) {
                problems.addAll(problemsOf(target, context.withoutOrphans(target, volumes), maxAge));
            }
        }
        if (!volumes.isEmpty()) {
            pendingRestores().ifPresent(problems::add);
        }
        List<BackupStatus.Target> targets = states.entrySet().stream()
                .map(each -> new BackupStatus.Target(
                        each.getKey(),
                        orNull(each.getValue().savedAt()),
                        orNull(each.getValue().test().time()),
                        context.lacksToken(new BackupTarget(each.getKey()))))
                .toList();
        SecondCopies copies = SecondCopies.of(context);
        List<String> unsaved = context.site().unsavedClaims();
        var status = new BackupStatus(
                targets,
                volumes.stream()
                        .map(volume -> summary(volume, states.values(), copies))
                        .toList(),
                unsaved.stream().limit(MAX_UNSAVED).toList());
        addIfAny(
                problems,
                ProblemKind.VOLUME_NOT_SAVED,
                "Backups do not save these kinds of volume: %s.",
                unsaved.stream());
        problems.addAll(dataProblems());
        problems.addAll(new TargetWarnings(context).of(context.settings().targets()));
        if (context.settings().isDrill()) {
            problems.add(
                    ProblemKind.RESTORE_DRILL.of(
                            "",
                            "This cluster is a restore drill: it saves no backups, sends no notifications and has no virtual IP, and its pods cannot connect to other hosts."));
            return new BackupStatus.Report(status, problems);
        }
        boolean hasOnlyPeers = context.settings().targets().equals(List.of(BackupTarget.PEERS));
        problems.addAll(
                missingCopies(copies, hasOnlyPeers ? context.withoutOrphans(BackupTarget.PEERS, volumes) : volumes));
        return new BackupStatus.Report(status, problems);
    }

    private List<HealthProblem> problemsOf(BackupTarget target, List<LocalVolume> volumes, Optional<Duration> maxAge) {
        TargetState state = context.state(target).peek();
        Instant now = context.server().now();
        if (!context.settings().isDefault(target)) {
            return problems(target.text(), state, volumes, maxAge, now);
        }
        Set<String> misfits = context.placements(target).peek().misfits().keySet();
        return problemsOfDefault(
                state,
                volumes.stream()
                        .filter(each -> !misfits.contains(each.volume().name()))
                        .toList(),
                maxAge,
                context.settings().targets().size() == 1,
                now);
    }

    /**
     * Nobody has asked for the default target, so its problems are only advice while they may end by themselves, or if there is another
     * target. Its cluster data is due only since it has had a volume.
     */
    static List<HealthProblem> problemsOfDefault(
            TargetState state,
            List<LocalVolume> volumes,
            Optional<Duration> maxAge,
            boolean isOnlyTarget,
            Instant now) {
        TargetState since = state.volumes().isEmpty() ? state.saved(now, Map.of()) : state;
        Predicate<HealthProblem> mayEnd = problem -> (problem.is(ProblemKind.BACKUP_FAILED)
                        && state.backup().failures() < SecondCopies.PERSISTENT)
                || (problem.is(ProblemKind.BACKUP_TEST_FAILED) && state.test().failures() < 2);
        return problems(BackupTarget.PEERS.text(), since, volumes, maxAge, now).stream()
                .map(problem ->
                        isOnlyTarget && !mayEnd.test(problem) ? problem : problem.with(HealthProblem.Severity.ADVICE))
                .toList();
    }

    /** Returns one problem for each reason. */
    static List<HealthProblem> missingCopies(SecondCopies copies, List<LocalVolume> volumes) {
        Map<SecondCopies.Reason, List<String>> names = new EnumMap<>(SecondCopies.Reason.class);
        Set<SecondCopies.Reason> lasting = EnumSet.noneOf(SecondCopies.Reason.class);
        for (LocalVolume volume : volumes) {
            copies.gapOf(volume).or(() -> copies.lackOfSpace(volume, false)).ifPresent(gap -> {
                names.computeIfAbsent(gap.reason(), _ -> new ArrayList<>())
                        .add(volume.volume().claimKey()
                                + (gap.detail().isEmpty() ? "" : " (%s)".formatted(gap.detail())));
                if (gap.isLasting()) {
                    lasting.add(gap.reason());
                }
            });
        }
        return names.entrySet().stream()
                .map(each -> new HealthProblem(
                        ProblemKind.VOLUME_BACKUP_MISSING.id(),
                        each.getKey() == SecondCopies.Reason.OFF
                                ? ""
                                : each.getKey().id(),
                        lasting.contains(each.getKey())
                                ? HealthProblem.Severity.WARNING
                                : HealthProblem.Severity.ADVICE,
                        each.getKey().message.formatted(firstOf(each.getValue())),
                        each.getKey().action))
                .toList();
    }

    private List<HealthProblem> dataProblems() throws IOException {
        List<HealthProblem> problems = new ArrayList<>();
        if (context.settings().targets().isEmpty()) {
            return problems;
        }
        List<DataLoss> losses = context.openLosses();
        addIfAny(
                problems,
                ProblemKind.VOLUME_DATA_LOST,
                "New backups lack data: %s.",
                losses.stream()
                        .filter(loss -> loss.kind() != DataLoss.Kind.VANISHED)
                        .map(DataLoss::describe));
        if (losses.stream().noneMatch(loss -> loss.kind() != DataLoss.Kind.VANISHED && isProtected(loss))) {
            problems.replaceAll(problem -> problem.with(HealthProblem.Severity.ADVICE));
        }
        addIfAny(
                problems,
                ProblemKind.DELETED_VOLUME_KEPT,
                "Backups are kept beyond the retention: %s.",
                losses.stream()
                        .filter(loss -> loss.kind() == DataLoss.Kind.VANISHED)
                        .map(DataLoss::describe));
        addIfAny(
                problems,
                ProblemKind.VOLUME_DIRECTORY_LEFT,
                "Restored volumes have left directories that may have newer data: %s.",
                LeftDirectories.in(context.server().store()).peek().entries().stream()
                        .filter(LeftDirectories.Entry::hasData)
                        .map(left -> "%s on %s".formatted(left.volume().path(), left.node())));
        return problems;
    }

    private boolean isProtected(DataLoss loss) {
        return context.settings().targets().stream()
                .anyMatch(target -> context.protects(target, loss)
                        && context.state(target).peek().losses().contains(loss));
    }

    private static void addIfAny(List<HealthProblem> problems, ProblemKind kind, String message, Stream<String> items) {
        List<String> all = items.distinct().toList();
        if (!all.isEmpty()) {
            problems.add(kind.of("", message.formatted(firstOf(all))));
        }
    }

    static List<HealthProblem> problems(
            String target, TargetState state, List<LocalVolume> volumes, Optional<Duration> maxAge, Instant now) {
        List<HealthProblem> problems = new ArrayList<>();
        if (state.backup().failures() > 0) {
            problems.add(ProblemKind.BACKUP_FAILED.of(
                    target,
                    "The last backup to %s failed: %s."
                            .formatted(target, state.backup().error())));
        }
        if (state.test().failures() > 0) {
            problems.add(ProblemKind.BACKUP_TEST_FAILED.of(
                    target,
                    "The restore test of the backup in %s failed: %s."
                            .formatted(target, state.test().error())));
        }
        if (!state.otherWriter().isEmpty()) {
            problems.add(ProblemKind.BACKUP_SECOND_WRITER.of(
                    target,
                    "Another copy of this cluster writes to %s; its newest backup is %s."
                            .formatted(target, state.otherWriter())));
        }
        Predicate<Instant> isOld =
                time -> maxAge.filter(age -> Duration.between(time, now).abs().compareTo(age) > 0)
                        .isPresent();
        List<String> overdue = new ArrayList<>(isOld.test(state.savedAt()) ? List.of("the cluster data") : List.of());
        for (LocalVolume volume : volumes) {
            TargetState.Copy copy = state.volumes().get(volume.volume().name());
            if (isOld.test(copy == null ? volume.created() : copy.time())) {
                overdue.add("%s (%s)"
                        .formatted(
                                volume.volume().claimKey(),
                                copy == null
                                        ? "none"
                                        : Duration.between(copy.time(), now).toHours() + " h old"));
            }
        }
        if (!overdue.isEmpty()) {
            problems.add(ProblemKind.BACKUP_OVERDUE.of(
                    target, "%s has no recent backup of %s.".formatted(target, firstOf(overdue))));
        }
        return problems;
    }

    private Optional<HealthProblem> pendingRestores() {
        List<String> waiting = context.restores().peek().waiting().stream()
                .map(request -> "%s (%s)"
                        .formatted(
                                request.claim(),
                                !request.error().isEmpty()
                                        ? request.error()
                                        : "from %s to %s"
                                                .formatted(
                                                        request.source().target(),
                                                        request.node().isEmpty()
                                                                ? "%s; if that node will not return, delete it"
                                                                        .formatted(request.destination()
                                                                                .node())
                                                                : request.node())))
                .toList();
        return waiting.isEmpty()
                ? Optional.empty()
                : Optional.of(ProblemKind.VOLUME_RESTORE_PENDING.of(
                        "", "Volumes wait for their restore: %s.".formatted(firstOf(waiting))));
    }

    private static BackupStatus.Volume summary(
            LocalVolume volume, Collection<TargetState> states, SecondCopies copies) {
        Optional<TargetState.Copy> newest = states.stream()
                .flatMap(state ->
                        Stream.ofNullable(state.volumes().get(volume.volume().name())))
                .max(Comparator.comparing(TargetState.Copy::time));
        return new BackupStatus.Volume(
                volume.volume().claimKey(),
                volume.volume().name(),
                volume.node(),
                newest.map(TargetState.Copy::time).orElse(null),
                newest.map(TargetState.Copy::consistency).orElse(null),
                copies.gapOf(volume).map(gap -> gap.reason().id()).orElse(null));
    }

    void register(PrometheusRegistry registry) {
        gauge(
                registry,
                "kvorum_backup_last_success_timestamp_seconds",
                "Time of the newest backup of the cluster data in a target; 0 if there is none.",
                state -> state.savedAt().getEpochSecond());
        gauge(
                registry,
                "kvorum_backup_failures",
                "Number of consecutive backups to a target that failed or were incomplete.",
                state -> state.backup().failures());
        gauge(
                registry,
                "kvorum_backup_restore_test_failures",
                "Number of consecutive restore tests of a target that failed.",
                state -> state.test().failures());
        targetGauge(
                registry,
                "kvorum_backup_token_missing",
                "1 if the backups in a target are incomplete, because no copy of the token is known away from the site.",
                target -> context.lacksToken(target) ? 1 : 0);
        GaugeWithCallback.builder()
                .name("kvorum_backup_volume_last_success_timestamp_seconds")
                .help("Time of a volume's newest backup in any target; 0 if there is none.")
                .labelNames("claim", "persistentvolume")
                .callback(gauge -> {
                    try {
                        report().status()
                                .volumes()
                                .forEach(volume -> gauge.call(
                                        (double) Objects.requireNonNullElse(volume.time(), Instant.EPOCH)
                                                .getEpochSecond(),
                                        volume.claim(),
                                        volume.name()));
                    } catch (IOException | StoreException e) {
                        LOG.atDebug().setCause(e).log("failed to read the backup state for the metrics");
                    }
                })
                .register(registry);
    }

    private void gauge(PrometheusRegistry registry, String name, String help, ToLongFunction<TargetState> value) {
        targetGauge(
                registry,
                name,
                help,
                target -> value.applyAsLong(context.state(target).peek()));
    }

    private void targetGauge(
            PrometheusRegistry registry, String name, String help, ToLongFunction<BackupTarget> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("target")
                .callback(gauge -> {
                    try {
                        for (BackupTarget target : context.settings().targets()) {
                            // An alert on the age of the last backup would fire for a target that has nothing to save.
                            if (!context.isAtRest(target)) {
                                gauge.call((double) value.applyAsLong(target), target.text());
                            }
                        }
                    } catch (IOException | StoreException e) {
                        LOG.atDebug().setCause(e).log("failed to read the backup state for the metrics");
                    }
                })
                .register(registry);
    }

    private static String firstOf(List<String> items) {
        return String.join(", ", items.stream().limit(MAX_NAMES).toList())
                + (items.size() > MAX_NAMES ? " and %d more".formatted(items.size() - MAX_NAMES) : "");
    }

    private static @Nullable Instant orNull(Instant time) {
        return time.equals(Instant.EPOCH) ? null : time;
    }
}
