package io.kvorum.apimachinery.protobuf;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ProtoMessageTest {
    @Test
    void fieldsAreWrittenInTheOrderInWhichTheyWereAdded() {
        ProtoMessage nested = new ProtoMessage().text(1, "a").text(1, "b");
        byte[] bytes = new ProtoMessage().message(2, nested).flag(31, true).bytes();

        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("1206" + "0a0161" + "0a0162" + "f80101");
    }
}
