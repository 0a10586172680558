package io.kvorum.jraft.storage;

import com.alipay.sofa.jraft.conf.Configuration;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Records the members of each configuration entry in the log, because JRaft reports only some changes to its state machine. Thread-safe.
 */
public final class MembershipHistory {
    private final TreeMap<Long, List<Member>> byIndex = new TreeMap<>();

    /** Records a configuration, unless it is a joint one. */
    public synchronized void note(long index, Configuration configuration) {
        List<Member> members = new ArrayList<>();
        configuration.listPeers().forEach(peer -> members.add(PeerName.member(peer, false)));
        configuration.listLearners().forEach(peer -> members.add(PeerName.member(peer, true)));
        members.sort((a, b) -> Long.compareUnsigned(a.id().value(), b.id().value()));
        byIndex.put(index, List.copyOf(members));
    }

    synchronized void forgetAfter(long lastKept) {
        byIndex.tailMap(lastKept, false).clear();
    }

    /** Discards the configurations older than the one in effect at the index. */
    synchronized void forgetBefore(long index) {
        Long newest = byIndex.floorKey(index);
        if (newest != null) {
            byIndex.headMap(newest, false).clear();
        }
    }

    /** Returns the members after all entries up to the index are applied, or empty if no configuration is known at that index. */
    public synchronized Optional<List<Member>> at(long index) {
        return Optional.ofNullable(byIndex.floorEntry(index)).map(Map.Entry::getValue);
    }

    /** The index of the configuration entry that applies at the index; 0 if it is unknown. */
    public synchronized long indexAt(long index) {
        Long named = byIndex.floorKey(index);
        return named == null ? 0 : named;
    }

    /**
     * Returns the member as listed in the newest configuration that contains it, considering only configurations at or before the index;
     * empty if there is no such configuration. Later configurations are ignored, because they may still be reverted and may arrive
     * between two calls.
     */
    public synchronized Optional<Member> lastSeen(MemberId id, long index) {
        for (List<Member> members : byIndex.headMap(index, true).descendingMap().values()) {
            for (Member member : members) {
                if (member.id().equals(id)) {
                    return Optional.of(member);
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the members of the latest configuration, whether or not it is committed. */
    public synchronized Optional<List<Member>> latest() {
        return Optional.ofNullable(byIndex.lastEntry()).map(Map.Entry::getValue);
    }
}
