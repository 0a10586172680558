package io.kvorum.membership.node;

import io.kvorum.pki.BackedUpFile;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches certificates that can be fetched from a server again. Stateless. */
final class CertificateFile {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFile.class);

    private CertificateFile() {}

    static void write(Path file, String pem) {
        backedUp(file).write(pem);
    }

    private static BackedUpFile backedUp(Path file) {
        return new BackedUpFile(file, "rw-r--r--");
    }

    /** Reads the certificates in the file; empty if the file is missing, or is damaged and has no backup. */
    static List<X509Certificate> read(Path file) {
        backedUp(file).acceptDeletion().repair();
        if (!Files.exists(file)) {
            return List.of();
        }
        try {
            return Pem.certificates(file);
        } catch (PkiException damaged) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("why", damaged.getMessage())
                    .log("the certificates on disk are unusable, requesting them again");
            return List.of();
        }
    }
}
