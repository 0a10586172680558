package io.kvorum.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.repository.BackupKeys;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackupKeysTest {
    private final BackupKeys keys = new BackupKeys("token", "key");

    @Test
    void aTokenRotationKeepsTheVolumePasswords() {
        var rotated = new BackupKeys("new", "key");

        assertThat(rotated.password("volumes/a")).isEqualTo(keys.password("volumes/a"));
        assertThat(rotated.mark()).isNotEqualTo(keys.mark());
    }

    @Test
    void nodesVolumesAndReplacementsShareNoPassword() {
        String first = keys.repository("cluster", "h1", "a", List.of());

        assertThat(Stream.of(
                                first,
                                keys.repository("cluster", "h2", "a", List.of()),
                                keys.repository("cluster", "h1", "b", List.of()),
                                keys.repository("cluster", "h1", "a", List.of(first)))
                        .map(keys::password))
                .doesNotHaveDuplicates();
    }
}
