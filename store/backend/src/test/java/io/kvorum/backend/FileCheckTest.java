package io.kvorum.backend;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.kvorum.model.Bytes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileCheckTest {
    @Test
    void largeValueThatShrankInItsTransactionIsValid(@TempDir Path directory) {
        try (Backend backend = Backend.open(new BackendConfig(directory, directory, 1 << 26, List.of("t"), 2))) {
            WriteBatch batch = new WriteBatch();
            batch.put("t", Bytes.utf8("key"), Bytes.utf8("x".repeat(100_000)));
            batch.put("t", Bytes.utf8("key"), Bytes.utf8("x".repeat(10_000)));
            backend.commit(batch, new AppliedPosition(1, 1));
        }

        assertThatCode(() -> FileCheck.check(directory)).doesNotThrowAnyException();
    }
}
