package io.kvorum.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseHeadTest {
    private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(ISO_8859_1));
    }

    private static String body(InputStream in) throws IOException {
        return new String(ResponseHead.read(in).body(in).readAllBytes(), ISO_8859_1);
    }

    @Test
    void eachResponseOfAConnectionEndsAtItsLastByte() throws IOException {
        InputStream in = stream(CHUNKED + "2;a=b\r\nab\r\nA\r\n0123456789\r\n0\r\nTrailer: x\r\n\r\n"
                + "HTTP/1.1 204 No Content\r\n\r\n"
                + "HTTP/1.1 200\nContent-Length: 2\n\ncd"
                + "HTTP/1.0 200 OK\r\n\r\nto the end");

        assertThat(body(in)).isEqualTo("ab0123456789");
        assertThat(body(in)).isEmpty();
        assertThat(body(in)).isEqualTo("cd");
        assertThat(body(in)).isEqualTo("to the end");
    }

    @Test
    void onlyAFramedResponseKeepsTheConnection() throws IOException {
        assertThat(ResponseHead.read(stream(CHUNKED)).keepsConnection()).isTrue();
        assertThat(ResponseHead.read(stream("HTTP/1.1 200 OK\r\n\r\n")).keepsConnection())
                .isFalse();
        assertThat(ResponseHead.read(stream("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: Close\r\n\r\n"))
                        .keepsConnection())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "2\r\na", "2\r\nab\r\n", "-1\r\n", "ffffffffffffffff\r\n", "1\r\nab\r\n0\r\n\r\n", "0\r\n"})
    void aTruncatedOrMalformedBodyFails(String chunks) {
        assertThatThrownBy(() -> body(stream(CHUNKED + chunks))).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "\r\n\r\n",
                "HTTP/1.1 200 OK\r\n",
                "SSH-2.0 200\r\n\r\n",
                "HTTP/1.1 2000\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n"
            })
    void aTruncatedOrMalformedHeadFails(String text) {
        assertThatThrownBy(() -> body(stream(text))).isInstanceOf(IOException.class);
    }

    @Test
    void headsAndTrailersAreBounded() {
        String headers = "A: b\r\n".repeat(20_000) + "\r\n";

        assertThatThrownBy(() -> body(stream("HTTP/1.1 200 OK\r\n" + headers))).hasMessageContaining("is longer than");
        assertThatThrownBy(() -> body(stream(CHUNKED + "0\r\n" + headers))).isInstanceOf(IOException.class);
    }

    @Test
    void aCarriageReturnInAValueBecomesASpace() throws IOException {
        assertThat(ResponseHead.read(stream("HTTP/1.1 200 OK\r\nA: b\rC: d\r\n\r\n"))
                        .headers()
                        .first("a"))
                .contains("b C: d");
    }

    @Test
    void aPartialHeadNeedsOnlyItsStatusLine() throws IOException {
        assertThat(ResponseHead.readPartial(stream("HTTP/1.1 200 OK\n")).status())
                .isEqualTo(200);
        assertThatThrownBy(() -> ResponseHead.readPartial(stream(""))).hasMessage("EOF");
    }
}
