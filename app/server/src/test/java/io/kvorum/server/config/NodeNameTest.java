package io.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The host is named {@code office}, and its node ID is {@code 0123abcd}. */
class NodeNameTest {
    @TempDir
    Path dataDir;

    @ParameterizedTest
    @CsvSource({
        ",              --debug,                       office",
        ",              --with-node-id,                office-0123abcd",
        "till,          --debug,                       till",
        "till,          --node-name=Bar,               bar",
        "till,          --node-name=bar --with-node-id, bar-0123abcd",
        "till,          --with-node-id,                till-0123abcd",
        "till-0123abcd, --with-node-id,                till-0123abcd",
        "till-0123abcd, --debug,                       till-0123abcd",
        "till-ffffffff, --with-node-id,                till-0123abcd"
    })
    void onlyAFlagOrANewIdRenamesANode(String stored, String flags, String expected) {
        if (stored != null) {
            write(NodeFile.NODE_NAME, stored);
        }

        assertThat(serverName(flags)).isEqualTo(expected);
        assertThat(AgentConfigReader.read(
                                settings(OptionTable.agent(), flags + " --server=https://10.0.0.9:6443 --token=t"),
                                host())
                        .node()
                        .name())
                .isEqualTo(expected);
    }

    @Test
    void hostThatFormsASiteGetsAnIdEvenIfItHasRunBefore() {
        write(NodeFile.FORMATION, "FOUNDER");
        assertThat(serverName("--debug")).isEqualTo("office-0123abcd");

        write(NodeFile.NODE_NAME, "till");
        assertThat(serverName("--debug")).isEqualTo("till-0123abcd");
    }

    @Test
    void serverOfASiteKeepsTheNameOfARemovedFlag() {
        write(NodeFile.FORMATION, "FOUNDER");
        write(NodeFile.ETCD_VOTED, "");
        write(NodeFile.NODE_NAME, "till");

        assertThat(serverName("--debug")).isEqualTo("till");
    }

    private void write(NodeFile file, String text) {
        NodeRecord.in(dataDir, file).write(text);
    }

    private String serverName(String flags) {
        return ServerConfigReader.read(settings(OptionTable.server(), flags), host())
                .node()
                .name();
    }

    private static HostInfo host() {
        return new HostInfo("office", () -> "10.0.0.1", () -> "0123abcd");
    }

    private Settings settings(OptionTable table, String flags) {
        return Settings.merge(
                table,
                List.of(flags.split(" ")),
                Map.of("K3S_DATA_DIR", dataDir.toString()),
                new ConfigurationFiles(dataDir.resolve("none")));
    }
}
