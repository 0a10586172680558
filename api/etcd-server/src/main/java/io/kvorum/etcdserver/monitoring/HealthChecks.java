package io.kvorum.etcdserver.monitoring;

import io.kvorum.etcdserver.backend.EtcdBackend;
import io.kvorum.etcdserver.rpc.ErrorTranslator;
import io.kvorum.http.QueryParameters;
import io.kvorum.model.Bytes;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Alarm;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Consistency;
import io.kvorum.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;

/** Runs the checks behind etcd's health endpoints. Thread-safe; calls block. */
final class HealthChecks {
    private static final Operation.Range ONE_KEY =
            new Operation.Range(new KeyRange(Bytes.wrap(new byte[] {0}), null), Revision.ZERO, 1);

    private final EtcdBackend store;
    private final LongAdder successes = new LongAdder();
    private final LongAdder failures = new LongAdder();

    HealthChecks(EtcdBackend store) {
        this.store = store;
    }

    /** One health check. */
    private enum Check {
        DATA_CORRUPTION("data_corruption"),
        SERIALIZABLE_READ("serializable_read"),
        LINEARIZABLE_READ("linearizable_read"),
        NON_LEARNER("non_learner"),
        /** Kvorum only: fails when the member has no disk space for its log or cannot write its vote. */
        DISK("disk");

        private final String text;

        Check(String text) {
            this.text = text;
        }
    }

    private static List<Check> checksOf(String probe) {
        return switch (probe) {
            case "livez" -> List.of(Check.SERIALIZABLE_READ);
            case "readyz" ->
                List.of(
                        Check.DATA_CORRUPTION,
                        Check.SERIALIZABLE_READ,
                        Check.LINEARIZABLE_READ,
                        Check.NON_LEARNER,
                        Check.DISK);
            default -> List.of();
        };
    }

    /** Serves {@code /health}. {@code exclude} names alarms to ignore; {@code serializable} skips the quorum check. */
    HttpEndpoints.Page health(QueryParameters query) {
        boolean isLocal = query.first("serializable").orElse("").equals("true");
        String reason = reason(query.all("exclude"), isLocal);
        (reason.isEmpty() ? successes : failures).increment();
        String text = "{\"health\":\"%s\",\"reason\":\"%s\"}".formatted(reason.isEmpty(), reason.replace("\"", "\\\""));
        return new HttpEndpoints.Page(
                reason.isEmpty() ? 200 : 503, HttpEndpoints.TEXT, reason.isEmpty() ? text : text + "\n");
    }

    /** Returns the failure reason; empty if healthy. */
    private String reason(List<String> excluded, boolean isLocal) {
        for (Alarm alarm : store.alarms()) {
            if (!excluded.contains(name(alarm.kind()))) {
                return "ALARM " + name(alarm.kind());
            }
        }
        if (store.isDamaged()) {
            return "DATABASE DAMAGED";
        }
        if (!isLocal && store.leadership().leader() == null) {
            return "RAFT NO LEADER";
        }
        return readFailure(isLocal ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE)
                .map(failure -> "RANGE ERROR:" + failure)
                .orElse("");
    }

    private static String name(Alarm.Kind kind) {
        return switch (kind) {
            case NONE -> "UNKNOWN";
            case NO_SPACE -> "NOSPACE";
            case CORRUPT -> "CORRUPT";
        };
    }

    /** Serves {@code /livez}, {@code /readyz} and their per-check subpaths; returns empty for any other path. */
    Optional<HttpEndpoints.Page> probe(String path, QueryParameters query) {
        String[] names = path.split("/", -1);
        List<Check> checks = names.length == 2 || names.length == 3 ? checksOf(names[1]) : List.of();
        if (names.length == 3) {
            return checks.stream()
                    .filter(check -> check.text.equals(names[2]))
                    .findFirst()
                    .map(check -> run(List.of(check), query));
        }
        Set<String> excluded = new TreeSet<>(query.all("exclude"));
        return checks.isEmpty()
                ? Optional.empty()
                : Optional.of(run(
                        checks.stream()
                                .filter(check -> !excluded.contains(check.text))
                                .toList(),
                        query));
    }

    private HttpEndpoints.Page run(List<Check> checks, QueryParameters query) {
        List<String> lines = new ArrayList<>();
        boolean hasFailed = false;
        for (Check check : checks) {
            Optional<String> failure = failure(check);
            hasFailed |= failure.isPresent();
            lines.add(failure.map(text -> "[-]%s failed: %s\n".formatted(check.text, text))
                    .orElse("[+]%s ok\n".formatted(check.text)));
        }
        if (hasFailed) {
            return new HttpEndpoints.Page(503, HttpEndpoints.TEXT, String.join("", lines) + "\n");
        }
        boolean isVerbose = query.first("verbose").isPresent();
        return new HttpEndpoints.Page(200, HttpEndpoints.TEXT, (isVerbose ? String.join("", lines) : "") + "ok\n");
    }

    private Optional<String> failure(Check check) {
        return switch (check) {
            case DATA_CORRUPTION -> corruption();
            case SERIALIZABLE_READ -> readFailure(Consistency.SERIALIZABLE);
            case LINEARIZABLE_READ -> readFailure(Consistency.LINEARIZABLE);
            case DISK -> store.trouble();
            case NON_LEARNER -> store.isLearner() ? Optional.of("not supported for learner") : Optional.empty();
        };
    }

    private Optional<String> corruption() {
        if (store.isDamaged()) {
            return Optional.of(
                    "this member's database is corrupt: remove the member and rejoin it with an empty database");
        }
        return store.alarms().stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.CORRUPT)
                ? Optional.of("alarm activated: CORRUPT")
                : Optional.empty();
    }

    private Optional<String> readFailure(Consistency consistency) {
        try {
            var ignored = store.range(ONE_KEY, consistency);
            return Optional.empty();
        } catch (StoreException e) {
            String text = ErrorTranslator.answer(e).getStatus().getDescription();
            return Optional.of(text == null ? e.getClass().getSimpleName() : text);
        }
    }

    long successes() {
        return successes.sum();
    }

    long failures() {
        return failures.sum();
    }
}
