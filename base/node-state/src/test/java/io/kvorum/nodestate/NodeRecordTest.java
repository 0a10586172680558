package io.kvorum.nodestate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeRecordTest {
    @TempDir
    Path dataDir;

    @Test
    void damagedFileWithAChecksumCountsAsMissingUntilItIsUpdated() throws IOException {
        NodeRecord name = NodeRecord.in(dataDir, NodeFile.NODE_NAME);
        name.write("till");
        Files.writeString(name.file(), Files.readString(name.file()).replace("till", "tilm"));
        assertThat(name.read()).isEmpty();

        name.update("till");
        assertThat(name.read()).contains("till");
    }

    @Test
    void copyReplacesADamagedFileButNotADeletedRecord() throws IOException {
        NodeRecord formation = NodeRecord.in(dataDir, NodeFile.FORMATION);
        formation.write("FOUNDER");
        Files.writeString(formation.file(), "FOU");
        assertThat(formation.read()).contains("FOUNDER");

        formation.delete();
        assertThat(formation.read()).isEmpty();
    }

    @Test
    void failedWriteStopsTheCallerOnlyIfItsRowSaysSo() throws IOException {
        Files.writeString(dataDir.resolve("server"), "not a directory");

        NodeRecord.in(dataDir, NodeFile.SERVED).write("sqlite");
        assertThatThrownBy(
                        () -> NodeRecord.in(dataDir, NodeFile.DATASTORE_MARKER).write("MySQL"))
                .isInstanceOf(UncheckedIOException.class);
    }
}
