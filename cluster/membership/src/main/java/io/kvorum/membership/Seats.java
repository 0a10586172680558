package io.kvorum.membership;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.engine.member.Members;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.mvcc.Operation;
import io.kvorum.raft.MemberId;
import io.kvorum.store.Consistency;
import io.kvorum.supervisor.StoreMembers.JoinRejected;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Observes the members for a {@link ReplacementPolicy}, and admits new servers by it. Thread-safe. */
public final class Seats {
    private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(10);

    private final EmbeddedStore store;
    private final ReplacementPolicy policy;

    private volatile Runnable onArrival = () -> {};

    public Seats(EmbeddedStore store, ReplacementPolicy policy) {
        this.store = store;
        this.policy = policy;
    }

    ReplacementPolicy policy() {
        return policy;
    }

    /** @param silenceOf returns the time for which an unreachable member has been so */
    List<Seat> observe(Function<MemberId, Duration> silenceOf) {
        Members members = store.members();
        List<ClusterMember> all = members.all();
        Set<String> ids = all.stream().map(member -> member.id().toString()).collect(Collectors.toSet());
        Map<MemberId, BoundedCall<Boolean>> calls = new HashMap<>();
        all.forEach(member ->
                calls.put(member.id(), BoundedCall.start(RESPONSE_LIMIT, () -> members.responds(member.id()))));
        Newcomers newcomers = Newcomers.in(store).peek();
        List<Seat> seats = new ArrayList<>();
        for (ClusterMember member : all) {
            Newcomers.Entry entry = newcomers.find(member.id()).orElse(new Newcomers.Entry("", "", false, "", false));
            boolean isNamed = !member.name().isEmpty();
            boolean responds = Objects.requireNonNull(calls.get(member.id()))
                    .within(RESPONSE_LIMIT)
                    .orElse(false);
            seats.add(new Seat(
                    member.id(),
                    isNamed ? EtcdMemberManager.nodeOf(member.name()) : entry.node(),
                    isNamed ? member.isWitness() : entry.isWitness(),
                    member.isLearner(),
                    responds ? null : silenceOf.apply(member.id()),
                    member.isLearner() && !entry.predecessor().isEmpty() && !ids.contains(entry.predecessor())));
        }
        return seats;
    }

    /**
     * @throws JoinRejected if the node must wait as a spare
     * @throws StoreException without a quorum
     */
    ReplacementPolicy.Opening requireSeat(String node, boolean isWitness) {
        MemberId self = store.maintenance().self();
        if (store.members().all().stream().anyMatch(member -> member.id().equals(self) && member.isWitness())) {
            throw new JoinRejected("this server is a witness; use another server", false);
        }
        if (!policy.isEnabled()) {
            return ReplacementPolicy.Opening.VACANT;
        }
        store.readBarrier();
        ReplacementPolicy.Opening opening = policy.openingFor(observe(_ -> Duration.ZERO), node, isWitness);
        if (opening == ReplacementPolicy.Opening.NONE) {
            throw JoinRejected.ofSpare();
        }
        return opening;
    }

    boolean hasNode(String name) {
        var range = new Operation.Range(KeyRange.single(Key.of("/registry/minions/" + name)));
        return !store.range(range, Consistency.SERIALIZABLE).answer().items().isEmpty();
    }

    /** Call it before the member is added. See {@link #requireSeat}. */
    void admit(MemberId id, String node, boolean isWitness) {
        if (Newcomers.in(store)
                .read()
                .find(id)
                .filter(Newcomers.Entry::isDismissed)
                .isPresent()) {
            throw JoinRejected.ofSpare();
        }
        var _ = requireSeat(node, isWitness);
        Newcomers.in(store).update(all -> all.with(new Newcomers.Entry(id.toString(), node, isWitness, "", false)));
    }

    void onArrival(Runnable action) {
        onArrival = action;
    }

    void announceArrival() {
        onArrival.run();
    }
}
