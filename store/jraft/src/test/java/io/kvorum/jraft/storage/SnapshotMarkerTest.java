package io.kvorum.jraft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.jraft.TestMember;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.MemberDamaged;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotMarkerTest {
    @Test
    void noFlippedBitChangesThePositionOrTheMembers(@TempDir Path directory) throws IOException {
        RestoredLog.create(directory, TestMember.voter(1), new LogPosition(3, 7));
        Path snapshots = directory.resolve("snapshot");
        Path file = snapshots.resolve("snapshot_7/__raft_snapshot_meta");
        SnapshotMarker original = SnapshotMarker.newest(snapshots).orElseThrow();
        byte[] content = Files.readAllBytes(file);
        for (int bit = 0; bit < 8 * content.length; bit++) {
            byte[] damaged = content.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            Files.write(file, damaged, StandardOpenOption.WRITE);
            try {
                assertThat(SnapshotMarker.newest(snapshots)).as("bit %d", bit).contains(original);
            } catch (MemberDamaged e) {
                assertThat(e.file()).isEqualTo(file);
            }
        }
    }
}
