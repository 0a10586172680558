package io.kvorum.mvcc.storage;

import io.kvorum.model.Bytes;
import java.nio.ByteBuffer;

/**
 * The key of a change in the records table: the revision and the sub-revision. It is encoded as in etcd's file ({@code main '_' sub},
 * with a trailing {@code 't'} for a deletion), so that a snapshot in etcd's format is a plain copy. Immutable.
 */
public record RevisionKey(long main, long sub) implements Comparable<RevisionKey> {
    public static final int LENGTH = 17;
    private static final byte SEPARATOR = '_';
    private static final byte TOMBSTONE = 't';

    /** Returns the lowest key that a record of this revision can have. */
    public static Bytes startOf(long main) {
        return new RevisionKey(main, 0).ofValue();
    }

    public Bytes ofValue() {
        return Bytes.wrap(write(LENGTH));
    }

    public Bytes ofTombstone() {
        byte[] bytes = write(LENGTH + 1);
        bytes[LENGTH] = TOMBSTONE;
        return Bytes.wrap(bytes);
    }

    private byte[] write(int length) {
        byte[] bytes = new byte[length];
        ByteBuffer.wrap(bytes).putLong(main).put(SEPARATOR).putLong(sub);
        return bytes;
    }

    public static RevisionKey parse(Bytes bytes) {
        ByteBuffer buffer = bytes.asReadOnlyBuffer();
        long main = buffer.getLong();
        buffer.get();
        return new RevisionKey(main, buffer.getLong());
    }

    public static boolean isTombstone(Bytes bytes) {
        return bytes.length() == LENGTH + 1 && bytes.at(LENGTH) == TOMBSTONE;
    }

    @Override
    public int compareTo(RevisionKey other) {
        int byMain = Long.compare(main, other.main);
        return byMain != 0 ? byMain : Long.compare(sub, other.sub);
    }
}
