package io.kvorum.controlplane;

import io.kvorum.engine.config.AutoCompaction;
import io.kvorum.engine.config.EngineConfig;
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
 * Parses {@code --etcd-arg}.
 *
 * @param values by the name of etcd's flag, without dashes
 */
public record EtcdArguments(Map<String, String> values) {
    public EtcdArguments {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /** @throws OperatorError if a value is invalid, as do the other methods */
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

    /** Returns the TLS rules for peer and client connections. */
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

    /** Returns the configuration of a store in this directory. */
    public EngineConfig engine(Path directory) {
        EngineConfig config = EngineConfig.in(directory).withAutoCompaction(autoCompaction());
        // as in etcd, a request may outlast two elections
        Duration twoElections = Duration.ofSeconds(5).plus(timings().election().multipliedBy(2));
        if (twoElections.compareTo(config.requestDeadline()) > 0) {
            config = config.withRequestDeadline(twoElections);
        }
        OptionalLong quota = quotaBytes();
        return quota.isPresent() ? config.withQuotaBytes(quota.getAsLong()) : config;
    }

    /** Returns the datastore's size limit, which is negative for no limit; empty for the datastore's default. */
    OptionalLong quotaBytes() {
        String quota = values.getOrDefault("quota-backend-bytes", "0");
        try {
            long bytes = Long.parseLong(quota);
            return bytes == 0 ? OptionalLong.empty() : OptionalLong.of(bytes);
        } catch (NumberFormatException e) {
            throw new OperatorError("--etcd-arg quota-backend-bytes must be a number of bytes, not " + quota, e);
        }
    }

    /** As in etcd, a bare number means hours in periodic mode and revisions in revision mode. No value or 0 disables compaction. */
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
