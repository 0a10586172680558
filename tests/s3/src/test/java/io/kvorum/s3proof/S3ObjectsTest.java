package io.kvorum.s3proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.snapshot.s3.S3Objects;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class S3ObjectsTest {
    @Test
    void objectsAreWrittenListedReadInPartsAndDeleted(@TempDir Path directory) throws Exception {
        try (S3Server server = S3Server.start(directory);
                var objects = new S3Objects(server.settings(), UnaryOperator.identity())) {
            objects.put("volumes/a/pack", Files.writeString(directory.resolve("pack"), "abcdef"), Duration.ZERO);
            Map<String, Long> listed = new HashMap<>();
            objects.list("volumes/a", listed::put);

            assertThat(listed).containsEntry("pack", 6L);
            assertThat(objects.directories("volumes")).containsExactly("a");
            assertThat(objects.get("volumes/a/pack", 4, 100).stream()).hasContent("ef");

            objects.delete("volumes/a/pack");

            assertThat(objects.size("volumes/a/pack")).isEmpty();
            assertThatThrownBy(() -> objects.get("volumes/a/pack", 0, 1)).isInstanceOf(NoSuchFileException.class);
        }
    }
}
