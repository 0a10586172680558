package io.kvorum.controlplane;

import io.kvorum.engine.AutoCompaction;
import io.kvorum.engine.EngineConfig;
import io.kvorum.jraft.JRaftLogConfig;
import io.kvorum.jraft.JRaftLogConfig.Timings;
import io.kvorum.model.GoDuration;
import io.kvorum.model.OperatorError;
import io.kvorum.model.TlsRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * etcd's own settings, in etcd's spelling, as {@code --etcd-arg} hands them on.
 *
 * @param values by the names of etcd's flags, without dashes
 */
public record EtcdArguments(Map<String, String> values) {
    public EtcdArguments {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /** @throws OperatorError when they make no sense; so do the others */
    public Timings timings() {
        int heartbeat =
                number("heartbeat-interval", (int) Timings.DEFAULT.heartbeat().toMillis());
        int election =
                number("election-timeout", (int) Timings.DEFAULT.election().toMillis());
        try {
            return new Timings(Duration.ofMillis(heartbeat), Duration.ofMillis(election));
        } catch (IllegalArgumentException e) {
            throw new OperatorError("--etcd-arg: " + e.getMessage(), e);
        }
    }

    public int snapshotEntries() {
        return number("snapshot-count", JRaftLogConfig.SNAPSHOT_ENTRIES);
    }

    /** Between the members, and between them and their clients. */
    public TlsRules tls() {
        String lowest = values.getOrDefault("tls-min-version", "");
        String suites = values.getOrDefault("cipher-suites", "");
        boolean isTls13Alone = switch (lowest) {
            case "", "TLS1.2" -> false;
            case "TLS1.3" -> true;
            default ->
                throw new OperatorError(
                        "--etcd-arg tls-min-version must be TLS1.2 or TLS1.3, not \"%s\"".formatted(lowest));
        };
        if (isTls13Alone && !suites.isBlank()) {
            throw new OperatorError(
                    "--etcd-arg cipher-suites applies only to TLS 1.2 and cannot be combined with --etcd-arg "
                            + "tls-min-version=TLS1.3");
        }
        try {
            return TlsRules.of(isTls13Alone, suites);
        } catch (IllegalArgumentException e) {
            throw new OperatorError("--etcd-arg cipher-suites: " + e.getMessage(), e);
        }
    }

    private int number(String name, int otherwise) {
        String text = values.get(name);
        try {
            return text == null ? otherwise : Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new OperatorError("--etcd-arg %s must be a number, not \"%s\"".formatted(name, text), e);
        }
    }

    /** A store with its data in this folder. */
    public EngineConfig engine(Path folder) {
        EngineConfig config = EngineConfig.in(folder).withAutoCompaction(autoCompaction());
        // as etcd, where a request may live through two elections
        Duration twoElections = Duration.ofSeconds(5).plus(timings().election().multipliedBy(2));
        if (twoElections.compareTo(config.requestDeadline()) > 0) {
            config = config.withRequestDeadline(twoElections);
        }
        OptionalLong quota = quotaBytes();
        return quota.isPresent() ? config.withQuotaBytes(quota.getAsLong()) : config;
    }

    /** Most that the datastore may hold, a negative number for no limit; empty for what it has by itself. */
    OptionalLong quotaBytes() {
        String quota = values.getOrDefault("quota-backend-bytes", "0");
        try {
            long bytes = Long.parseLong(quota);
            return bytes == 0 ? OptionalLong.empty() : OptionalLong.of(bytes);
        } catch (NumberFormatException e) {
            throw new OperatorError("--etcd-arg quota-backend-bytes must be a number of bytes, not " + quota, e);
        }
    }

    /** As etcd: a bare number is hours in periodic mode and revisions in revision mode; none or 0 means never. */
    private AutoCompaction autoCompaction() {
        String retention = values.getOrDefault("auto-compaction-retention", "0");
        String mode = values.getOrDefault("auto-compaction-mode", "periodic");
        if (retention.equals("0")) {
            return AutoCompaction.NONE;
        }
        boolean isNumber = retention.chars().allMatch(Character::isDigit);
        try {
            return switch (mode) {
                case "periodic" ->
                    new AutoCompaction.Periodic(
                            isNumber ? Duration.ofHours(Long.parseLong(retention)) : GoDuration.parse(retention));
                case "revision" -> new AutoCompaction.Revisions(Long.parseLong(retention));
                default ->
                    throw new OperatorError(
                            "--etcd-arg auto-compaction-mode must be periodic or revision, not \"%s\"".formatted(mode));
            };
        } catch (IllegalArgumentException e) {
            throw new OperatorError(
                    "--etcd-arg auto-compaction-retention \"%s\" is not valid for mode %s".formatted(retention, mode),
                    e);
        }
    }
}
