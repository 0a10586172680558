package io.kvorum.apiserver.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.http.Headers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FramedBodyTest {
    private static byte[] chunked(String text) throws IOException {
        return FramedBody.of(
                        new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)),
                        new Headers().add("Transfer-Encoding", "chunked"))
                .readAllBytes();
    }

    @Test
    void chunksAreJoined() throws IOException {
        assertThat(chunked("2;a=b\r\nab\r\nA\r\n0123456789\r\n0\r\n\r\n"))
                .asString()
                .isEqualTo("ab0123456789");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2\r\na", "2\r\nab\r\n", "-1\r\n", "ffffffffffffffff\r\n"})
    void aTruncatedOrMalformedBodyFails(String text) {
        assertThatThrownBy(() -> chunked(text)).isInstanceOf(IOException.class);
    }
}
