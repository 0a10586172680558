package io.kvorum.etcdserver.service;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberAddResponse;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberPromoteResponse;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberRemoveResponse;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.api.MemberUpdateResponse;
import io.grpc.stub.StreamObserver;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.etcdserver.rpc.EtcdError;
import io.kvorum.etcdserver.rpc.RequestAuthorizer;
import io.kvorum.etcdserver.rpc.ResponseHeaders;
import io.kvorum.etcdserver.rpc.UnaryCalls;
import io.kvorum.raft.MemberId;
import java.util.List;
import java.util.random.RandomGenerator;

/** etcd's Cluster service: membership. Thread-safe; calls block. */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
    private final EmbeddedStore store;
    private final ResponseHeaders headers;
    private final RequestAuthorizer gate;
    private final RandomGenerator random;

    public ClusterService(
            EmbeddedStore store, ResponseHeaders headers, RequestAuthorizer gate, RandomGenerator random) {
        this.store = store;
        this.headers = headers;
        this.gate = gate;
        this.random = random;
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            gate.pass().isRoot();
            // Apply other members' changes before checking whether this one is allowed.
            store.readBarrier();
            if (request.getPeerURLsCount() == 0) {
                throw EtcdError.BAD_MEMBER_URLS.exception();
            }
            MemberId id = new MemberId(random.nextLong(1, Long.MAX_VALUE));
            ClusterMember added = store.members().add(id, request.getPeerURLsList(), request.getIsLearner());
            return MemberAddResponse.newBuilder()
                    .setHeader(headers.bare())
                    .setMember(member(added))
                    .addAllMembers(members())
                    .build();
        });
    }

    @Override
    public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            gate.pass().isRoot();
            // Apply other members' changes before checking whether this one is allowed.
            store.readBarrier();
            var id = new MemberId(request.getID());
            List<MemberId> voters = store.members().all().stream()
                    .filter(member -> !member.isLearner())
                    .map(ClusterMember::id)
                    .toList();
            if (voters.equals(List.of(id))) {
                throw EtcdError.NOT_ENOUGH_MEMBERS.exception();
            }
            store.members().remove(id);
            return MemberRemoveResponse.newBuilder()
                    .setHeader(headers.bare())
                    .addAllMembers(members())
                    .build();
        });
    }

    @Override
    public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            gate.pass().isRoot();
            // Apply other members' changes before checking whether this one is allowed.
            store.readBarrier();
            if (request.getPeerURLsCount() == 0) {
                throw EtcdError.BAD_MEMBER_URLS.exception();
            }
            store.members().update(new MemberId(request.getID()), request.getPeerURLsList());
            return MemberUpdateResponse.newBuilder()
                    .setHeader(headers.bare())
                    .addAllMembers(members())
                    .build();
        });
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            gate.pass().isAuthenticated();
            if (request.getLinearizable()) {
                store.readBarrier();
            }
            return MemberListResponse.newBuilder()
                    .setHeader(headers.bare())
                    .addAllMembers(members())
                    .build();
        });
    }

    @Override
    public void memberPromote(MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> caller) {
        UnaryCalls.answer(caller, () -> {
            gate.pass().isRoot();
            // Apply other members' changes before checking whether this one is allowed.
            store.readBarrier();
            store.members().promote(new MemberId(request.getID()));
            return MemberPromoteResponse.newBuilder()
                    .setHeader(headers.bare())
                    .addAllMembers(members())
                    .build();
        });
    }

    private List<Member> members() {
        return store.members().all().stream().map(ClusterService::member).toList();
    }

    public static Member member(ClusterMember member) {
        return Member.newBuilder()
                .setID(member.id().value())
                .setName(member.name())
                .addAllPeerURLs(member.peerUrls())
                .addAllClientURLs(member.clientUrls())
                .setIsLearner(member.isLearner())
                .build();
    }
}
