package io.kvorum.controlplane;

import io.kvorum.engine.config.AutoCompaction;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.jraft.JRaftLogConfig;
import io.kvorum.jraft.JRaftLogConfig.Timings;
import io.kvorum.model.GoDuration;
import io.kvorum.model.OperatorError;
import io.kvorum.model.TlsRules;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.argument.CipherSuiteNames;
import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.model.argument.ValueCheck;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/** Parses {@code --etcd-arg}. Immutable. */
public final class EtcdArguments {
    private static final ComponentArgument HEARTBEAT = ComponentArgument.of(
                    "heartbeat-interval",
                    "integer",
                    "Raft heartbeat interval in milliseconds; the default is at most a third of the election timeout")
            .withDefault(Timings.DEFAULT.heartbeat().toMillis());
    private static final ComponentArgument ELECTION = ComponentArgument.of(
                    "election-timeout", "integer", "Raft election timeout in milliseconds")
            .withDefault(Timings.DEFAULT.election().toMillis());
    private static final ComponentArgument SNAPSHOT_COUNT = ComponentArgument.of(
                    "snapshot-count", "integer", "Number of Raft entries between Raft snapshots")
            .withDefault(JRaftLogConfig.SNAPSHOT_ENTRIES);
    private static final ComponentArgument QUOTA = ComponentArgument.of(
            "quota-backend-bytes", "integer", "Size limit of the datastore, also for SQLite; negative for no limit");
    private static final ComponentArgument COMPACTION_MODE = ComponentArgument.of(
                    "auto-compaction-mode", "string", "periodic or revision")
            .withDefault("periodic");
    private static final ComponentArgument RETENTION = ComponentArgument.of(
                    "auto-compaction-retention",
                    "string",
                    "History to keep: hours or a duration in periodic mode, revisions in revision mode; 0 disables auto-compaction")
            .withDefault(0);
    private static final ComponentArgument TLS_VERSION =
            ComponentArgument.of("tls-min-version", "string", "Minimum TLS version");
    private static final ComponentArgument CIPHER_SUITES = ComponentArgument.of(
                    "cipher-suites", "list", "Allowed TLS cipher suites")
            .withCheck(CipherSuiteNames.CHECK);

    private static final ComponentArgument CLIENT_URLS = ComponentArgument.of(
                    "listen-client-urls", "list", "Addresses of the etcd API, as https://IP:PORT")
            .withComputedDefault("port 2379 of 127.0.0.1 and the node IP")
            .withCheck(ValueCheck.ofEachItem(url -> EtcdListenUrls.parse(url, "https")));
    private static final ComponentArgument METRICS_URLS = ComponentArgument.of(
                    "listen-metrics-urls",
                    "list",
                    "Addresses of health and metrics without authentication, as http://IP:PORT; overrides --etcd-expose-metrics")
            .withDefault("http://127.0.0.1:2381")
            .withCheck(ValueCheck.ofEachItem(url -> EtcdListenUrls.parse(url, "http")));
    private static final ComponentArgument CLIENT_CRL = ComponentArgument.of(
                    "client-crl-file",
                    "path",
                    "Revocation list for client certificates; a change applies to new TLS sessions")
            .checkedBy(values -> crlFile(values).ifPresent(CrlTrustManager::read));

    /** The supported keys, in the order of the reference. */
    public static final List<ComponentArgument> ALL = List.of(
            HEARTBEAT,
            ELECTION,
            SNAPSHOT_COUNT,
            QUOTA,
            COMPACTION_MODE,
            RETENTION,
            TLS_VERSION,
            CIPHER_SUITES,
            CLIENT_URLS,
            METRICS_URLS,
            CLIENT_CRL);

    private final ArgumentValues values;

    /** @param values by the name of etcd's flag, without dashes */
    public EtcdArguments(Map<String, String> values) {
        this.values = new ArgumentValues("--etcd-arg", values);
    }

    /** @throws OperatorError if a value is invalid, as do the other methods */
    public Timings timings() {
        int election = values.number(ELECTION);
        int heartbeat =
                values.isSet(HEARTBEAT) ? values.number(HEARTBEAT) : Math.min(values.number(HEARTBEAT), election / 3);
        try {
            return new Timings(Duration.ofMillis(heartbeat), Duration.ofMillis(election));
        } catch (IllegalArgumentException e) {
            throw new OperatorError("--etcd-arg: " + e.getMessage(), e);
        }
    }

    public int snapshotEntries() {
        return values.number(SNAPSHOT_COUNT);
    }

    /** Returns the TLS rules for peer and client connections. */
    public TlsRules tls() {
        String lowest = values.exactText(TLS_VERSION);
        String suites = values.exactText(CIPHER_SUITES);
        boolean isTls13Alone = switch (lowest) {
            case "", "TLS1.2" -> false;
            case "TLS1.3" -> true;
            default -> throw values.invalid(TLS_VERSION, "TLS1.2 or TLS1.3");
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

    /** Returns the available addresses of {@code listen-client-urls}, if it is set. */
    Optional<List<InetSocketAddress>> clientAddresses() {
        return values.find(CLIENT_URLS).map(urls -> EtcdListenUrls.available(urls, "https"));
    }

    /** Returns the available addresses of {@code listen-metrics-urls}, if it is set. */
    Optional<List<InetSocketAddress>> metricsAddresses() {
        return values.isSet(METRICS_URLS)
                ? Optional.of(EtcdListenUrls.available(values.exactText(METRICS_URLS), "http"))
                : Optional.empty();
    }

    List<String> unservedUrls(List<InetSocketAddress> clients, List<InetSocketAddress> metrics) {
        return Stream.concat(
                        EtcdListenUrls.unserved(values.find(CLIENT_URLS).orElse(""), "https", clients).stream(),
                        EtcdListenUrls.unserved(values.find(METRICS_URLS).orElse(""), "http", metrics).stream())
                .toList();
    }

    X509TrustManager clientTrust(X509TrustManager authorities) {
        return crlFile(values)
                .<X509TrustManager>map(file -> new CrlTrustManager(authorities, file))
                .orElse(authorities);
    }

    private static Optional<Path> crlFile(ArgumentValues values) {
        return values.find(CLIENT_CRL).map(Path::of);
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
        String quota = values.exactText(QUOTA.withDefault(0));
        try {
            long bytes = Long.parseLong(quota);
            return bytes == 0 ? OptionalLong.empty() : OptionalLong.of(bytes);
        } catch (NumberFormatException e) {
            throw new OperatorError("--etcd-arg quota-backend-bytes must be a number of bytes, not " + quota, e);
        }
    }

    /** As in etcd, a bare number means hours in periodic mode and revisions in revision mode. No value or 0 disables compaction. */
    private AutoCompaction autoCompaction() {
        String retention = values.exactText(RETENTION);
        String mode = values.exactText(COMPACTION_MODE);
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
                default -> throw values.invalid(COMPACTION_MODE, "periodic or revision");
            };
        } catch (IllegalArgumentException e) {
            throw new OperatorError(
                    "--etcd-arg auto-compaction-retention \"%s\" is not valid for mode %s".formatted(retention, mode),
                    e);
        }
    }
}
