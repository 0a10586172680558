package io.kvorum.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WireReaderTest {
    @Test
    void readsTheFieldsOfASlice() {
        var in = new WireReader(slice("08ac02" + "1501020304" + "1a026869"));

        assertThat(in.next()).isTrue();
        assertThat(in.varint()).isEqualTo(300);
        assertThat(in.next()).isTrue();
        in.skip();
        assertThat(in.next()).isTrue();
        assertThat(in.field()).isEqualTo(3);
        assertThat(in.bytes()).isEqualTo(Bytes.utf8("hi"));
        assertThat(in.next()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"08ac", "15010203", "1a0268", "0f"})
    void rejectsAMalformedRecordWithoutReadingBeyondIt(String record) {
        var in = new WireReader(slice(record));

        assertThat(in.next()).isTrue();
        assertThatIllegalArgumentException().isThrownBy(in::skip);
    }

    private static Bytes slice(String hex) {
        Bytes padded = Bytes.wrap(HexFormat.of().parseHex("01" + hex + "01"));
        return padded.slice(1, padded.length() - 1);
    }
}
