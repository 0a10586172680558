package io.kvorum.apimachinery.type;

import io.kvorum.model.Sha256;
import java.util.HexFormat;

/** The first half of a string's SHA-256 hash, in upper-case hexadecimal. */
public final class ContentHash {
    private ContentHash() {}

    public static String of(String text) {
        return HexFormat.of().withUpperCase().formatHex(Sha256.of(text), 0, 16);
    }
}
