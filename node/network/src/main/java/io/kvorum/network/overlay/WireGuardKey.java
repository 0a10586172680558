package io.kvorum.network.overlay;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.process.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A node's WireGuard key. It is kept on disk, so that other nodes know it after a reboot without a quorum. Immutable. */
record WireGuardKey(String secret, String publicKey) {
    /** 32 bytes in canonical Base64. */
    static final String FORMAT = "[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=";

    private static final Duration DEADLINE = Duration.ofSeconds(10);

    /** Replaces a missing or damaged key. Synchronized, because the devices of both IP families share the file. */
    static synchronized WireGuardKey ensure(Path file) {
        String secret = FileDamage.text(file).orElse("").strip();
        if (!secret.matches(FORMAT)) {
            secret = Command.of(DEADLINE, "wg", "genkey").runOrThrow().strip();
            AtomicFile.write(file, secret + "\n", "rw-------");
        }
        return new WireGuardKey(
                secret,
                new Command(List.of("wg", "pubkey"), secret, DEADLINE)
                        .runOrThrow()
                        .strip());
    }

    @Override
    public String toString() {
        return publicKey;
    }
}
