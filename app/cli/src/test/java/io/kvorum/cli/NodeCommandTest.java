package io.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.certificates.revocation.RevocationClient;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeCommandTest {
    private final StringWriter text = new StringWriter();

    @ParameterizedTest
    @CsvSource({
        "server,k3s token rotate",
        "agent,change agent-token",
        "bootstrap:abcdef,k3s token delete abcdef",
        "'',not recorded"
    })
    void reportSaysHowToRotateTheJoinToken(String token, String advice) {
        NodeCommand.print("h3", result(token, Map.of()), new PrintWriter(text));

        assertThat(text.toString()).contains(advice, "shop/db (as system:node:h3)", "192.0.2.4 (h4)");
    }

    @Test
    void unconfirmedServerFailsTheCommand() {
        assertThat(NodeCommand.exitCode(result("", Map.of()), new PrintWriter(text)))
                .isZero();
        assertThat(NodeCommand.exitCode(result("", Map.of("https://h2:6443", "no response")), new PrintWriter(text)))
                .isOne();
        assertThat(text.toString()).contains("https://h2:6443 did not confirm");
    }

    private static RevocationClient.Result result(String token, Map<String, String> unconfirmed) {
        return new RevocationClient.Result(
                new TreeMap<>(Map.of("shop/db", "system:node:h3")),
                false,
                token,
                new TreeMap<>(Map.of("192.0.2.4", "h4")),
                new TreeMap<>(unconfirmed));
    }
}
