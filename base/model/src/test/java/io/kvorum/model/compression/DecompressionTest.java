package io.kvorum.model.compression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class DecompressionTest {
    @Test
    void dataMayExpandToTheLimitAndNoFurther() throws IOException {
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed)) {
            gzip.write(new byte[100_000]);
        }

        assertThat(expand(compressed.toByteArray(), 100_000)).hasSize(100_000);
        assertThatThrownBy(() -> expand(compressed.toByteArray(), 99_999)).hasMessageContaining("99999 bytes");
    }

    private static byte[] expand(byte[] compressed, long maxBytes) throws IOException {
        try (var plain = Decompression.gzip(new ByteArrayInputStream(compressed), maxBytes)) {
            return plain.readAllBytes();
        }
    }
}
