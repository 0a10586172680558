package io.kvorum.pki;

import io.kvorum.model.OperatorError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/** A private key and its certificate chain, leaf first. */
public record Identity(PrivateKey key, List<X509Certificate> chain) {
    public Identity {
        chain = List.copyOf(chain);
    }

    /**
     * Reads the administrator's identity from a local server's TLS directory, for a command.
     *
     * @throws OperatorError if the key is not readable
     */
    public static Identity localAdmin(Path directory) {
        Path key = directory.resolve("client-admin.key");
        if (!Files.isReadable(key)) {
            throw new OperatorError(
                    ("cannot read %s: run this command as root on a server, with --data-dir if the data directory is "
                                    + "not the default. If the server is new, systemctl status k3s shows what it waits for")
                            .formatted(directory));
        }
        return new Identity(Pem.privateKey(key), Pem.certificates(directory.resolve("client-admin.crt")));
    }

    public X509Certificate certificate() {
        return chain.getFirst();
    }

    @Override
    public String toString() {
        return "Identity[" + certificate().getSubjectX500Principal() + "]";
    }
}
