package io.kvorum.etcdserver.service;

import io.etcd.jetcd.api.DowngradeInfo;
import io.etcd.jetcd.api.StatusResponse;
import io.kvorum.engine.MemberStatus;
import io.kvorum.etcdserver.backend.EtcdBackend;
import io.kvorum.etcdserver.monitoring.HttpEndpoints;
import io.kvorum.etcdserver.rpc.EtcdError;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.mvcc.Alarm;
import io.kvorum.raft.MemberId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds etcd's status response for a member. Stateless. */
public final class StatusResponses {
    private StatusResponses() {}

    public static StatusResponse of(EtcdBackend store, ResponseHeaders headers, String version) {
        MemberStatus status = store.status();
        MemberId leader = status.leadership().leader();
        return StatusResponse.newBuilder()
                .setHeader(headers.at(status.store().revision()))
                .setVersion(version)
                .setDbSize(status.sizeBytes())
                .setDbSizeInUse(status.sizeInUseBytes())
                .setDbSizeQuota(store.quotaBytes())
                .setLeader(leader == null ? 0 : leader.value())
                .setRaftTerm(status.leadership().term())
                .setRaftIndex(status.appliedIndex())
                .setRaftAppliedIndex(status.appliedIndex())
                .setIsLearner(store.isLearner())
                .setStorageVersion(HttpEndpoints.minor(version))
                .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
                .addAllErrors(errors(store, leader))
                .build();
    }

    private static List<String> errors(EtcdBackend store, @Nullable MemberId leader) {
        List<String> errors = new ArrayList<>();
        if (leader == null) {
            errors.add(EtcdError.NO_LEADER.text());
        }
        for (Alarm alarm : store.alarms()) {
            errors.add("memberID:%s alarm:%s "
                    .formatted(Long.toUnsignedString(alarm.member()), AlarmMessages.type(alarm.kind())));
        }
        return errors;
    }
}
