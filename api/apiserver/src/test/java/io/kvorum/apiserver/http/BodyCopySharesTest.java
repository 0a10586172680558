package io.kvorum.apiserver.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

class BodyCopySharesTest {
    private final BodyCopies copies = new BodyCopies(1000);

    @Test
    void oneClientLeavesSpaceForOthers() throws IOException {
        BodyCopies.Copy first = copy("shop");
        for (int i = 0; i < 20; i++) {
            copy("shop");
        }

        assertThat(copy("shop").isCut()).isTrue();
        first.close();
        assertThat(copy("shop").isCut()).isFalse();
        assertThat(copy("jane").isCut()).isFalse();
    }

    private BodyCopies.Copy copy(String client) throws IOException {
        BodyCopies.Copy copy = copies.begin(client, 100);
        copy.of(OutputStream.nullOutputStream()).write(new byte[100]);
        return copy;
    }
}
