package io.kvorum.cli.snapshot;

import io.kvorum.pki.EnvelopeKey;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.snapshots.SnapshotOperationFailed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for encrypting and decrypting a bundle. A passphrase is never a flag value, because the process list would show it. */
public final class BundleEncryptionFlags {
    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "File whose first line is the bundle's passphrase; use - for standard input.")
    private @Nullable String passphraseFile;

    @Option(
            names = "--recipient",
            paramLabel = "FILE",
            description = "Public key or certificate (PEM) to encrypt the bundle for.")
    private @Nullable Path recipient;

    @Option(names = "--identity", paramLabel = "FILE", description = "Private key (PEM) that decrypts the bundle.")
    private @Nullable Path identity;

    EnvelopeKey toClose() {
        return passphrase()
                .or(() -> Optional.ofNullable(recipient)
                        .map(file -> new EnvelopeKey.Recipient(read(() -> Pem.publicKey(file)))))
                .orElseThrow(() -> new SnapshotOperationFailed(
                        "a bundle contains the token and must be encrypted: pass --passphrase-file or --recipient"));
    }

    public EnvelopeKey toOpen() {
        return passphrase()
                .or(() -> Optional.ofNullable(identity)
                        .map(file -> new EnvelopeKey.Holder(read(() -> Pem.privateKey(file)))))
                .orElseThrow(() ->
                        new SnapshotOperationFailed("to decrypt the bundle, pass --passphrase-file or --identity"));
    }

    private Optional<EnvelopeKey> passphrase() {
        String file = passphraseFile;
        return file == null ? Optional.empty() : Optional.of(read(() -> new EnvelopeKey.Passphrase(firstLine(file))));
    }

    private static String firstLine(String file) {
        try {
            String text = file.equals("-")
                    ? new String(System.in.readAllBytes(), StandardCharsets.UTF_8)
                    : Files.readString(Path.of(file));
            return text.lines().findFirst().orElse("").strip();
        } catch (IOException e) {
            throw new SnapshotOperationFailed("cannot read the passphrase: " + e, e);
        }
    }

    private static <T> T read(Supplier<T> reading) {
        try {
            return reading.get();
        } catch (PkiException e) {
            throw new SnapshotOperationFailed(String.valueOf(e.getMessage()), e);
        }
    }
}
