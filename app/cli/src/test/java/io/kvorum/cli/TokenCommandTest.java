package io.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.certificates.BootstrapToken;
import io.kvorum.model.Version;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TokenCommandTest {
    private static String output(String... words) {
        var out = new StringWriter();
        int code = Main.commandLine().setOut(new PrintWriter(out)).execute(words);
        assertThat(code).as(out.toString()).isZero();
        return out.toString();
    }

    @Test
    void generatedTokenIsValidForCreate() {
        String token = output("token", "generate");

        assertThat(token.strip()).matches("[a-z0-9]{6}\\.[a-z0-9]{16}");
        assertThat(output("token", "generate", "--kubeconfig", "/elsewhere", "--data-dir", "/data"))
                .isNotEqualTo(token);
    }

    @Test
    void jsonListOmitsSecrets() {
        var token = new BootstrapToken(
                "abcdef",
                "0123456789abcdef",
                "for the shop",
                List.of("authentication"),
                List.of("system:bootstrappers:k3s:default-node-token"),
                Instant.parse("2026-11-23T12:00:00Z"));

        assertThat(TokenCommand.Listing.document(List.of(token)))
                .hasToString(
                        "[{\"token\":\"abcdef\",\"description\":\"for the shop\",\"expires\":\"2026-11-23T12:00:00Z\","
                                + "\"usages\":[\"authentication\"],\"groups\":[\"system:bootstrappers:k3s:default-node-token\"]}]");
    }

    @Test
    void helpAndVersionOptionsMatchK3s() {
        assertThat(output("help", "etcd-snapshot")).contains("prune");
        assertThat(output("-v")).isEqualTo(output("--version")).contains(" version v");
        assertThat(VersionLine.firstLine("k3s", new Version("1.0.0", "v1.36.0+kvorum7.1a2b3c4d", "1a2b3c4d5e6f")))
                .isEqualTo("k3s version v1.36.0+kvorum7.1a2b3c4d (1a2b3c4d)");
    }
}
