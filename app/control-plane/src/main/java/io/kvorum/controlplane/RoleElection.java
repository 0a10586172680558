package io.kvorum.controlplane;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.LeaderRole;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Elects a server for each {@link LeaderRole} that the datastore's leader has disabled. Writes nothing while that leader runs all roles.
 * Safety does not depend on time, because each write of an elected server compares the role's key.
 *
 * <pre>
 *   no key -- a leader without the role --> vacant -- a candidate writes its term --> held, and rewritten as a heartbeat
 *   held   -- no heartbeat, and a candidate writes its term --> held
 *   any    -- a leader with the role --> no key
 * </pre>
 *
 * One task calls {@link #step}, and {@link #resign} follows its end. The other methods are thread-safe.
 */
final class RoleElection {
    static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Steps are counted instead of time, so that an outage of the datastore deposes no server. */
    static final int SILENT_STEPS = 5;

    /** Receives a fence when this server is elected, and null when it loses the role. Must not block. */
    interface Listener {
        void elected(LeaderRole role, @Nullable Fence fence);
    }

    private record Sighting(Revision modified, int silentSteps) {}

    private final Store store;
    private final Set<LeaderRole> own;
    private final Listener listener;
    private final RandomGenerator random;
    private final Map<LeaderRole, Fence> held = new EnumMap<>(LeaderRole.class);
    private final Map<LeaderRole, Sighting> sightings = new EnumMap<>(LeaderRole.class);
    private volatile boolean isDatastoreLeader;
    private int failedSteps;

    RoleElection(Store store, Set<LeaderRole> own, Listener listener, RandomGenerator random) {
        this.store = store;
        this.own = Set.copyOf(own);
        this.listener = listener;
        this.random = random;
    }

    void leadership(@Nullable Fence fence) {
        isDatastoreLeader = fence != null;
    }

    /** Takes this server's roles from the elected servers, and offers the others. A new leader calls it before it starts any role. */
    void assign(Fence fence) {
        Map<Key, KeyValue> stored = read(Consistency.LINEARIZABLE);
        List<Operation> changes = Stream.of(LeaderRole.values())
                .filter(role -> own.contains(role) == stored.containsKey(role.key()))
                .<Operation>map(role -> own.contains(role)
                        ? new Operation.DeleteRange(KeyRange.single(role.key()), false)
                        : new Operation.Put(role.key(), Bytes.EMPTY))
                .toList();
        if (!changes.isEmpty()) {
            store.txn(new Operation.Txn(List.of(), changes, List.of()), fence);
        }
    }

    void step() {
        if (isDatastoreLeader || own.isEmpty()) {
            List.copyOf(held.keySet()).forEach(this::lose);
            return;
        }
        try {
            new EnumMap<>(held).forEach((role, fence) -> {
                if (!write(role, role.isHeldWith(fence), LeaderRole.value(fence))) {
                    lose(role);
                }
            });
            Map<Key, KeyValue> stored = store.leaderlessSince().isEmpty() ? read(Consistency.SERIALIZABLE) : Map.of();
            own.stream()
                    .sorted()
                    .filter(role -> !held.containsKey(role))
                    .forEach(role -> campaign(role, stored.get(role.key())));
            failedSteps = 0;
        } catch (StoreException e) {
            sightings.clear();
            if (++failedSteps >= SILENT_STEPS) {
                List.copyOf(held.keySet()).forEach(this::lose);
            }
            throw e;
        }
    }

    private void campaign(LeaderRole role, @Nullable KeyValue stored) {
        Sighting before = sightings.remove(role);
        if (stored == null) {
            return;
        }
        int silentSteps = before != null && before.modified().equals(stored.modified()) ? before.silentSteps() + 1 : 0;
        sightings.put(role, new Sighting(stored.modified(), silentSteps));
        if (stored.value().isEmpty() || silentSteps >= SILENT_STEPS) {
            Fence fence = role.newFence(random);
            if (write(role, Compare.isModifiedAt(role.key(), stored.modified()), LeaderRole.value(fence))) {
                held.put(role, fence);
                listener.elected(role, fence);
            }
        }
    }

    /** Lets other servers take over at once. */
    void resign() {
        if (store.leaderlessSince().isEmpty()) {
            held.forEach((role, fence) -> write(role, role.isHeldWith(fence), Bytes.EMPTY));
        }
    }

    private void lose(LeaderRole role) {
        held.remove(role);
        listener.elected(role, null);
    }

    private boolean write(LeaderRole role, Compare condition, Bytes value) {
        return store.txn(
                        new Operation.Txn(List.of(condition), List.of(new Operation.Put(role.key(), value)), List.of()))
                .answer()
                .succeeded();
    }

    private Map<Key, KeyValue> read(Consistency consistency) {
        return store
                .range(new Operation.Range(KeyRange.prefix(Key.of(LeaderRole.PREFIX))), consistency)
                .answer()
                .items()
                .stream()
                .collect(Collectors.toMap(KeyValue::key, item -> item));
    }
}
