package io.kvorum.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PemTest {
    /** The format that earlier versions wrote. */
    private static final String WITHOUT_PUBLIC_HALF = """
            -----BEGIN EC PRIVATE KEY-----
            MDECAQEEIH+6VTG4xfIGdT1bUhdOd8vNGwmCXnrln7iplvmhNEtHoAoGCCqGSM49
            AwEH
            -----END EC PRIVATE KEY-----
            """;

    /** Reads a key like programs that take the public key from the file. */
    private static KeyPair asOthersRead(String text) throws IOException {
        try (var parser = new PEMParser(new StringReader(text))) {
            return new JcaPEMKeyConverter().getKeyPair((PEMKeyPair) parser.readObject());
        }
    }

    @Test
    void keyIsWrittenWithItsPublicKey() throws IOException {
        KeyPair pair = Pem.keyPairIn(WITHOUT_PUBLIC_HALF);

        assertThat(asOthersRead(Pem.encode(pair.getPrivate())).getPublic()).isEqualTo(pair.getPublic());
    }

    @Test
    void missingPublicKeyIsAddedToAKeyFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("client-admin.key");
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, WITHOUT_PUBLIC_HALF);

        KeyPair pair = Pem.ownKeyPair(file);

        assertThat(asOthersRead(Files.readString(file)).getPublic()).isEqualTo(pair.getPublic());
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void keyFileWithFurtherContentIsNotRewritten(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("server-ca.key");
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, WITHOUT_PUBLIC_HALF.repeat(2));

        Pem.ownKeyPair(file);

        assertThat(file).hasContent(WITHOUT_PUBLIC_HALF.repeat(2));
    }
}
