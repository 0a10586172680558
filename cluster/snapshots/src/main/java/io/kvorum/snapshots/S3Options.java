package io.kvorum.snapshots;

import io.kvorum.model.GoBoolean;
import io.kvorum.model.GoDuration;
import io.kvorum.snapshot.catalogue.Retention;
import io.kvorum.snapshot.s3.ProxyRules;
import io.kvorum.snapshot.s3.S3Settings;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The values of the {@code --etcd-s3-...} flags, keyed by name without that prefix. Immutable; {@code toString} hides them. */
public final class S3Options {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final SortedMap<String, String> values;
    private final Map<String, String> environment;

    private S3Options(SortedMap<String, String> values, Map<String, String> environment) {
        this.values = Collections.unmodifiableSortedMap(values);
        this.environment = Map.copyOf(environment);
    }

    /** Keeps the known options that are not empty. */
    public static S3Options of(Map<String, String> given) {
        SortedMap<String, String> values = new TreeMap<>(given);
        values.keySet().retainAll(S3Option.ALL.stream().map(S3Option::name).toList());
        values.values().removeIf(String::isEmpty);
        return new S3Options(values, Map.of());
    }

    /** A copy that uses the proxies in these environment variables. */
    public S3Options in(Map<String, String> variables) {
        return new S3Options(values, variables);
    }

    /** A copy with another location. */
    public S3Options at(String bucket, String folder) {
        SortedMap<String, String> moved = new TreeMap<>(values);
        moved.put("bucket", bucket);
        moved.put("folder", folder);
        return new S3Options(moved, environment);
    }

    /** A copy with these overrides. */
    public S3Options under(S3Options others) {
        SortedMap<String, String> both = new TreeMap<>(values);
        if (others.values.containsKey("access-key")) {
            // a session token is valid only with its own keys
            both.remove("session-token");
        }
        both.putAll(others.values);
        return new S3Options(both, others.environment.isEmpty() ? environment : others.environment);
    }

    boolean hasLocationOf(S3Options other) {
        return Stream.of("endpoint", "bucket", "folder", "config-secret")
                .allMatch(name -> text(name).equals(other.text(name)));
    }

    /** The Secret with the remaining settings. It is ignored if a flag sets the bucket. */
    public Optional<String> secret() {
        return values.containsKey("bucket") ? Optional.empty() : Optional.ofNullable(values.get("config-secret"));
    }

    boolean hasRetention() {
        return values.containsKey("retention");
    }

    /** The number of snapshots kept in S3 per prefix; empty for the same as on disk. */
    public Optional<Integer> retention() {
        return Optional.ofNullable(values.get("retention")).map(text -> {
            try {
                return Retention.limit(Integer.parseInt(text));
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(
                        "--etcd-s3-retention must be a number, not \"%s\"".formatted(text), e);
            }
        });
    }

    /** @throws IllegalArgumentException if an option is missing or invalid */
    public S3Settings settings() {
        retention();
        if (text("bucket").isEmpty()) {
            throw new IllegalArgumentException(
                    secret().isPresent()
                            ? "the Secret of --etcd-s3-config-secret has no bucket name, or cannot be read because no server "
                                    + "is running; set --etcd-s3-bucket"
                            : "--etcd-s3 needs --etcd-s3-bucket");
        }
        if (text("access-key").isEmpty() != text("secret-key").isEmpty()) {
            throw new IllegalArgumentException("--etcd-s3-access-key and --etcd-s3-secret-key must be set together");
        }
        return new S3Settings(
                new S3Settings.Place(
                        text("bucket"), values.getOrDefault("region", "us-east-1"), withoutSlashes(text("folder"))),
                connection(),
                text("access-key").isEmpty()
                        ? Optional.empty()
                        : Optional.of(new S3Settings.Credentials(
                                text("access-key"), text("secret-key"), text("session-token"))),
                timeout());
    }

    private S3Settings.Connection connection() {
        String endpoint = values.getOrDefault("endpoint", "s3.amazonaws.com");
        boolean isPlain = isOn("insecure") || endpoint.startsWith("http://");
        S3Settings.Lookup lookup = switch (values.getOrDefault("bucket-lookup-type", "auto")
                .toLowerCase(Locale.ROOT)) {
            case "auto" -> S3Settings.Lookup.AUTO;
            case "dns" -> S3Settings.Lookup.DNS;
            case "path" -> S3Settings.Lookup.PATH;
            default -> throw new IllegalArgumentException("--etcd-s3-bucket-lookup-type must be auto, dns or path");
        };
        return new S3Settings.Connection(
                withoutSlashes(endpoint.replaceFirst("^https?://", "")),
                lookup,
                isPlain,
                isOn("skip-ssl-verify"),
                text("endpoint-ca"),
                new ProxyRules(text("proxy"), environment));
    }

    private Duration timeout() {
        String text = text("timeout");
        try {
            Duration timeout = text.isEmpty() ? TIMEOUT : GoDuration.parse(text);
            return timeout.isPositive() ? timeout : TIMEOUT;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "--etcd-s3-timeout must be a duration such as 5m, not \"%s\"".formatted(text), e);
        }
    }

    private String text(String name) {
        return values.getOrDefault(name, "");
    }

    private boolean isOn(String name) {
        String value = text(name);
        return !value.isEmpty()
                && GoBoolean.parse(value)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "--etcd-s3-%s must be true or false, not \"%s\"".formatted(name, value)));
    }

    private static String withoutSlashes(String text) {
        return text.replaceAll("^/+|/+$", "");
    }

    @Override
    public String toString() {
        return values.keySet().toString();
    }
}
