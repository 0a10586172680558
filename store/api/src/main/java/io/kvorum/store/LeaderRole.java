package io.kvorum.store;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A component that one server runs for the whole cluster: the datastore's leader or, if that server has it disabled, an elected one.
 * The role's key exists only in the second case, and holds the term of the elected server.
 */
public enum LeaderRole {
    CONTROLLERS(0),
    SCHEDULER(1),
    ADDONS(2);

    public static final String PREFIX = "/kvorum/elected/";

    /** An elected term is negative, unlike those of datastores, and has the role's number in its lowest bits. */
    private static final long NUMBER_MASK = 0xf;

    private final int number;

    LeaderRole(int number) {
        this.number = number;
    }

    public Key key() {
        return Key.of(PREFIX + name().toLowerCase(Locale.ROOT));
    }

    public Fence newFence(RandomGenerator random) {
        return new Fence(Long.MIN_VALUE | (random.nextLong() & ~NUMBER_MASK) | number);
    }

    public static Bytes value(Fence fence) {
        return Bytes.utf8(Long.toString(fence.term()));
    }

    public Compare isHeldWith(Fence fence) {
        return new Compare.OfValue(KeyRange.single(key()), Compare.Relation.EQUAL, value(fence));
    }

    /**
     * Runs a transaction with the fence of the datastore's leader or of an elected server.
     *
     * @param txn must not write if its comparisons fail
     * @throws StoreException.Deposed if the term has ended
     */
    public static Revisioned<OperationResult.OfTxn> txn(Store store, Operation.Txn txn, @Nullable Fence fence) {
        if (fence == null || fence.term() >= 0) {
            return store.txn(txn, fence);
        }
        Compare isHeld = Stream.of(values())
                .filter(role -> role.number == (fence.term() & NUMBER_MASK))
                .findFirst()
                .orElseThrow(() -> new StoreException.Deposed(fence, 0))
                .isHeldWith(fence);
        Revisioned<OperationResult.OfTxn> result = store.txn(new Operation.Txn(
                Stream.concat(txn.compares().stream(), Stream.of(isHeld)).toList(), txn.success(), txn.failure()));
        if (!result.answer().succeeded()
                && store.range(new Operation.Range(isHeld.range()), Consistency.LINEARIZABLE).answer().items().stream()
                        .noneMatch(isHeld::holdsFor)) {
            throw new StoreException.Deposed(fence, 0);
        }
        return result;
    }
}
