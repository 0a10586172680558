package io.kvorum.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.raft.MemberDamaged;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberIdentityTest {
    @TempDir
    private Path directory;

    private MemberIdentity member;

    @BeforeEach
    void create() throws IOException {
        member = MemberIdentity.ensure(directory, "h1", 0xaaL);
        Files.createDirectories(directory.resolve("member/wal"));
    }

    @Test
    void anySingleFileIsRepaired() throws IOException {
        for (String name : List.of("name", "member-id", "cluster-id", "identity.backup")) {
            Path file = directory.resolve(name);
            byte[] intact = Files.readAllBytes(file);
            byte[] flipped = intact.clone();
            flipped[5] ^= 1;
            for (byte[] damaged : List.of(new byte[0], new byte[intact.length], Arrays.copyOf(intact, 8), flipped)) {
                Files.write(file, damaged);

                assertThat(MemberIdentity.ensure(directory, "h1", null)).isEqualTo(member);
                assertThat(file).hasBinaryContent(intact);
            }
        }
    }

    @Test
    void existingLogNeverGetsANewIdentity() throws IOException {
        assertThatThrownBy(() -> MemberIdentity.ensure(directory, "h1", 0xbbL)).isInstanceOf(MemberDamaged.class);

        Files.delete(directory.resolve("identity.backup"));
        Files.delete(directory.resolve("cluster-id"));
        assertThatThrownBy(() -> MemberIdentity.ensure(directory, "h1", null))
                .hasMessageContaining("cluster-id is damaged");
    }
}
