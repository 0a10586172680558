package io.kvorum.sql;

import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.Identity;
import io.kvorum.pki.LeafFiles;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import io.kvorum.sql.endpoint.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;

/** A CA and the client credentials that it issues. */
record ClientKeys(CertificateAuthority authority, TlsFiles files) {
    static ClientKeys in(Path directory) {
        try {
            Files.createDirectories(directory);
            CertificateAuthority authority =
                    CertificateAuthority.openOrCreate(directory, "ca", "database-test", InstantSource.system());
            Path ca = Files.writeString(directory.resolve("authority.pem"), Pem.encode(authority.chain()));
            LeafFiles client = new LeafFiles(directory, "client");
            Identity ignored = client.ensure(authority, LeafProfile.client("kvorum"), Instant.now());
            return new ClientKeys(authority, new TlsFiles(ca, client.certificateFile(), client.keyFile()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
