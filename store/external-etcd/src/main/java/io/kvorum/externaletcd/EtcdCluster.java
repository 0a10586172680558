package io.kvorum.externaletcd;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.grpc.MethodDescriptor;
import io.kvorum.model.Revision;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** The leases and the members of an etcd cluster. Calls throw {@code StoreException}. Thread-safe. */
public final class EtcdCluster {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    /** A member, whose name and client URLs are empty until it has started. */
    public record Member(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {}

    private final EtcdClient calls;
    private final MemberChannels channels;

    EtcdCluster(EtcdClient calls, MemberChannels channels) {
        this.calls = calls;
        this.channels = channels;
    }

    /** Lists the members, and sends further requests to those that vote and serve clients. */
    public List<Member> syncMembers() {
        List<Member> members = calls
                .ask(request(
                        ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance(), Request.Kind.READ))
                .getMembersList()
                .stream()
                .map(each -> new Member(
                        each.getID(),
                        each.getName(),
                        List.copyOf(each.getPeerURLsList()),
                        List.copyOf(each.getClientURLsList()),
                        each.getIsLearner()))
                .toList();
        channels.use(members.stream()
                .filter(member -> !member.isLearner())
                .flatMap(member -> member.clientUrls().stream())
                .map(URI::create)
                .toList());
        return members;
    }

    public long sizeBytes() {
        return calls.ask(request(
                        MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), Request.Kind.LOCAL_READ))
                .getDbSizeInUse();
    }

    /** Returns the lease's ID, which etcd chooses if it is zero. */
    public long grant(long lease, long ttlSeconds) {
        return calls.ask(request(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder()
                                .setID(lease)
                                .setTTL(ttlSeconds)
                                .build(),
                        Request.Kind.WRITE))
                .getID();
    }

    /** Returns false if the lease has expired. */
    public boolean keepAlive(long lease) {
        return calls.exchange(request(
                                LeaseGrpc.getLeaseKeepAliveMethod(),
                                LeaseKeepAliveRequest.newBuilder().setID(lease).build(),
                                Request.Kind.READ))
                        .getTTL()
                > 0;
    }

    public void revoke(long lease) {
        calls.ask(request(
                LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(lease).build(),
                Request.Kind.WRITE));
    }

    private static <Q, A> Request<Q, A> request(MethodDescriptor<Q, A> method, Q message, Request.Kind kind) {
        return new Request<>(method, message, kind, Revision.ZERO, LIMIT);
    }
}
