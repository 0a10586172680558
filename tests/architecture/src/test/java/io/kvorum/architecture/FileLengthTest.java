package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.architecture.Repository.TextFile;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Limits the length of the product's source files. */
class FileLengthTest {
    private static final int MAX_LINES = 600;

    @Test
    void noProductFileIsTooLong() {
        List<TextFile> sources = Repository.productSources();

        assertThat(sources).hasSizeGreaterThan(1000);
        assertThat(tooLong(sources))
                .as("split files of more than %d lines", MAX_LINES)
                .isEmpty();
    }

    @Test
    void oneLineOverTheLimitIsDetected() {
        var files = List.of(new TextFile("Fits.java", "\n".repeat(600)), new TextFile("Long.java", "\n".repeat(601)));

        assertThat(tooLong(files)).containsExactly("Long.java");
    }

    private static List<String> tooLong(List<TextFile> files) {
        return files.stream()
                .filter(file -> file.text().lines().count() > MAX_LINES)
                .map(TextFile::path)
                .toList();
    }
}
