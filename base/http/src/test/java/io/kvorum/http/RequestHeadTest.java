package io.kvorum.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestHeadTest {
    @Test
    void writesAndFlushesTheRequestLineAndTheHeadersInOrder() throws IOException {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();

        new RequestHead("POST", "/exec?tty=1")
                .header("Host", "node-1:10250")
                .header("X-Name", "caf\u00e9")
                .header("X-Name", "")
                .writeTo(new BufferedOutputStream(sent));

        assertThat(sent.toString(StandardCharsets.ISO_8859_1))
                .isEqualTo("POST /exec?tty=1 HTTP/1.1\r\nHost: node-1:10250\r\nX-Name: caf\u00e9\r\nX-Name: \r\n\r\n");
    }

    @Test
    void rejectsLineBreaksInEveryPart() {
        RequestHead head = new RequestHead("GET", "/");
        for (String broken : List.of("a\rb", "a\nb")) {
            assertThatIllegalArgumentException().isThrownBy(() -> new RequestHead(broken, "/"));
            assertThatIllegalArgumentException().isThrownBy(() -> new RequestHead("GET", broken));
            assertThatIllegalArgumentException().isThrownBy(() -> head.header(broken, "value"));
            assertThatIllegalArgumentException().isThrownBy(() -> head.header("Name", broken));
        }
    }
}
