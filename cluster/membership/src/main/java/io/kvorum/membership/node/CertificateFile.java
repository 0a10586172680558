package io.kvorum.membership.node;

import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads cached certificates that can be fetched from a server again. Stateless. */
final class CertificateFile {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFile.class);

    private CertificateFile() {}

    /** Reads the certificates in the file; empty if the file is missing, or was emptied or damaged by a power failure. */
    static List<X509Certificate> read(Path file) {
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
