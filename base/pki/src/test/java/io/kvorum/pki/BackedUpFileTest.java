package io.kvorum.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackedUpFileTest {
    private static final String TEXT = "secret2\n";

    private final Path file;
    private final Path backup;
    private final BackedUpFile subject;

    BackedUpFileTest(@TempDir Path directory) {
        file = directory.resolve("token");
        backup = directory.resolve("token.backup");
        subject = new BackedUpFile(file, "rw-------");
        subject.write(TEXT);
    }

    /** Returns the zeroed content, and for each byte a copy that ends before it and one with a flipped bit in it. */
    static List<byte[]> damagedCopies(byte[] original) {
        List<byte[]> copies = new ArrayList<>();
        copies.add(new byte[original.length]);
        for (int i = 0; i < original.length; i++) {
            copies.add(Arrays.copyOf(original, i));
            byte[] flipped = original.clone();
            flipped[i] ^= (byte) (1 << (i % 8));
            copies.add(flipped);
        }
        return copies;
    }

    @Test
    void eitherCopyRepairsTheOther() throws IOException {
        for (Path each : List.of(file, backup)) {
            byte[] original = Files.readAllBytes(each);
            for (byte[] damaged : damagedCopies(original)) {
                Files.write(each, damaged);
                assertThat(subject.read()).contains(TEXT);
                assertThat(each).hasBinaryContent(damaged);
                assertThat(subject.repair()).contains(TEXT);
                assertThat(each).hasBinaryContent(original);
            }
        }
    }

    @Test
    void editReplacesTheBackup() throws IOException {
        Files.writeString(file, "secret\n");
        subject.repair();
        Files.delete(file);

        assertThat(subject.repair()).contains("secret\n");
    }

    @Test
    void writeThatResemblesDamageHoldsEvenIfTheBackupFails() throws IOException {
        Files.createDirectories(file.resolveSibling("token.backup.new/obstacle"));

        subject.write("secret3\n");

        assertThat(subject.repair()).contains("secret3\n");
    }

    @Test
    void acceptedDeletionIsNotUndone() throws IOException {
        Files.delete(file);

        assertThat(subject.acceptDeletion().repair()).isEmpty();
    }
}
