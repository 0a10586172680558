package io.kvorum.mvcc;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rules that reject a transaction that writes a key twice, regardless of the state. Each Raft entry names its rule set, so that all
 * members validate it alike. Thread-safe.
 */
public enum TxnRules {
    /** The rules of the first release, and of all entries that name no rules. */
    FIRST,
    /** etcd's rules, under which a delete without an upper bound never conflicts with a put. */
    ETCD;

    private static final String DUPLICATE = "duplicate key given in txn request";

    /** @return the reason why the transaction is invalid, or empty if it is valid */
    public Optional<String> violation(Operation.Txn txn) {
        return mayWriteTwice(txn.success()) || mayWriteTwice(txn.failure()) ? Optional.of(DUPLICATE) : Optional.empty();
    }

    /**
     * Returns true if the branch may write a key twice. This is a fast path: most branches have at most one operation and need no
     * further check.
     */
    private boolean mayWriteTwice(List<Operation> branch) {
        boolean isPlain = branch.isEmpty() || (branch.size() == 1 && !(branch.getFirst() instanceof Operation.Txn));
        return !isPlain && writesOf(branch) == null;
    }

    /** @return null when a key may be written twice */
    private @Nullable Writes writesOf(List<Operation> branch) {
        Writes writes = new Writes(new HashSet<>(), new ArrayList<>());
        for (Operation operation : branch) {
            if (operation instanceof Operation.DeleteRange delete
                    && (this == FIRST || delete.range().end() != null)) {
                writes.deleted().add(delete.range());
            }
        }
        for (Operation operation : branch) {
            if (operation instanceof Operation.Txn nested && !addNested(nested, writes)) {
                return null;
            }
        }
        for (Operation operation : branch) {
            if (operation instanceof Operation.Put put
                    && (writes.deletes(put.key()) || !writes.put().add(put.key()))) {
                return null;
            }
        }
        return writes;
    }

    /** Adds the writes of a nested transaction. Its two branches may write the same keys, because only one of them runs. */
    private boolean addNested(Operation.Txn nested, Writes writes) {
        Writes success = writesOf(nested.success());
        Writes failure = writesOf(nested.failure());
        if (success == null || failure == null) {
            return false;
        }
        Set<Key> either = new HashSet<>(success.put());
        either.addAll(failure.put());
        for (Key key : either) {
            if (writes.deletes(key) || !writes.put().add(key)) {
                return false;
            }
        }
        writes.deleted().addAll(success.deleted());
        writes.deleted().addAll(failure.deleted());
        return true;
    }

    private record Writes(Set<Key> put, List<KeyRange> deleted) {
        boolean deletes(Key key) {
            return deleted.stream().anyMatch(range -> range.contains(key));
        }
    }
}
