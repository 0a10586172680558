package io.kvorum.engine.member;

import io.kvorum.engine.entry.ClusterVersion;
import io.kvorum.engine.request.Proposer;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.model.UrlHost;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.MemberRecord;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.StoreException;
import io.kvorum.store.StoreException.MembersRejected;
import io.kvorum.store.StoreException.MembersRejected.Reason;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster membership API. Any member accepts changes and forwards them to the leader, which runs them one at a time. Thread-safe;
 * calls block.
 *
 * <p>A member gets a vote only when it has caught up, even if it was added as a voting member, as by etcd's {@code member add}. Until
 * then it is a Raft learner, which does not affect the quorum, but is listed as an unstarted voting member. The leader promotes it
 * automatically.
 */
public final class Members {
    /** The timeout of a membership change, which waits for the new member or for a quorum without it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(20);
    private static final Logger logger = LoggerFactory.getLogger(Members.class);

    private final ReplicatedLog log;
    private final CurrentReplica currentReplica;
    private final Proposer proposer;

    public Members(ReplicatedLog log, CurrentReplica currentReplica, Proposer proposer) {
        this.log = log;
        this.currentReplica = currentReplica;
        this.proposer = proposer;
    }

    /** Returns the members sorted by ID. */
    public List<ClusterMember> all() {
        List<MemberRecord> records = currentReplica.get().mvcc().members();
        List<ClusterMember> members = new ArrayList<>();
        for (Member member : log.members()) {
            MemberRecord record = record(records, member.id()).orElseGet(() -> unnamed(member));
            members.add(clusterMember(record, member.isLearner() && !record.isVoteDue()));
        }
        for (MemberRecord record :
                records) { // during a promotion, the member is briefly absent from the Raft configuration
            if (record.isVoteDue()
                    && members.stream().noneMatch(member -> member.id().value() == record.id())) {
                members.add(clusterMember(record, false));
            }
        }
        members.sort(Comparator.comparing(member -> member.id().value(), Long::compareUnsigned));
        return members;
    }

    private static Optional<MemberRecord> record(List<MemberRecord> records, MemberId id) {
        return records.stream().filter(one -> one.id() == id.value()).findFirst();
    }

    private static ClusterMember clusterMember(MemberRecord record, boolean isLearner) {
        return new ClusterMember(
                new MemberId(record.id()), record.name(), record.peerUrls(), record.clientUrls(), isLearner);
    }

    private static MemberRecord unnamed(Member member) {
        InetSocketAddress address = member.peerAddress();
        String host = address.getHostString();
        String url = "https://" + UrlHost.of(host) + ":" + address.getPort();
        return new MemberRecord(member.id().value(), "", List.of(url), List.of());
    }

    /**
     * Deletes the records of the other members after a reset to a single-member cluster, because leftover records would cause those
     * members to be added again.
     */
    public void forgetOthers() {
        for (MemberRecord record : currentReplica.get().mvcc().members()) {
            if (record.id() != log.self().value()) {
                proposer.propose(new Command.ForgetMember(record.id()), null);
            }
        }
    }

    /** Publishes this member's name and URLs. */
    public void describeSelf(String name, List<String> peerUrls, List<String> clientUrls) {
        List<MemberRecord> records = currentReplica.get().mvcc().members();
        boolean isVoteDue =
                record(records, log.self()).map(MemberRecord::isVoteDue).orElse(false);
        MemberRecord self = new MemberRecord(log.self().value(), name, peerUrls, clientUrls, isVoteDue);
        if (!records.contains(self)) {
            proposer.propose(new Command.DescribeMember(self), null);
        }
    }

    /** Adds a member. Unless it is added as a learner, it is promoted automatically once it has caught up. */
    public ClusterMember add(MemberId id, List<String> peerUrls, boolean asLearner) {
        InetSocketAddress address = PeerUrls.address(peerUrls);
        if (all().stream().anyMatch(member -> !disjoint(member.peerUrls(), peerUrls))) {
            throw new MembersRejected(
                    Reason.ADDRESS_TAKEN, "a member uses one of the peer URLs " + peerUrls + " already");
        }
        change(() -> log.addLearner(new Member(id, address, true), TIMEOUT), Reason.UNAVAILABLE);
        MemberRecord record = new MemberRecord(id.value(), "", peerUrls, List.of(), !asLearner);
        proposer.propose(new Command.DescribeMember(record), null);
        return clusterMember(record, asLearner);
    }

    /**
     * Adds a member as a learner again if its promotion was interrupted while it was absent from the Raft configuration. After a restart,
     * the leader cannot distinguish such a member from an outdated record, so the member must request this.
     */
    public void resumePromotion(MemberId id) {
        if (log.members().stream().noneMatch(one -> one.id().equals(id))) {
            InetSocketAddress address = PeerUrls.address(member(id).peerUrls());
            change(() -> log.addLearner(new Member(id, address, true), TIMEOUT), Reason.UNAVAILABLE);
        }
    }

