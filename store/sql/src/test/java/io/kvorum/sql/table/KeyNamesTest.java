package io.kvorum.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.sql.dialect.SqliteDialect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyNamesTest {
    private static final String LETTERS = "/a5.z\u0001\u007f\u0080é\u07ff\u0800\ud7ff\ue000\uffff";

    private final KeyNames names = new KeyNames(new SqliteDialect(Path.of("none")));

    /** Bounds are any bytes, names are text: a range of names holds just the names whose keys are in the range of keys. */
    @Test
    void nameRangeMatchesTheKeyRange() {
        for (long seed = 0; seed < 20_000; seed++) {
            Random random = new Random(seed);
            KeyRange range = new KeyRange(bound(random), random.nextInt(8) == 0 ? null : bound(random));
            KeyNames.Range found = names.range(range);
            for (int i = 0; i < 5; i++) {
                Key key = new Key(Bytes.utf8(text(random) + "/"));
                boolean isIn = key.bytes().compareTo(Bytes.utf8(found.from())) >= 0
                        && (found.to() == null || key.bytes().compareTo(Bytes.utf8(found.to())) < 0);
                assertThat(isIn).as("seed %d: %s in %s", seed, key, range).isEqualTo(range.contains(key));
            }
        }
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(4); i > 0; i--) {
            if (random.nextInt(6) == 0) {
                text.appendCodePoint(random.nextBoolean() ? 0x10000 : Character.MAX_CODE_POINT);
            } else {
                text.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
            }
        }
        return text.toString();
    }

    /** Text, text with its last byte incremented as in the end of a prefix range, or random bytes. */
    private static Bytes bound(Random random) {
        byte[] bytes = Bytes.utf8(text(random)).toByteArray();
        if (bytes.length > 0 && random.nextBoolean()) {
            bytes[bytes.length - 1]++;
        }
        Bytes bound = Bytes.wrap(bytes);
        return random.nextInt(4) == 0 ? bound.concat(Bytes.wrap(new byte[] {(byte) random.nextInt(256)})) : bound;
    }

    @Test
    void binaryOrNumericKeyHasNoName() {
        List<Bytes> rejected = new ArrayList<>(List.of(Bytes.utf8("5"), Bytes.utf8("-1.5e3"), Bytes.utf8("a\0b")));
        rejected.add(Bytes.wrap(new byte[] {'/', (byte) 0xff}));

        assertThat(rejected)
                .allSatisfy(bytes -> assertThat(names.find(new Key(bytes))).isNull());
        assertThat(names.find(Key.of("/registry/é"))).isEqualTo("/registry/é");
    }
}
