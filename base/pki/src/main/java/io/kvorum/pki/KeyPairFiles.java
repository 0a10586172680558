package io.kvorum.pki;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A certificate file and its key file, which change together. The new certificate is stored as {@code <name>.crt.pending} until its key
 * is in place, so that a power loss leaves the old pair or the new one. Not thread-safe.
 */
public record KeyPairFiles(Path certificateFile, Path keyFile) {
    public void write(PrivateKey key, List<X509Certificate> chain) {
        AtomicFile.write(pending(), Pem.encode(chain), "rw-r--r--");
        AtomicFile.write(keyFile, Pem.encode(key), "rw-------");
        publish();
    }

    /** Completes a write that was interrupted after it replaced the key. */
    public void completeWrite() {
        if (Files.exists(pending()) && isKeyWritten()) {
            publish();
        }
    }

    private boolean isKeyWritten() {
        try {
            return Pem.keyPair(keyFile)
                    .getPublic()
                    .equals(Pem.certificates(pending()).getFirst().getPublicKey());
        } catch (PkiException missingOrDamaged) {
            return false;
        }
    }

    private void publish() {
        try {
            AtomicFile.publish(pending(), certificateFile);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + certificateFile, e);
        }
    }

    private Path pending() {
        return certificateFile.resolveSibling(certificateFile.getFileName() + ".pending");
    }
}
