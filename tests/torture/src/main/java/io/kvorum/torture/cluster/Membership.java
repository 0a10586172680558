package io.kvorum.torture.cluster;

import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.StatusRuntimeException;
import io.kvorum.torture.history.RunStatistics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Adds and removes members, and reconciles the slots with the member list when a change's outcome is unknown. Thread-safe; one change at
 * a time.
 */
public final class Membership {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Duration PROMOTION = Duration.ofSeconds(15);

    private final MemberSlots rack;
    private final RunStatistics tally;
    /** The IDs that have had data. Restarting one with an empty directory would lose its votes and acknowledged entries. */
    private final Set<Long> everStarted = new HashSet<>();

    public Membership(MemberSlots rack, RunStatistics tally) {
        this.rack = rack;
        this.tally = tally;
    }

    /** The leader's slot, if any member knows it. */
    public Optional<MemberSlot> leader() {
        MemberSlot found = null;
        long newestTerm = -1;
        for (MemberSlot seat : rack.taken()) {
            Optional<StatusResponse> status = seat.isRunning() ? status(seat) : Optional.empty();
            boolean leads = status.isPresent()
                    && status.get().getLeader() != 0
                    && status.get().getLeader() == status.get().getHeader().getMemberId();
            if (leads && status.get().getRaftTerm() > newestTerm) {
                newestTerm = status.get().getRaftTerm();
                found = seat;
            }
        }
        return Optional.ofNullable(found);
    }

    public List<MemberSlot> followers() {
        Optional<MemberSlot> leader = leader();
        return rack.taken().stream()
                .filter(seat -> !leader.equals(Optional.of(seat)))
                .toList();
    }

    public Optional<StatusResponse> status(MemberSlot seat) {
        try {
            return Optional.of(rack.connection(seat.host())
                    .maintenance(Duration.ofMillis(700))
                    .status(StatusRequest.getDefaultInstance()));
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    /** The member list, from a linearizable read. */
    synchronized Optional<List<Member>> list() {
        for (MemberSlot seat : rack.taken()) {
            if (seat.isRunning()) {
                try {
                    List<Member> members = rack.connection(seat.host())
                            .cluster(Duration.ofSeconds(1))
                            .memberList(MemberListRequest.newBuilder()
                                    .setLinearizable(true)
                                    .build())
                            .getMembersList();
                    return Optional.of(members);
                } catch (StatusRuntimeException e) {
                    tally.failed(e.getStatus());
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Member> memberOn(MemberSlot seat, List<Member> members) {
        String url = rack.peerUrl(seat.host());
        return members.stream()
                .filter(member -> member.getPeerURLsList().contains(url))
                .findFirst();
    }

    /** Adds a member, if there is a free slot. */
    public synchronized void add() throws InterruptedException {
        Optional<MemberSlot> free =
                rack.seats().stream().filter(seat -> !seat.isTaken()).findFirst();
        Optional<MemberSlot> leader = leader();
        if (free.isEmpty() || leader.isEmpty()) {
            return;
        }
        try {
            long id = rack.connection(leader.get().host())
                    .cluster(TIMEOUT)
                    .memberAdd(MemberAddRequest.newBuilder()
                            .addPeerURLs(rack.peerUrl(free.get().host()))
                            .setIsLearner(true)
                            .build())
                    .getMember()
                    .getID();
            seatNew(free.get(), id);
        } catch (StatusRuntimeException e) {
            tally.failed(e.getStatus());
        }
    }

    private void seatNew(MemberSlot seat, long id) throws InterruptedException {
        everStarted.add(id);
        rack.startAdded(seat, id);
        long end = System.nanoTime() + PROMOTION.toNanos();
        while (!promote(id) && System.nanoTime() < end) {
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    private boolean promote(long id) {
        try {
            Optional<MemberSlot> leader = leader();
            if (leader.isEmpty()) {
                return false;
            }
            rack.connection(leader.get().host())
                    .cluster(TIMEOUT)
                    .memberPromote(MemberPromoteRequest.newBuilder().setID(id).build());
            return true;
        } catch (StatusRuntimeException e) {
            tally.failed(e.getStatus());
            return false;
        }
    }

    /** Removes a member, and deletes its data once the removal is certain. */
    public synchronized void remove(MemberSlot seat) {
        Optional<List<Member>> members = list();
        Optional<Member> member = members.flatMap(all -> memberOn(seat, all));
        Optional<MemberSlot> leader = leader();
        if (member.isPresent() && leader.isPresent()) {
            try {
                rack.connection(leader.get().host())
                        .cluster(TIMEOUT)
                        .memberRemove(MemberRemoveRequest.newBuilder()
                                .setID(member.get().getID())
                                .build());
            } catch (StatusRuntimeException e) {
                tally.failed(e.getStatus());
            }
        }
        if (isOut(seat)) {
            rack.clear(seat);
        }
    }

    /** Runs the action while no membership change is in progress, and returns its result. */
    public synchronized boolean undisturbed(BooleanSupplier act) {
        return act.getAsBoolean();
    }

    /** Returns true if the cluster would keep quorum after permanently losing any one member. */
    public boolean canSpareOne() {
        return list().map(Membership::canSpareOne).orElse(false);
    }

    static boolean canSpareOne(List<Member> members) {
        return members.stream().filter(member -> !member.getIsLearner()).count() >= 3;
    }

    /** Returns true if the other members report that this one was removed. */
    public synchronized boolean isOut(MemberSlot seat) {
        return list().map(all -> memberOn(seat, all).isEmpty()).orElse(false);
    }

    /** Takes one step towards a running voter in every occupied slot, and returns true once that holds. */
    public synchronized boolean reconcile(int fewest) throws InterruptedException {
        Optional<List<Member>> listed = list();
        if (listed.isEmpty()) {
            return false;
        }
        List<Member> members = listed.get();
        for (MemberSlot seat : new ArrayList<>(rack.taken())) {
            Optional<Member> member = memberOn(seat, members);
            if (member.isEmpty()) {
                rack.clear(seat);
                return false;
            }
            if (seat.isBroken()) {
                remove(seat);
                return false;
            }
            if (member.get().getIsLearner()) {
                promote(member.get().getID());
                return false;
            }
        }
        for (MemberSlot seat : rack.seats()) {
            Optional<Member> member = memberOn(seat, members);
            if (member.isPresent() && !seat.isTaken()) {
                adopt(seat, member.get().getID());
                return false;
            }
        }
        if (members.size() < fewest) {
            add();
            return false;
        }
        return true;
    }

    /** Starts a member that was added although the response was lost. */
    private void adopt(MemberSlot seat, long id) throws InterruptedException {
        if (everStarted.contains(id)) {
            throw new IllegalStateException("member %x is listed, but its data is gone".formatted(id));
        }
        seatNew(seat, id);
    }
}
