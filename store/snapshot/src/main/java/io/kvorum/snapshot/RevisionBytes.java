package io.kvorum.snapshot;

import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.storage.RevisionKey;
import java.util.Optional;

/** Validates an encoded revision before it is parsed. Stateless. */
final class RevisionBytes {
    private static final int LENGTH = 17;
    private static final int SEPARATOR_AT = 8;

    private RevisionBytes() {}

    /** Returns empty if the bytes do not encode the revision of a change. */
    static Optional<RevisionKey> parse(Bytes bytes) {
        boolean isLong = bytes.length() == LENGTH || RevisionKey.isTombstone(bytes);
        if (!isLong || bytes.at(SEPARATOR_AT) != '_') {
            return Optional.empty();
        }
        return Optional.of(RevisionKey.parse(bytes)).filter(each -> each.main() >= 0 && each.sub() >= 0);
    }

    static Bytes of(Revision revision) {
        return RevisionKey.startOf(revision.value());
    }
}
