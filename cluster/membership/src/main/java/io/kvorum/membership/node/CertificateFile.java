package io.kvorum.membership.node;

import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Certificates on disk that a server can give again. Stateless. */
final class CertificateFile {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFile.class);

    private CertificateFile() {}

    /** None when the file is missing, or when a power cut left it empty or damaged. */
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
