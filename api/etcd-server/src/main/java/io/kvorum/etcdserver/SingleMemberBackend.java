package io.kvorum.etcdserver;

import io.kvorum.engine.MemberStatus;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.engine.watch.Watches;
import io.kvorum.etcdserver.backend.EtcdBackend;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.etcdserver.backend.StoreWatches;
import io.kvorum.model.Revision;
import io.kvorum.model.metrics.PrometheusText;
import io.kvorum.mvcc.Alarm;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.MemberId;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.store.Consistency;
import io.kvorum.store.Revisioned;
import io.kvorum.store.StoreStatus;
import java.util.List;
import java.util.Optional;

/** Presents a non-etcd datastore to etcd clients as a single-member cluster. */
record SingleMemberBackend(EtcdShim.Source source, EtcdServerConfig.Names names) implements EtcdBackend {
    @Override
    public Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency) {
        return source.store().range(range, consistency);
    }

    @Override
    public Revision revision() {
        return source.store().status().revision();
    }

    @Override
    public <T> Watches<T> watches() {
        return new StoreWatches<>(source.store());
    }

    @Override
    public PointInTimeContent freeze() {
        return source.content().get();
    }

    @Override
    public MemberId self() {
        return source.self();
    }

    @Override
    public Leadership leadership() {
        boolean isThere = source.store().leaderlessSince().isEmpty();
        return new Leadership(1, isThere ? self() : null, isThere);
    }

    @Override
    public MemberStatus status() {
        StoreStatus status = source.store().status();
        long size = source.sizeBytes().getAsLong();
        return new MemberStatus(status, leadership(), status.revision().value(), size, size);
    }

    @Override
    public List<ClusterMember> members() {
        return List.of(new ClusterMember(self(), names.member(), names.peerUrls(), names.clientUrls(), false));
    }

    @Override
    public List<Alarm> alarms() {
        return source.quota().isAlarmOn().getAsBoolean()
                ? List.of(new Alarm(self().value(), Alarm.Kind.NO_SPACE))
                : List.of();
    }

    void endAlarms() {
        source.quota().endAlarm().run();
    }

    @Override
    public long quotaBytes() {
        return source.quota().bytes();
    }

    @Override
    public boolean isDamaged() {
        return false;
    }

    @Override
    public Optional<String> trouble() {
        return Optional.empty();
    }

    @Override
    public void describeTimes(PrometheusText text) {
        // there is no log and no peer
    }
}
