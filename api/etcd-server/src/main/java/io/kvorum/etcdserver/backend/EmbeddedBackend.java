package io.kvorum.etcdserver.backend;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.MemberStatus;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.engine.watch.Watches;
import io.kvorum.model.Revision;
import io.kvorum.model.metrics.PrometheusText;
import io.kvorum.mvcc.Alarm;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.PeerTraffic;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshot.StoreContent;
import io.kvorum.store.Consistency;
import io.kvorum.store.Revisioned;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Presents the embedded store as one member of an etcd cluster. */
public record EmbeddedBackend(EmbeddedStore store) implements EtcdBackend {
    private static final Logger logger = LoggerFactory.getLogger(EmbeddedBackend.class);

    @Override
    public Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency) {
        return store.range(range, consistency);
    }

    @Override
    public Revision revision() {
        return store.revision();
    }

    @Override
    public <T> Watches<T> watches() {
        return store.watches();
    }

    @Override
    public PointInTimeContent freeze() {
        return new StoreContent(store.freeze());
    }

    @Override
    public MemberId self() {
        return store.maintenance().self();
    }

    @Override
    public Leadership leadership() {
        return store.leadership();
    }

    @Override
    public MemberStatus status() {
        return store.memberStatus();
    }

    @Override
    public List<ClusterMember> members() {
        return store.members().all();
    }

    @Override
    public List<Alarm> alarms() {
        return store.maintenance().alarms();
    }

    @Override
    public long quotaBytes() {
        return store.maintenance().quotaBytes();
    }

    @Override
    public boolean isDamaged() {
        return store.isDamaged();
    }

    @Override
    public Optional<String> trouble() {
        return store.trouble();
    }

    @Override
    public Optional<Proposals> proposals() {
        return Optional.of(new Proposals(store.pendingProposals(), store.failedProposals()));
    }

    @Override
    public void describeTimes(PrometheusText text) {
        text.family(
                "etcd_disk_backend_commit_duration_seconds", "Duration of commits to the database file.", "histogram");
        text.histogram(
                "etcd_disk_backend_commit_duration_seconds", "", store.commits().snapshot());
        text.counter("etcd_server_slow_apply_total", "Raft entries that were slow to apply.", store.slowApplies());
        try {
            log(text);
        } catch (LogUnavailable e) {
            logger.atDebug().setCause(e).log("the Raft log has stopped and reports no status");
        }
    }

    private void log(PrometheusText text) {
        text.family("etcd_disk_wal_fsync_duration_seconds", "Duration of fsync calls on the Raft log.", "histogram");
        text.histogram(
                "etcd_disk_wal_fsync_duration_seconds", "", store.logSyncs().snapshot());
        text.family("etcd_network_peer_round_trip_time_seconds", "Round-trip time to each other member.", "histogram");
        Map<MemberId, PeerTraffic> traffic = store.traffic();
        traffic.forEach((peer, one) -> text.histogram(
                "etcd_network_peer_round_trip_time_seconds",
                "To=\"%s\"".formatted(peer),
                one.roundTrips().snapshot()));
        text.family("etcd_network_peer_sent_bytes_total", "Bytes sent to each other member.", "counter");
        traffic.forEach((peer, one) ->
                text.line("etcd_network_peer_sent_bytes_total", "To=\"%s\"".formatted(peer), one.sentBytes()));
        text.family("etcd_network_peer_received_bytes_total", "Bytes received from each other member.", "counter");
        traffic.forEach((peer, one) -> text.line(
                "etcd_network_peer_received_bytes_total", "From=\"%s\"".formatted(peer), one.receivedBytes()));
        text.family(
                "etcd_network_peer_sent_failures_total",
                "Messages that could not be sent to each other member.",
                "counter");
        traffic.forEach((peer, one) ->
                text.line("etcd_network_peer_sent_failures_total", "To=\"%s\"".formatted(peer), one.failures()));
    }
}
