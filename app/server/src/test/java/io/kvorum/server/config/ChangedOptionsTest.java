package io.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.recursive.comparison.RecursiveComparisonConfiguration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Changes every option after a first start, and checks the outcome that {@code changed-options.txt} states. */
class ChangedOptionsTest {
    private static final HostInfo HOST = new HostInfo("h1", () -> "10.0.0.1", () -> "id");

    /** The start reads these directly from the settings, or their effect depends on the host. */
    private static final Set<String> OUTSIDE_CONFIGURATION =
            Set.of("acknowledge-unsupported", "alsologtostderr", "flannel-iface", "log", "protect-kernel-defaults");

    /** Ignores the parts that only repeat the flags. */
    private static final RecursiveComparisonConfiguration EFFECTIVE = RecursiveComparisonConfiguration.builder()
            .withIgnoredFields("site.options", "node.startAnnotations", "node.files")
            .build();

    @TempDir
    private Path directory;

    record Change(String option, String outcome, String value, String flags) {
        static Change parse(String line) {
            String[] columns = line.split("\\s*\\|\\s*");
            return new Change(columns[0], columns[1], columns[2], columns.length > 3 ? columns[3] : "");
        }

        @Override
        public String toString() {
            return "--%s=%s is %s".formatted(option, value, outcome);
        }
    }

    static List<Change> changes() throws IOException {
        try (InputStream table = ChangedOptionsTest.class.getResourceAsStream("changed-options.txt")) {
            return new String(table.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(Change::parse)
                    .toList();
        }
    }

    static Stream<Change> ofServer() throws IOException {
        return changes().stream().filter(change -> names(OptionTable.server()).contains(change.option()));
    }

    static Stream<Change> ofAgent() throws IOException {
        return changes().stream().filter(change -> names(OptionTable.agent()).contains(change.option()));
    }

    private static List<String> names(OptionTable table) {
        return table.groups().stream()
                .flatMap(group -> group.options().stream())
                .map(Option::name)
                .toList();
    }

    @BeforeEach
    void writeFiles() throws IOException {
        Files.writeString(directory.resolve("secret"), "other");
        Files.writeString(directory.resolve("other.yaml"), "debug: true\n");
    }

    @Test
    void everyOptionHasAnOutcome() throws IOException {
        List<String> options = new ArrayList<>(names(OptionTable.server()));
        options.addAll(names(OptionTable.agent()));

        assertThat(changes().stream().map(Change::option))
                .as("changed-options.txt")
                .hasSameElementsAs(options);
    }

    @ParameterizedTest
    @MethodSource("ofServer")
    void changeOnAServer(Change change) throws IOException {
        try (var site = new StartedSite(ServerConfigReader.read(before(OptionTable.server(), change), HOST))) {
            Settings before = before(OptionTable.server(), change);
            Settings after = after(OptionTable.server(), change);
            ServerConfig unchanged = ServerConfigReader.read(before, HOST);
            ServerConfig changed = ServerConfigReader.read(after, HOST);
            switch (change.outcome()) {
                case "read" -> assertRead(change, after, changed, unchanged, ServerConfigReader.read(before, HOST));
                case "applied" -> {
                    assertThat(site.objects()).doesNotContain(change.value());
                    assertThat(site.restart(changed)).isEmpty();
                    assertThat(site.objects()).contains(change.value());
                }
                case "reported" -> {
                    assertThat(site.restart(unchanged)).isEmpty();
                    assertThat(site.restart(changed)).anyMatch(detail -> detail.contains("--" + change.option() + " "));
                }
                case "rejected" -> {
                    assertThat(site.restart(unchanged)).isEmpty();
                    assertThatThrownBy(() -> site.restart(changed)).isInstanceOf(OperatorError.class);
                }
                default -> throw new IllegalArgumentException("unknown outcome: " + change);
            }
        }
    }

    /** An agent has the same kubelet as a server, and presents its URL and token at each start. */
    @ParameterizedTest
    @MethodSource("ofAgent")
    void changeReachesAnAgent(Change change) throws IOException {
        Files.createDirectories(directory.resolve("data/agent"));
        Files.writeString(directory.resolve("data/agent/client-kubelet.crt"), "");
        Settings before = before(OptionTable.agent(), change);
        Settings after = after(OptionTable.agent(), change);

        assertRead(
                change,
                after,
                AgentConfigReader.read(after, HOST),
                AgentConfigReader.read(before, HOST),
                AgentConfigReader.read(before, HOST));
    }

    private static void assertRead(Change change, Settings settings, Object changed, Object unchanged, Object control) {
        if (!settings.unacknowledged().isEmpty()) { // this host cannot apply the value, and the node reports that
            assertThat(settings.unacknowledged())
                    .allMatch(setting -> setting.name().equals(change.option()));
            return;
        }
        assertThat(control).usingRecursiveComparison(EFFECTIVE).isEqualTo(unchanged);
        if (OUTSIDE_CONFIGURATION.contains(change.option())) {
            assertThat(settings.isSet(OptionTable.server().find(change.option()).orElseThrow()))
                    .isTrue();
        } else {
            assertThat(changed).usingRecursiveComparison(EFFECTIVE).isNotEqualTo(unchanged);
        }
    }

    private Settings before(OptionTable table, Change change) {
        return settings(table, change, change.flags());
    }

    private Settings after(OptionTable table, Change change) {
        return settings(table, change, "%s --%s=%s".formatted(change.flags(), change.option(), change.value()));
    }

    private Settings settings(OptionTable table, Change change, String flags) {
        List<String> arguments = new ArrayList<>();
        if (table.command().equals("agent")) {
            String token = change.option().equals("token-file") ? "--token-file=DIR/other.yaml" : "--token=first";
            arguments.addAll(List.of("--server=https://10.0.0.9:6443", token));
        }
        arguments.addAll(List.of(flags.split(" ")));
        return Settings.merge(
                table,
                arguments.stream()
                        .filter(argument -> !argument.isEmpty())
                        .map(argument -> argument.replace("DIR", directory.toString()))
                        .toList(),
                Map.of("K3S_DATA_DIR", directory.resolve("data").toString()),
                new ConfigurationFiles(directory.resolve("none")));
    }
}
