package io.kvorum.mvcc.storage;

import io.kvorum.model.Bytes;
import io.kvorum.model.Sha256;
import io.kvorum.model.WireReader;

/**
 * Computes the table key of a user or role: the name itself, as in etcd's file, or its digest if the name is too long for a database
 * key. The record contains the full name. Stateless.
 */
public final class NameKey {
    /** The maximum key length in etcd's database file, where a snapshot stores the names as keys. */
    public static final int MAX_NAME_BYTES = 32_768;

    /** The longest key that LMDB accepts. */
    public static final int MAX_KEY_BYTES = 511;

    /** No UTF-8 text starts with this byte, so a digest cannot be mistaken for a name. */
    private static final Bytes DIGEST_MARK = Bytes.wrap(new byte[] {(byte) 0xff});

    /** The field number in both {@code authpb.User} and {@code authpb.Role}. */
    private static final int NAME = 1;

    private NameKey() {}

    public static Bytes of(String name) {
        return of(Bytes.utf8(name));
    }

    public static Bytes of(Bytes name) {
        return name.length() <= MAX_KEY_BYTES ? name : DIGEST_MARK.concat(Bytes.wrap(Sha256.of(name.toByteArray())));
    }

    /** The name of the user or role whose record is stored under the key. */
    public static Bytes nameOf(Bytes key, Bytes record) {
        if (!key.startsWith(DIGEST_MARK)) {
            return key;
        }
        WireReader in = new WireReader(record);
        while (in.next()) {
            if (in.field() == NAME) {
                return in.bytes();
            }
            in.skip();
        }
        return key;
    }
}
