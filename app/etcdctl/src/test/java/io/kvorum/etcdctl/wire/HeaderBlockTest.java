package io.kvorum.etcdctl.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class HeaderBlockTest {
    private static final int ALWAYS_COMPRESSED = 0;

    /** Huffman-encoded headers, as a server writes them when the table size is zero. */
    private static byte[] written(Http2Headers headers) throws Exception {
        var encoder = new DefaultHttp2HeadersEncoder((name, value) -> false, false, 16, ALWAYS_COMPRESSED);
        encoder.maxHeaderTableSize(0);
        ByteBuf out = Unpooled.buffer();
        encoder.encodeHeaders(1, headers, out);
        return ByteBufUtil.getBytes(out);
    }

    @Test
    void everyByteOfACompressedHeaderIsRead() throws Exception {
        Random random = new Random(7);
        StringBuilder value = new StringBuilder();
        for (int i = 0; i < 256; i++) {
            value.append((char) i);
        }
        for (int i = 0; i < 2000; i++) {
            value.append((char) random.nextInt(256));
        }

        var read = HeaderBlock.read(written(new DefaultHttp2Headers(false)
                .status("200")
                .add("content-type", "application/grpc")
                .add("grpc-message", value)));

        assertThat(read.status()).isEqualTo("200");
        assertThat(read.namesAndValues())
                .extracting(bytes -> new String(bytes, ISO_8859_1))
                .containsExactly("grpc-message", value.toString());
    }

    @Test
    void truncatedHeadersFailTheConnection() throws Exception {
        byte[] whole = written(new DefaultHttp2Headers().status("200").add("grpc-status", "14"));
        for (int length = 3; length < whole.length; length++) {
            byte[] part = java.util.Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> HeaderBlock.read(part)).isInstanceOf(IOException.class);
        }
    }
}
