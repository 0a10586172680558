package io.kvorum.cli.status;

import io.kvorum.backups.BackupStatus;
import io.kvorum.cli.options.TextTable;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.ClusterStatus.Certificate;
import io.kvorum.status.ClusterStatus.Datastore;
import io.kvorum.status.ClusterStatus.Node;
import io.kvorum.status.ClusterStatus.Quorum;
import io.kvorum.status.ClusterStatus.RestoreTest;
import io.kvorum.status.ClusterStatus.Server;
import io.kvorum.status.SiteSummary;
import io.kvorum.status.forecast.Failover;
import io.kvorum.volumes.VolumeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats the status as one screen. Nodes are only counted, so the length does not grow with the cluster. */
record StatusText(ClusterStatus status) {
    private static final List<String> SIZE_UNITS = List.of("KiB", "MiB", "GiB", "TiB");
    private static final String UNKNOWN = "-";
    private static final int MAX_TASKS = 3;

    String text() {
        List<String> lines = new ArrayList<>(TextTable.lines(summary()));
        lines.add("");
        lines.addAll(TextTable.lines(servers()));
        if (!status.problems().isEmpty()) {
            lines.addAll(problems("Problems:", status.problemDetails()));
            lines.add("Run `k3s doctor` for the causes and fixes.");
        }
        lines.addAll(problems("Advice:", status.advice()));
        lines.addAll(problems("Acknowledged:", status.acknowledged()));
        // Names and messages come from other hosts, and must not control the terminal.
        return lines.stream().map(line -> line.replaceAll("\\p{Cc}", " ")).collect(Collectors.joining("\n"));
    }

    private static List<String> problems(String title, List<HealthProblem> problems) {
        List<String> lines = new ArrayList<>(problems.isEmpty() ? List.of() : List.of("", title));
        for (HealthProblem problem : problems) {
            lines.add((problem.severity() == HealthProblem.Severity.CRITICAL ? "- Critical: " : "- ")
                    + problem.message());
            lines.add("  %s [%s]".formatted(problem.action(), problem.id()));
        }
        return lines;
    }

    private List<List<String>> summary() {
        List<List<String>> rows = new ArrayList<>();
        String health = status.health().name().toLowerCase(Locale.ROOT);
        rows.add(List.of("Cluster:", health + " (reported by " + status.reportedBy() + ")"));
        rows.add(List.of(status.datastore().isReplicated() ? "Quorum:" : "Servers:", quorum()));
        rows.add(List.of("Nodes:", nodes()));
        rows.add(List.of("Workloads:", workloads()));
        if (!status.field(Failover.FIELD).isMissingNode()) {
            rows.add(List.of("Failover:", failover()));
        }
        if (!status.virtualIps().isEmpty()) {
            rows.add(List.of("Virtual IP:", virtualIps()));
        }
        rows.add(List.of("Datastore:", datastore()));
        if (status.datastore().isExternal()) {
            rows.add(List.of("Snapshots:", "not supported with an external datastore"));
        } else {
            ClusterStatus.Snapshots snapshots = status.snapshots();
            rows.add(List.of("Snapshots:", "local " + age(snapshots.local()) + ", S3 " + age(snapshots.s3())));
            rows.add(List.of("Restore test:", restoreTest()));
        }
        List<VolumeStatus> volumes = VolumeStatus.read(status.field(VolumeStatus.FIELD));
        Optional.ofNullable(BackupStatus.read(status.field(BackupStatus.FIELD)))
                .ifPresent(backups -> rows.add(List.of("Backups:", backups(backups))));
        if (!volumes.isEmpty()) {
            long redundant = volumes.stream()
                    .filter(volume -> volume.currentCopies() == 2)
                    .count();
            rows.add(List.of("Volumes:", "%d of %d with two current copies".formatted(redundant, volumes.size())));
        }
        rows.add(List.of("Next expiry:", certificate()));
        String retrying = status.servers().stream()
                .flatMap(server -> retrying(server).stream())
                .collect(Collectors.joining("; "));
        // Without a quorum, most tasks are retrying.
        if (!retrying.isEmpty() && status.health() != ClusterStatus.Health.UNAVAILABLE) {
            rows.add(List.of("Retrying:", retrying));
        }
        return rows;
    }

    private static Optional<String> retrying(Server server) {
        List<String> names = Stream.ofNullable(server.tasks())
                .flatMap(List::stream)
                .filter(task -> !task.isBroken())
                .map(ClusterStatus.Task::name)
                .distinct()
                .toList();
        String first = names.stream().limit(MAX_TASKS).collect(Collectors.joining(", "));
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(first + (names.size() > MAX_TASKS ? " and others" : "") + " on " + server.name());
    }

    private String quorum() {
        Quorum quorum = status.quorum();
        String reachable = quorum.reachableVoters() + " of " + count(quorum.voters(), "server") + " reachable";
        if (!quorum.isPresent()) {
            return status.datastore().isReplicated() ? "lost, " + reachable : reachable;
        }
        String leader = quorum.leader() == null ? "no leader" : "leader " + quorum.leader();
        int failures = quorum.toleratedFailures();
        return reachable + ", " + leader + ", tolerates "
                + (failures == 0 ? "no failure" : count(failures, "more failure"));
    }

