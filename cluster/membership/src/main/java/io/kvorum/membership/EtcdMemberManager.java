package io.kvorum.membership;

import io.kvorum.engine.member.ClusterMember;
import io.kvorum.engine.member.Members;
import io.kvorum.raft.MemberId;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.MemberList;
import io.kvorum.supervisor.StoreMembers;
import io.kvorum.supervisor.StoreMembers.JoinRejected;
import io.kvorum.supervisor.StoreMembers.StoreMember;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the etcd members for the supervisor, and adds joining servers one at a time. Thread-safe. */
public final class EtcdMemberManager implements StoreMembers {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdMemberManager.class);
    private static final Duration ENTRY_LIMIT = Duration.ofSeconds(60);
    /** The time after which a learner that waits for its seat asks again, and so learns of a dismissal. */
    private static final Duration SEAT_LIMIT = Duration.ofSeconds(5);

    private static final Duration CALL_LIMIT = Duration.ofSeconds(1);
    /** A member is considered down after this many failed calls. */
    private static final int CALLS = 3;

    private static final int DISCARD_SERVICE = 9;

    private final Members members;
    private final long clusterId;
    private final Seats seats;
    /** Queues the additions of members, but not their catching up. A server that waits too long is told to retry. */
    private final Semaphore turn = new Semaphore(1, true);

    public EtcdMemberManager(Members members, long clusterId, Seats seats) {
        this.seats = seats;
        this.members = members;
        this.clusterId = clusterId;
    }

    @Override
    public String clusterId() {
        return "%016x".formatted(clusterId);
    }

    @Override
    public List<StoreMember> all() {
        return members.all().stream()
                .map(member -> new StoreMember(
                        member.id().toString(),
                        member.name(),
                        member.peerUrls(),
                        member.clientUrls(),
                        member.isLearner()))
                .toList();
    }

    @Override
    public List<StoreMember> join(String nodeName, StoreMember newcomer) {
        try {
            if (!turn.tryAcquire(ENTRY_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new JoinRejected("other servers are joining; try again", false);
            }
            MemberId id;
            try {
                id = add(nodeName, newcomer);
            } finally {
                turn.release();
            }
            awaitVote(id, newcomer);
            return all();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new JoinRejected("this server is shutting down; try another server", false);
        } catch (StoreException e) {
            throw new JoinRejected("cannot change the membership now: " + e.getMessage(), false);
        }
    }

    private MemberId add(String nodeName, StoreMember newcomer) {
        var id = new MemberId(Long.parseUnsignedLong(newcomer.id(), 16));
        if (find(id).isEmpty()) {
            boolean needsSeat = seats.policy().isEnabled();
            if (needsSeat) {
                seats.admit(id, nodeName, newcomer.clientUrls().isEmpty());
            }
            clearPlace(nodeName, newcomer);
            members.add(id, newcomer.peerUrls(), needsSeat);
            seats.announceArrival();
            LOG.atInfo()
                    .addKeyValue("node", nodeName)
                    .addKeyValue("member", id)
                    .addKeyValue("peer-urls", newcomer.peerUrls())
                    .log("a server is joining");
        } else {
            members.resumePromotion(id);
            members.redirectJoin(id, newcomer.peerUrls());
        }
        return id;
    }

    private void awaitVote(MemberId id, StoreMember newcomer) {
        if (isLearner(id) && !seats.policy().isEnabled()) {
            members.awaitCaughtUp(id, ENTRY_LIMIT);
            members.promote(id);
        } else if (isLearner(id) && !members.awaitVote(id, SEAT_LIMIT)) {
            throw new JoinRejected(
                    "this server is a learner until it has caught up, and any server that it replaces has been unreachable for %d s"
                            .formatted(seats.policy().after().toSeconds()),
                    false);
        }
        if (!members.awaitVote(id, ENTRY_LIMIT)) {
            if (find(id).isPresent() && answers(newcomer.peerUrls())) {
                throw new JoinRejected("member %s is still catching up".formatted(id), false);
            }
            throw new JoinRejected(
                    "member %s at %s has not caught up within %d s; is its port 2380 open to the other servers?"
                            .formatted(id, newcomer.peerUrls(), ENTRY_LIMIT.toSeconds()),
                    false);
        }
    }

    private boolean isLearner(MemberId id) {
        return find(id).filter(ClusterMember::isLearner).isPresent();
    }

    @Override
    public MemberList.Offer offerFor(String nodeName, boolean isWitness) {
        try {
            return new MemberList.Offer(
                    seats.requireSeat(nodeName, isWitness) == ReplacementPolicy.Opening.VACANT,
                    seats.hasNode(nodeName));
        } catch (StoreException e) {
            throw new JoinRejected("it has no quorum", false);
        }
    }

    private Optional<ClusterMember> find(MemberId id) {
        return members.all().stream().filter(member -> member.id().equals(id)).findFirst();
    }

    /** Removes the member that the new member replaces: an earlier member of the same node, whose data or host was lost. With a policy, only the leader removes a voter. */
    private void clearPlace(String nodeName, StoreMember newcomer) {
        for (ClusterMember member : members.all()) {
            boolean isSameAddress = member.peerUrls().stream().anyMatch(newcomer.peerUrls()::contains);
            boolean isSameNode = nodeOf(member.name()).equals(nodeName);
            if (isSameNode && !isSameAddress && answers(member)) {
                throw new JoinRejected(
                        "a server named %s is already running as member %s at %s: start this one with another --node-name, "
                                        .formatted(nodeName, member.id(), member.peerUrls())
                                + "or stop that one if this host replaces it",
                        true);
            }
            if (seats.policy().isEnabled() && !member.isLearner()) {
                if (isSameAddress) {
                    freeAddress(member);
                }
            } else if (isSameNode || isSameAddress) {
                members.remove(member.id());
                LOG.atWarn()
                        .addKeyValue("node", nodeName)
                        .addKeyValue("removed", member.id())
                        .addKeyValue("replaced-by", newcomer.id())
                        .log("replacing a member with a server of the same name or address");
            }
        }
    }

    /** A DHCP server has given the member's address to the new server. If the member returns, it announces its own address. */
    private void freeAddress(ClusterMember member) {
        if (members.responds(member.id())) {
            throw new JoinRejected("member %s has not published its new address yet".formatted(member.id()), false);
        }
        members.update(
                member.id(), List.of("https://%s:%d".formatted(ClusterMembership.host(member), DISCARD_SERVICE)));
    }

    /** Returns the node name in a member's name, which is the node name followed by 8 hex digits. */
    public static String nodeOf(String memberName) {
        int dash = memberName.lastIndexOf('-');
        return dash < 0 ? memberName : memberName.substring(0, dash);
    }

    /** Returns true if the member accepts a connection, which does not mean that it is healthy. */
    static boolean answers(ClusterMember member) {
        return answers(member.peerUrls());
    }

    private static boolean answers(List<String> peerUrls) {
        for (int call = 0; call < CALLS; call++) {
            for (String url : peerUrls) {
                URI peer = URI.create(url);
                try (var socket = new Socket()) {
                    socket.connect(new InetSocketAddress(peer.getHost(), peer.getPort()), (int) CALL_LIMIT.toMillis());
                    return true;
                } catch (IOException e) {
                    LOG.atDebug().addKeyValue("peer", url).log("a member is not responding");
                }
            }
        }
        return false;
    }
}
