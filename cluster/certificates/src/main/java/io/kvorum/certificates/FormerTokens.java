package io.kvorum.certificates;

import io.kvorum.model.Sha256;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.BackedUpFile;
import java.nio.file.Path;
import java.util.List;

/**
 * The hashes of previous server tokens, in {@code server/former-tokens}. Flags, files and units may still contain such a token when the
 * server restarts months after a rotation.
 */
final class FormerTokens {
    private final BackedUpFile file;

    FormerTokens(Path serverDirectory) {
        this.file = new BackedUpFile(NodeFile.FORMER_TOKENS.inServer(serverDirectory), "rw-------");
    }

    boolean contains(String password) {
        return hashes().contains(Sha256.hex(password));
    }

    void add(String password) {
        if (!contains(password)) {
            file.write(String.join("\n", hashes()) + "\n" + Sha256.hex(password) + "\n");
        }
    }

    private List<String> hashes() {
        return file.read().orElse("").lines().filter(line -> !line.isBlank()).toList();
    }
}
