package io.kvorum.site.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.process.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the transitions that the header of rollback.sh lists. */
final class RollbackScriptTest {
    @TempDir
    private Path directory;

    private FakeNode node;

    @BeforeEach
    void confirmAConfiguration() throws IOException {
        node = new FakeNode(directory);
        Files.writeString(node.unit, "[Service]\n");
        Files.writeString(node.config, "good");
        node.installation.setUp();
        assertThat(node.state()).isEqualTo("trial");
        assertThat(node.installation.isOnTrial()).isFalse();
        node.becomeHealthy();
    }

    private void run(String events) throws IOException {
        for (String event : events.split(" ")) {
            switch (event) {
                case "edit" -> Files.writeString(node.config, Files.readString(node.config) + "+");
                case "undo" -> Files.writeString(node.config, "good");
                case "upgrade" ->
                    node.installation.replace(FakeNode.release(directory.resolve("bin/new"), 2, ""), true);
                case "return" -> node.installation.rollBack("reason", true);
                case "cut" -> Files.writeString(node.installation.state().resolve("returning"), "reason");
                case "watch" -> shell("sh $0/rollback.sh watch");
                default -> node.installation.run(event);
            }
        }
    }

    /** The watcher's sleep returns at once. */
    private void shell(String commands) {
        Command.of(
                        Duration.ofMinutes(1),
                        "sh",
                        "-ec",
                        commands,
                        node.installation.state().toString())
                .withEnvironment(Map.of("KVORUM_ROLLBACK_SECONDS", "12"))
                .runOrThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "start, good, good",
        "begin, requested, good",
        "begin start, good, good",
        "begin edit start, strict, good+",
        "begin edit start start, strict, good+",
        "begin edit start begin, requested, good+",
        "begin edit start edit start, trial, good++",
        "begin edit start undo start, good, good",
        "begin edit start confirm, good, good+",
        "begin edit start watch, returned, good",
        "edit start, trial, good+",
        "edit start watch, trial, good+",
        "edit start confirm edit start return, returned, good+",
        "edit start return start, returned, good",
        "edit start return begin, requested, good",
        "edit start return edit start, trial, good+",
        "edit start cut confirm, returning, good+",
        "edit start cut start, returned, good",
        "edit start cut undo start, returned, good"
    })
    void eventsLeadToTheListedState(String events, String state, String configuration) throws IOException {
        run(events);

        assertThat(node.state()).isEqualTo(state);
        assertThat(node.config).hasContent(configuration);
    }

    @Test
    void fourStartsReturnAnUpgradeAndRejectItsBinary() throws IOException {
        run("upgrade start start start start watch");

        assertThat(node.installation.returned()).contains("the service did not start");
        assertThat(node.binary).content().contains("hash=1", "payload");
        assertThat(node.installation.hasRejected(FakeNode.release(directory.resolve("again"), 2, "")))
                .isTrue();
        assertThat(node.installation.hasRejected(node.binary)).isFalse();
        assertThat(node.calls()).contains("systemctl --no-block restart k3s");
    }

    @Test
    void anEditIsRevertedIfTheServiceKeepsFailing() throws IOException {
        run("edit start");
        node.provide("sleep", "echo >>%s/run/k3s/rollback/k3s/starts".formatted(directory));

        run("watch");

        assertThat(node.installation.returned()).contains("the service did not start");
    }

    @Test
    void anUnhealthyReleaseIsNotConfirmedWhateverItsHelpLists() throws IOException {
        node.installation.replace(
                FakeNode.release(directory.resolve("bin/new"), 2, "echo '  etcd-snapshot  Save'"), true);

        run("start watch");

        assertThat(node.installation.returned()).contains("it was not healthy within 12 s");
    }

    @Test
    void timeDoesNotRunWhileTheServiceIsStopped() throws IOException {
        node.provide("systemctl", "echo inactive");

        run("upgrade start watch");

        assertThat(node.state()).isEqualTo("strict");
    }

    @Test
    void theWatcherRunsInAUnitOfItsOwn() throws IOException {
        run("upgrade");
        shell("sh $0/rollback.sh start");

        assertThat(node.calls())
                .containsPattern("systemd-run .*KVORUM_ROLLBACK_SECONDS=12 /bin/sh \\S+/rollback.sh watch")
                .doesNotContain("setsid");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rm ", ": >", "echo gond >"})
    void aDamagedCopyDoesNotReplaceTheConfiguration(String damage) throws IOException {
        shell(damage + "$(find $0/sets -name config.yaml)");
        run("edit start");

        assertThat(node.script("return", "reason").errors()).contains("no intact copy");
        assertThat(node.config).hasContent("good+");
    }

    @Test
    void aStartWithTheConfirmedConfigurationRepairsItsCopy() throws IOException {
        shell(": >$(find $0/sets -name config.yaml)");

        run("start edit start return");

        assertThat(node.config).hasContent("good");
    }
}
