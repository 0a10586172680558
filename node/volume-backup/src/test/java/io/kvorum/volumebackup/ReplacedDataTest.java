package io.kvorum.volumebackup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacedDataTest {
    @TempDir
    Path root;

    @Test
    void dataStaysForSevenDaysOfOperationAcrossRestarts() throws IOException, InterruptedException {
        Path index = root.resolve("index");
        Files.writeString(Files.createDirectory(root.resolve("previous")).resolve("file"), "old");
        try (var replaced = new ReplacedData(index, root)) {
            replaced.keep(root.resolve("previous"), root, "shop_data");
            for (int hour = 1; hour < ReplacedData.HOURS; hour++) {
                replaced.countHour();
            }
        }
        assertThat(root.resolve(".replaced/shop_data/file")).hasContent("old");

        try (var replaced = new ReplacedData(index, root)) {
            replaced.countHour();
        }
        assertThat(root.resolve(".replaced")).isEmptyDirectory();
        assertThat(index).doesNotExist();
    }
}
