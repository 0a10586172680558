package io.kvorum.sql.table;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.sql.dialect.Dialect;
import io.kvorum.store.StoreException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Converts keys to values of the {@code name} column, which holds text ordered by its UTF-8 bytes. Keys that are not valid text are
 * never in the table, and a range bound that is not valid text is rounded up to the next valid text. Stateless.
 */
final class KeyNames {
    /** The row that stores the compaction revision. */
    static final String COMPACTED = "compact_rev_key";

    /** The name prefix of the rows that K3s inserts for missing IDs. */
    static final String GAP = "gap-";

    private static final char FIRST = '\u0001';
    private static final char REPLACEMENT = '\ufffd';
    private static final Range NOTHING = new Range("", "");

    private final Dialect dialect;

    KeyNames(Dialect dialect) {
        this.dialect = dialect;
    }

    static boolean isReserved(String name) {
        return name.equals(COMPACTED) || name.startsWith(GAP);
    }

    /** @throws StoreException.Invalid when the table cannot hold such a key */
    String toWrite(Key key) {
        String name = find(key);
        if (name == null) {
            throw new StoreException.Invalid(
                    "this datastore supports only keys that are UTF-8 text and are not numeric");
        }
        if (isReserved(name)) {
            throw new StoreException.Invalid("key \"" + name + "\" is reserved by the datastore");
        }
        return name;
    }

    /** Returns the key's name, or null if the table cannot store the key. */
    @Nullable
    String find(Key key) {
        String name = text(key.bytes());
        return name == null || name.indexOf('\0') >= 0 || !dialect.keeps(name) ? null : name;
    }

    private static @Nullable String text(Bytes bytes) {
        String text = bytes.utf8();
        // the replacement character may be literal or may mark invalid UTF-8
        return text.indexOf(REPLACEMENT) < 0 ? text : exactText(bytes);
    }

    private static @Nullable String exactText(Bytes bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(bytes.asReadOnlyBuffer())
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    /**
     * A range of names.
     *
     * @param to the exclusive upper bound; null for no bound
     */
    record Range(String from, @Nullable String to) {}

    Range range(KeyRange range) {
        String from = bound(range.start());
        Bytes end = range.end();
        return from == null ? NOTHING : new Range(from, end == null ? null : bound(end));
    }

    /**
     * The smallest storable text that is not less than the bytes; null if there is none. The successor of {@code k} is {@code k,
     * U+0001}, because names contain no NUL character.
     */
    private @Nullable String bound(Bytes bytes) {
        int zero = 0;
        while (zero < bytes.length() && bytes.at(zero) != 0) {
            zero++;
        }
        String text = text(bytes.slice(0, zero));
        if (text == null) {
            return next(bytes.slice(0, zero));
        }
        return zero < bytes.length() || !dialect.keeps(text) ? text + FIRST : text;
    }

    /** The smallest text after invalid UTF-8: replaces the invalid sequence with the next larger character. */
    private static @Nullable String next(Bytes bytes) {
        int valid = bytes.length() - 1;
        while (text(bytes.slice(0, valid)) == null) {
            valid--;
        }
        String prefix = bytes.slice(0, valid).utf8();
        int next = firstBehind(bytes.slice(valid, bytes.length()));
        while (next > Character.MAX_CODE_POINT) {
            if (prefix.isEmpty()) {
                return null;
            }
            next = prefix.codePointBefore(prefix.length()) + 1;
            prefix = prefix.substring(0, prefix.offsetByCodePoints(prefix.length(), -1));
        }
        boolean isHalf = next >= Character.MIN_SURROGATE && next <= Character.MAX_SURROGATE;
        return prefix + Character.toString(isHalf ? Character.MAX_SURROGATE + 1 : next);
    }

    /** Binary search: characters sort in the order of their UTF-8 bytes. */
    private static int firstBehind(Bytes broken) {
        int low = 0;
        int high = Character.MAX_CODE_POINT + 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            boolean isHalf = middle >= Character.MIN_SURROGATE && middle <= Character.MAX_SURROGATE;
            int whole = isHalf ? Character.MIN_SURROGATE - 1 : middle;
            if (Bytes.utf8(Character.toString(whole)).compareTo(broken) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
