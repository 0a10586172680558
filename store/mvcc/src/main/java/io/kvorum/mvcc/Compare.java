package io.kvorum.mvcc;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import org.jspecify.annotations.Nullable;

/** A condition of a transaction. For a range, it must hold for every key. All numeric fields of a missing key are zero. */
public sealed interface Compare {
    KeyRange range();

    Relation relation();

    /** Compares a numeric field of the key. */
    record OfNumber(KeyRange range, Target target, Relation relation, long expected) implements Compare {}

    /** Compares the value; a missing key never matches. */
    record OfValue(KeyRange range, Relation relation, Bytes expected) implements Compare {}

    /** The numeric field to compare. */
    enum Target {
        VERSION,
        CREATED,
        MODIFIED,
        LEASE
    }

    /** The comparison operator, with the key's field on the left. */
    enum Relation {
        EQUAL,
        NOT_EQUAL,
        GREATER,
        LESS
    }

    /** @param item a key-value in the range; null if the range is empty */
    default boolean holdsFor(@Nullable KeyValue item) {
        return switch (this) {
            case OfNumber number -> relates(Long.compare(number(number.target(), item), number.expected()));
            case OfValue value -> item != null && relates(item.value().compareTo(value.expected()));
        };
    }

    /** @param comparison the result of comparing the key's actual value with the expected one, as defined by {@link Comparable} */
    default boolean relates(int comparison) {
        return switch (relation()) {
            case EQUAL -> comparison == 0;
            case NOT_EQUAL -> comparison != 0;
            case GREATER -> comparison > 0;
            case LESS -> comparison < 0;
        };
    }

    private static long number(Target target, @Nullable KeyValue item) {
        if (item == null) {
            return 0;
        }
        return switch (target) {
            case VERSION -> item.version();
            case CREATED -> item.created().value();
            case MODIFIED -> item.modified().value();
            case LEASE -> item.lease().value();
        };
    }

    static Compare isModifiedAt(Key key, Revision revision) {
        return new OfNumber(KeyRange.single(key), Target.MODIFIED, Relation.EQUAL, revision.value());
    }

    static Compare isMissing(Key key) {
        return isModifiedAt(key, Revision.ZERO);
    }
}