    private String nodes() {
        List<Node> nodes = status.nodes();
        if (nodes.isEmpty()) {
            return "none";
        }
        Map<String, Long> versions =
                nodes.stream().collect(Collectors.groupingBy(Node::version, TreeMap::new, Collectors.counting()));
        String ready = nodes.stream().filter(status::isReadyAndReachable).count() + " of " + nodes.size() + " ready";
        return ready
                + (status.quorum().isPresent() ? ", " : " (last known state), ")
                + versions.entrySet().stream()
                        .map(entry -> (versions.size() == 1 ? "" : entry.getValue() + " on ")
                                + (entry.getKey().isEmpty() ? "unknown version" : entry.getKey()))
                        .collect(Collectors.joining(", "));
    }

    private String workloads() {
        ClusterStatus.Workloads workloads = status.workloads();
        if (workloads == null) {
            return "unknown";
        }
        return workloads.total() == 0
                ? "none"
                : workloads.available() + " of " + workloads.total() + " available"
                        + (status.quorum().isPresent() ? "" : " (last known state)");
    }

    private String failover() {
        SiteSummary.Survivors survivors = SiteSummary.Survivors.of(status);
        if (survivors == null) {
            return "unknown";
        }
        return survivors.total() == 0
                ? "no workloads"
                : "%d of %d workloads survive the loss of any host".formatted(survivors.surviving(), survivors.total());
    }

    private String virtualIps() {
        return status.virtualIps().stream()
                .map(each -> each.address() + " on "
                        + (each.holders().isEmpty() ? "no reachable server" : String.join(" and ", each.holders())))
                .collect(Collectors.joining(", "));
    }

    private String backups(BackupStatus backups) {
        String targets = backups.targets().isEmpty()
                ? "no target"
                : String.join(
                        ", ",
                        backups.targets().stream()
                                .map(target -> target.name() + " " + saved(target, backups)
                                        + (target.tokenMissing() ? " (incomplete)" : ""))
                                .toList());
        int total = backups.volumes().size() + backups.unsaved().size();
        return total == 0
                ? targets
                : "%s; %d of %d volumes%s%s"
                        .formatted(
                                targets,
                                backups.volumes().size()
                                        - backups.claimsWithoutBackup().size(),
                                total,
                                backups.oldestVolumeBackup()
                                        .map(time -> ", the oldest " + age(time))
                                        .orElse(""),
                                backups.withoutSecondCopy() == 0
                                        ? ""
                                        : "; %d without a copy on another device"
                                                .formatted(backups.withoutSecondCopy()));
    }

    private String saved(BackupStatus.Target target, BackupStatus backups) {
        return target.saved() == null
                        && backups.volumes().isEmpty()
                        && target.name().equals("peers")
                ? "(no volumes to save)"
                : age(target.saved());
    }

    private String datastore() {
        Datastore datastore = status.datastore();
        Long size = datastore.sizeBytes();
        Long quota = datastore.quotaBytes();
        String kind = datastore.isReplicated() ? "embedded etcd" : datastore.kind();
        if (size == null) {
            return kind;
        }
        return kind + ", " + size(size)
                + (quota == null || quota <= 0 ? "" : " of " + size(quota) + " (" + size * 100 / quota + "%)");
    }

    private String restoreTest() {
        RestoreTest test = status.snapshots().restoreTest();
        if (test == null) {
            return "none";
        }
        if (test.isSkipped()) {
            return "skipped " + age(test.time()) + ": " + test.message();
        }
        return (test.isPassed() ? "passed " : "failed ") + age(test.time()) + " (" + test.snapshot() + ")";
    }

    private String certificate() {
        Certificate next = status.nextExpiry();
        if (next == null) {
            return "unknown";
        }
        Duration left = Duration.between(status.time(), next.expires());
        return "certificate " + next.name() + ", "
                + (left.isNegative() ? "expired " + age(next.expires()) : "in " + duration(left));
    }

    private List<List<String>> servers() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("SERVER", "ADDRESS", "ROLE", "STATE", "LAG", "VERSION"));
        for (Server server : status.servers()) {
            rows.add(List.of(
                    server.name(),
                    server.address(),
                    server.role(),
                    server.isReachable() ? "reachable" : "unreachable",
                    Objects.toString(server.lagEntries(), UNKNOWN),
                    Objects.toString(server.version(), UNKNOWN)));
        }
        return rows;
    }

    private String age(@Nullable Instant time) {
        if (time == null) {
            return "none";
        }
        Duration age = Duration.between(time, status.time());
        return age.toMinutes() < 0 ? duration(age.negated()) + " in the future" : duration(age.abs()) + " ago";
    }

    private static String duration(Duration duration) {
        if (duration.toDays() >= 2) {
            return count(duration.toDays(), "day");
        }
        if (duration.toHours() >= 2) {
            return count(duration.toHours(), "hour");
        }
        return duration.toMinutes() >= 1
                ? count(duration.toMinutes(), "minute")
                : count(duration.toSeconds(), "second");
    }

    static String size(long bytes) {
        double value = bytes / 1024.0;
        int unit = 0;
        while (value >= 1024 && unit < SIZE_UNITS.size() - 1) {
            value /= 1024;
            unit++;
        }
        long tenths = Math.round(value * 10);
        return tenths / 10 + "." + tenths % 10 + " " + SIZE_UNITS.get(unit);
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