    /**
     * Replicates to a joining member at its current address, which a member with an empty log cannot announce. The member's record
     * keeps the address at which it was added, because further attempts need it; the member updates the record after its join.
     */
    public void redirectJoin(MemberId id, List<String> peerUrls) {
        if (!member(id).peerUrls().equals(peerUrls)) {
            InetSocketAddress address = PeerUrls.address(peerUrls);
            change(() -> log.update(id, address, TIMEOUT), Reason.UNAVAILABLE);
        }
    }

    /** Waits until a learner, which need not be running yet, may be promoted. Returns false on timeout. */
    public boolean awaitCaughtUp(MemberId id, Duration timeout) {
        member(id);
        try {
            log.awaitCaughtUp(id, timeout);
            return true;
        } catch (LogUnavailable e) {
            return false;
        } catch (IllegalArgumentException e) {
            throw new MembersRejected(Reason.NOT_FOUND, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Waits until a member is a voter according to this member's log, and returns false on timeout. A joining member calls this method
     * with its own ID, because its store is empty until it becomes a voter.
     */
    public boolean awaitVote(MemberId id, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        while (log.members().stream().noneMatch(one -> one.id().equals(id) && !one.isLearner())) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            try {
                Thread.sleep(LOOK_AGAIN);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }

    private static boolean disjoint(List<String> some, List<String> others) {
        return some.stream().noneMatch(others::contains);
    }

    /** Returns true if this very member responds, unlike a test of its address. */
    public boolean responds(MemberId id) {
        return id.equals(log.self()) || ClusterVersion.ofMember(log, id).isPresent();
    }

    /** Lists a learner as a voter from now on. Any leader completes the promotion. */
    public void promoteAutomatically(MemberId id) {
        ClusterMember member = member(id);
        proposer.propose(
                new Command.DescribeMember(
                        new MemberRecord(id.value(), member.name(), member.peerUrls(), member.clientUrls(), true)),
                null);
    }

    /** Promotes a learner to a voter. */
    public void promote(MemberId id) {
        ClusterMember member = member(id);
        if (!member.isLearner()) {
            throw new MembersRejected(Reason.NOT_A_LEARNER, "member " + id + " is not a learner");
        }
        change(() -> log.promote(id, TIMEOUT), Reason.LEARNER_NOT_READY);
    }

    /**
     * Removes a member, and deletes its record first. A failure in between leaves a member without a name, whose removal can be retried.
     * In the opposite order, the leftover record of a member that awaits promotion would cause that member to be added again.
     */
    public void remove(MemberId id) {
        member(id);
        Optional<MemberRecord> record = record(currentReplica.get().mvcc().members(), id);
        if (record.isPresent()) {
            proposer.propose(new Command.ForgetMember(id.value()), null);
        }
        try {
            change(() -> log.remove(id, TIMEOUT), Reason.UNAVAILABLE);
        } catch (MembersRejected e) {
            record.ifPresent(this::describeAgain);
            throw e;
        }
    }

    private void describeAgain(MemberRecord record) {
        try {
            proposer.propose(new Command.DescribeMember(record), null);
        } catch (StoreException e) {
            logger.atWarn()
                    .addKeyValue("member", Long.toHexString(record.id()))
                    .setCause(e)
                    .log("failed to restore the name of a member after its removal failed; restart that member");
        }
    }

    /** Changes the member's address; its ID stays the same. */
    public void update(MemberId id, List<String> peerUrls) {
        ClusterMember member = member(id);
        InetSocketAddress address = PeerUrls.address(peerUrls);
        boolean isTaken =
                all().stream().anyMatch(other -> !other.id().equals(id) && !disjoint(other.peerUrls(), peerUrls));
        if (isTaken) {
            throw new MembersRejected(
                    Reason.ADDRESS_TAKEN, "another member uses one of the peer URLs " + peerUrls + " already");
        }
        change(() -> log.update(id, address, TIMEOUT), Reason.UNAVAILABLE);
        boolean isVoteDue = record(currentReplica.get().mvcc().members(), id)
                .map(MemberRecord::isVoteDue)
                .orElse(false);
        proposer.propose(
                new Command.DescribeMember(
                        new MemberRecord(id.value(), member.name(), peerUrls, member.clientUrls(), isVoteDue)),
                null);
    }

    private ClusterMember member(MemberId id) {
        return all().stream()
                .filter(one -> one.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new MembersRejected(Reason.NOT_FOUND, "there is no member " + id));
    }

    private static void change(Runnable change, Reason reason) {
        try {
            change.run();
        } catch (LogUnavailable | IllegalArgumentException e) {
            throw new MembersRejected(reason, String.valueOf(e.getMessage()));
        }
    }
}
