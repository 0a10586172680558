package io.kvorum.etcdserver.monitoring;

import io.grpc.Status;
import io.kvorum.engine.MemberStatus;
import io.kvorum.etcdserver.backend.EtcdBackend;
import io.kvorum.etcdserver.backend.LeaderMonitor;
import io.kvorum.etcdserver.watch.WatchMetrics;
import io.kvorum.model.metrics.PrometheusText;
import io.kvorum.store.StoreException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Renders {@code /metrics} with the names that etcd's dashboards and alerts use. Thread-safe. */
final class Metrics {
    private static final String API = "etcdserverpb.";
    /** The methods whose calls become Raft log entries. */
    private static final List<String> PROPOSALS = List.of(
            API + "KV/Put",
            API + "KV/DeleteRange",
            API + "KV/Txn",
            API + "KV/Compact",
            API + "Lease/LeaseGrant",
            API + "Lease/LeaseRevoke");
    /** The status codes of a failed proposal. */
    private static final List<Status.Code> LOST =
            List.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.UNKNOWN, Status.Code.INTERNAL);

    private final EtcdBackend store;
    private final Sources sources;
    private final String version;

    /** The sources of the metrics that the store does not provide. */
    record Sources(HealthChecks health, CallMetrics calls, LeaderMonitor leader, WatchMetrics watches) {}

    Metrics(EtcdBackend store, Sources sources, String version) {
        this.store = store;
        this.sources = sources;
        this.version = version;
    }

    String text() {
        PrometheusText text = new PrometheusText();
        try {
            MemberStatus status = store.status();
            server(text, status);
            mvcc(text, status);
        } catch (StoreException e) {
            text.gauge("etcd_server_has_leader", "1 if this member knows a leader.", 0);
        }
        store.describeTimes(text);
        proposals(text);
        operations(text);
        calls(text);
        ProcessMetrics.write(text);
        return text.toString();
    }

    private void server(PrometheusText text, MemberStatus status) {
        text.gauge(
                "etcd_server_has_leader",
                "1 if this member knows a leader.",
                status.leadership().leader() == null ? 0 : 1);
        text.gauge(
                "etcd_server_is_leader",
                "1 if this member is the leader.",
                status.leadership().isSelf() ? 1 : 0);
        text.gauge("etcd_server_is_learner", "1 if this member is a learner.", store.isLearner() ? 1 : 0);
        text.counter(
                "etcd_server_leader_changes_seen_total",
                "Leader changes since this member started.",
                sources.leader().changes());
        text.gauge(
                "etcd_server_proposals_committed_total",
                "Index of the last Raft entry that is committed and applied on this member.",
                status.appliedIndex());
        text.gauge(
                "etcd_server_proposals_applied_total",
                "Index of the last Raft entry that this member applied.",
                status.appliedIndex());
        text.gauge("etcd_server_quota_backend_bytes", "Size limit of the database.", store.quotaBytes());
        text.counter(
                "etcd_server_health_success",
                "Health checks that passed.",
                sources.health().successes());
        text.counter(
                "etcd_server_health_failures",
                "Health checks that failed.",
                sources.health().failures());
        text.family("etcd_server_version", "Running version, given in the label.", "gauge");
        text.line("etcd_server_version", "server_version=\"%s\"".formatted(version), 1);
        text.family("etcd_cluster_version", "Running version, given in the label.", "gauge");
        text.line("etcd_cluster_version", "cluster_version=\"%s\"".formatted(minor()), 1);
        text.family("etcd_server_id", "ID of this member, in the label.", "gauge");
        text.line("etcd_server_id", "server_id=\"%s\"".formatted(store.self()), 1);
    }

    private String minor() {
        return version.substring(0, version.lastIndexOf('.'));
    }

    private static void mvcc(PrometheusText text, MemberStatus status) {
        text.gauge("etcd_mvcc_db_total_size_in_bytes", "Size of the database file.", status.sizeBytes());
        text.gauge(
                "etcd_mvcc_db_total_size_in_use_in_bytes",
                "Size of the database without its free pages.",
                status.sizeInUseBytes());
        text.gauge(
                "etcd_debugging_mvcc_current_revision",
                "Latest revision.",
                status.store().revision().value());
        text.gauge(
                "etcd_debugging_mvcc_compact_revision",
                "Revision up to which history is compacted.",
                status.store().compacted().value());
    }

    private void proposals(PrometheusText text) {
        EtcdBackend.Proposals proposals = store.proposals().orElseGet(this::writeCalls);
        text.gauge(
                "etcd_server_proposals_pending",
                "Writes that wait for their Raft entry to be applied.",
                proposals.pending());
        text.counter(
                "etcd_server_proposals_failed_total",
                "Writes that Raft rejected or whose outcome is unknown.",
                proposals.failed());
    }

    private EtcdBackend.Proposals writeCalls() {
        long underWay = 0;
        long failed = 0;
        for (String name : PROPOSALS) {
            CallMetrics.OfMethod method = sources.calls().methods().get(name);
            if (method != null) {
                underWay += method.underWay();
                failed += LOST.stream().mapToLong(method::ended).sum();
            }
        }
        return new EtcdBackend.Proposals(underWay, failed);
    }

    private void operations(PrometheusText text) {
        operation(text, "put", "KV/Put");
        operation(text, "delete", "KV/DeleteRange");
        operation(text, "range", "KV/Range");
        operation(text, "txn", "KV/Txn");
        text.gauge(
                "etcd_debugging_mvcc_watcher_total",
                "Open watches of etcd clients.",
                sources.watches().watches());
        text.gauge(
                "etcd_debugging_mvcc_watch_stream_total",
                "Open watch streams of etcd clients.",
                sources.watches().streams());
        text.gauge(
                "etcd_debugging_mvcc_slow_watcher_total",
                "Watches that are blocked by a slow client.",
                sources.watches().waiting());
        text.counter(
                "etcd_debugging_mvcc_events_total",
                "Watch events sent to etcd clients.",
                sources.watches().events());
    }

    private void operation(PrometheusText text, String name, String method) {
        long count = sources.calls().ended(API + method, Status.Code.OK);
        String help = "Successful %s calls of etcd clients.".formatted(name);
        text.counter("etcd_mvcc_%s_total".formatted(name), help, count);
        text.counter("etcd_debugging_mvcc_%s_total".formatted(name), help, count);
    }

    private void calls(PrometheusText text) {
        Map<String, CallMetrics.OfMethod> methods = sources.calls().methods();
        text.family("grpc_server_started_total", "Started gRPC calls, by method.", "counter");
        methods.forEach((name, one) -> text.line("grpc_server_started_total", labels(name, one), one.started.sum()));
        text.family("grpc_server_handled_total", "Completed gRPC calls, by method and status code.", "counter");
        methods.forEach((name, one) -> {
            for (Status.Code code : Status.Code.values()) {
                if (code == Status.Code.OK || one.ended(code) > 0) {
                    String labels = "grpc_code=\"%s\",%s".formatted(name(code), labels(name, one));
                    text.line("grpc_server_handled_total", labels, one.ended(code));
                }
            }
        });
        text.family("grpc_server_msg_received_total", "Received gRPC messages, by method.", "counter");
        methods.forEach(
                (name, one) -> text.line("grpc_server_msg_received_total", labels(name, one), one.received.sum()));
        text.family("grpc_server_msg_sent_total", "Sent gRPC messages, by method.", "counter");
        methods.forEach((name, one) -> text.line("grpc_server_msg_sent_total", labels(name, one), one.sent.sum()));
        // unary calls only: the duration of a watch stream is meaningless
        text.family("grpc_server_handling_seconds", "Duration of unary gRPC calls.", "histogram");
        methods.forEach((name, one) -> {
            if (one.type().equals("unary")) {
                text.histogram("grpc_server_handling_seconds", labels(name, one), one.handling.snapshot());
            }
        });
        text.family("etcd_server_client_requests_total", "Client calls, by the client's API version.", "counter");
        sources.calls()
                .requests()
                .forEach((labels, count) -> text.line("etcd_server_client_requests_total", labels, count.sum()));
        text.counter(
                "etcd_network_client_grpc_received_bytes_total",
                "Bytes that gRPC clients sent to this member.",
                sources.calls().receivedBytes());
        text.counter(
                "etcd_network_client_grpc_sent_bytes_total",
                "Bytes that this member sent to gRPC clients.",
                sources.calls().sentBytes());
    }

    private static String labels(String name, CallMetrics.OfMethod method) {
        int slash = name.lastIndexOf('/');
        return "grpc_method=\"%s\",grpc_service=\"%s\",grpc_type=\"%s\""
                .formatted(name.substring(slash + 1), name.substring(0, Math.max(0, slash)), method.type());
    }

    /** Returns the Prometheus label for a code: {@code INVALID_ARGUMENT} becomes InvalidArgument, and OK is unchanged. */
    private static String name(Status.Code code) {
        if (code == Status.Code.OK) {
            return "OK";
        }
        if (code == Status.Code.CANCELLED) {
            return "Canceled"; // the spelling of gRPC for Go
        }
        StringBuilder name = new StringBuilder();
        for (String word : code.name().split("_", -1)) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.toString();
    }
}
