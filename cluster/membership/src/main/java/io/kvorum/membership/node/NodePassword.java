package io.kvorum.membership.node;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;

/** The node password, which proves that this host first registered the node name. Stored at K3s's path. */
public final class NodePassword {
    private static final int BYTES = 16;

    private NodePassword() {}

    /** Reads the password, or generates it. */
    public static String ensure(Path file) {
        try {
            if (Files.exists(file)) {
                String present = Files.readString(file).strip();
                if (!present.isEmpty()) {
                    return present;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the node's password " + file, e);
        }
        byte[] random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        String fresh = HexFormat.of().formatHex(random);
        AtomicFile.write(file, fresh + "\n", "rw-------");
        return fresh;
    }
}
