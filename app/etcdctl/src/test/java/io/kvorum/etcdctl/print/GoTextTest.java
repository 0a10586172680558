package io.kvorum.etcdctl.print;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GoTextTest {
    @Test
    void anIdWithLeadingZerosIsFormattedAsUpstream() {
        long id = 0x0123456789abcdefL;

        assertThat(GoText.shortId(id)).isEqualTo("123456789abcdef");
        assertThat(GoText.wideId(id)).isEqualTo(" 123456789abcdef");
        assertThat(GoText.leaseId(id)).isEqualTo("0123456789abcdef");
    }

    @ParameterizedTest
    @CsvSource({"9, 9 B", "4500, 4.5 kB", "20480, 20 kB", "192512, 192 kB", "193500, 194 kB", "21500000, 22 MB"})
    void sizesAreRoundedHalfToEvenAsUpstream(long bytes, String text) {
        assertThat(GoText.size(bytes)).isEqualTo(text);
    }
}
