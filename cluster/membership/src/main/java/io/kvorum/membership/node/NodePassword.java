package io.kvorum.membership.node;

import io.kvorum.pki.BackedUpFile;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;

/** The node password, which proves that this host first registered the node name. Stored at K3s's path. */
public final class NodePassword {
    private static final int BYTES = 16;

    private NodePassword() {}

    /** @param hasJoined false if the node has no certificate either, so that a missing password was deleted to get a new identity */
    public static void repair(Path file, boolean hasJoined) {
        BackedUpFile stored = backedUp(file);
        (hasJoined ? stored : stored.acceptDeletion()).repair();
    }

    private static BackedUpFile backedUp(Path file) {
        return new BackedUpFile(file, "rw-------");
    }

    /** Reads the password, or generates it. */
    public static String ensure(Path file) {
        return backedUp(file).repair().map(String::strip).orElseGet(() -> generate(file));
    }

    private static String generate(Path file) {
        byte[] random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        String fresh = HexFormat.of().formatHex(random);
        backedUp(file).write(fresh + "\n");
        return fresh;
    }
}
