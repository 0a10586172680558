package io.kvorum.network.virtualip;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClaimFrameTest {
    private static final Mac MAC = new Mac(0xfe00_8000_0001L);
    private static final Claim CLAIM = new Claim(Claim.Role.HOLDER, 60);
    private static final ClaimFrame FRAME = new ClaimFrame(
            7, List.of(MAC), List.of(new ClaimFrame.Entry(InetAddress.ofLiteral("192.0.2.1"), CLAIM)), 258);

    @Test
    void theFormatIsStable() {
        assertThat(HexFormat.of().formatHex(FRAME.encode()))
                .isEqualTo("fffffffffffffe008000000188b5" + "4b56495000000007" + "01fe0080000001" + "0104c0000201023c"
                        + "0000000000000102");
    }

    @Test
    void theLargestFrameIsDecodedDespiteTrailingBytes() {
        var entry = new ClaimFrame.Entry(InetAddress.ofLiteral("2001:db8::1"), CLAIM);
        var frame = new ClaimFrame(
                -1,
                Collections.nCopies(ClaimFrame.MAX_INTERFACES, MAC),
                Collections.nCopies(ClaimFrame.MAX_ENTRIES, entry),
                1);

        assertThat(ClaimFrame.decode(Arrays.copyOf(frame.encode(), 1500))).contains(frame);
    }

    @Test
    void malformedFramesAreIgnored() {
        byte[] bytes = FRAME.encode();
        for (int length = 0; length < bytes.length; length++) {
            assertThat(ClaimFrame.decode(Arrays.copyOf(bytes, length))).isEmpty();
        }
        bytes[bytes.length - Long.BYTES - 2] = 3; // an unknown role
        assertThat(ClaimFrame.decode(bytes)).isEmpty();
    }
}
