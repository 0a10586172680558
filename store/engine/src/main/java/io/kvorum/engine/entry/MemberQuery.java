package io.kvorum.engine.entry;

import io.kvorum.model.Bytes;
import java.util.Arrays;

/** The kinds of query that members send each other outside the Raft log. A query begins with the code of its kind. */
public enum MemberQuery {
    VERSION(Long.MAX_VALUE),
    LEASE_RENEWAL(Long.MAX_VALUE - 1),
    DEFRAGMENTATION(Long.MAX_VALUE - 2),
    /** Has no code of its own: it consists of the revision up to which the history is hashed. */
    HASH(0);

    private final long code;

    MemberQuery(long code) {
        this.code = code;
    }

    public static MemberQuery of(Bytes query) {
        long first = new ByteReader(query).number();
        return Arrays.stream(values())
                .filter(kind -> kind.code == first)
                .findFirst()
                .orElse(HASH);
    }

    /** Returns a reader of the numbers after the code. */
    public static ByteReader arguments(Bytes query) {
        var in = new ByteReader(query);
        long _ = in.number();
        return in;
    }

    public Bytes with(long... arguments) {
        var query = new ByteWriter(32);
        query.number(code);
        Arrays.stream(arguments).forEach(query::number);
        return query.toBytes();
    }
}
