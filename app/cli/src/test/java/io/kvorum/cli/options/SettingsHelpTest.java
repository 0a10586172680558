package io.kvorum.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SettingsHelpTest {
    private static List<String> help(String command) {
        var out = new StringWriter();
        int code = Main.commandLine().setOut(new PrintWriter(out)).execute(command, "--help");
        assertThat(code).isZero();
        return out.toString().lines().toList();
    }

    @Test
    void usageShowsHowToStartACluster() {
        assertThat(help("server").subList(0, 8))
                .anyMatch(line -> line.strip().startsWith("kvorum server --cluster-init "))
                .anyMatch(line -> line.strip().startsWith("kvorum server --server https://FIRST:6443 --token TOKEN "));
    }

    @Test
    void ignoredOptionsAreListedSeparately() {
        List<String> lines = help("server");
        int apart = lines.indexOf("Accepted for compatibility with K3s, but ignored:");

        assertThat(lines.subList(0, apart)).noneMatch(line -> line.contains("--rootless"));
        assertThat(lines.subList(apart, lines.size())).anyMatch(line -> line.contains("--rootless"));
        assertThat(lines).anyMatch(line -> line.startsWith("  --tls-san VALUE "));
    }
}
