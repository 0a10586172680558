package io.kvorum.certificates;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.pki.BackedUpFile;
import io.kvorum.secretsencryption.BootstrapData;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * New CAs, staged on disk for the server's next start. If a start is interrupted while applying them, the next one
 * finishes. Not thread-safe.
 *
 * <pre>
 *  server/authorities-next.json   the staged CAs
 *  server/tls/rotation            the rotation that the current CAs belong to
 *  server/tls-1770638400          a backup of the previous files
 * </pre>
 */
public final class StagedCaRotation {
    private static final Logger LOG = LoggerFactory.getLogger(StagedCaRotation.class);
    private static final String ROTATION = "Rotation";

    private StagedCaRotation() {}

    /** Marks the document so that servers detect the rotation. K3s ignores unknown fields. */
    static void mark(ObjectNode document, Instant now) {
        document.putObject(ROTATION).put("Timestamp", now.toString());
    }

    private static String rotationOf(byte[] document) {
        return JsonMapper.shared()
                .readTree(document)
                .path(ROTATION)
                .path("Timestamp")
                .asString("");
    }

    /**
     * Stages the CAs unless this server already has them.
     *
     * @return true if they are new
     */
    static boolean keep(Path serverDirectory, byte[] document) throws IOException {
        String rotation = rotationOf(document);
        BackedUpFile staged = staged(serverDirectory);
        boolean isKnown = rotation.isEmpty()
                || rotation.equals(read(taken(serverDirectory)))
                || documentIn(staged).map(StagedCaRotation::rotationOf).equals(Optional.of(rotation));
        if (isKnown) {
            return false;
        }
        if (isPresent(serverDirectory, document)) { // this server joined after the rotation, or was restored
            AtomicFile.write(taken(serverDirectory), rotation + "\n", "rw-------");
            return false;
        }
        staged.write(new String(document, StandardCharsets.UTF_8));
        return true;
    }

    /** Returns true if this server has the document's CAs. Some K3s documents have no etcd CAs. */
    static boolean isPresent(Path serverDirectory, byte[] document) throws IOException {
        JsonNode all = JsonMapper.shared().readTree(document);
        for (CaFiles files : CaFiles.ALL) {
            if (!isPresent(serverDirectory, files.file() + ".crt", all.path(files.name()))) {
                return false;
            }
        }
        return isPresent(serverDirectory, CaFiles.SERVICE_KEY_FILE, all.path(CaFiles.SERVICE_KEY));
    }

    private static boolean isPresent(Path serverDirectory, String name, JsonNode given) throws IOException {
        Path file = serverDirectory.resolve("tls/" + name);
        String present = Files.exists(file) ? Base64.getEncoder().encodeToString(Files.readAllBytes(file)) : "";
        String wanted = given.path("Content").asString("");
        return wanted.isEmpty() || wanted.equals(present);
    }

    /** A deleted file is staged again from the datastore, never from its backup, which may belong to a finished rotation. */
    private static BackedUpFile staged(Path serverDirectory) {
        return new BackedUpFile(serverDirectory.resolve("authorities-next.json"), "rw-------").acceptDeletion();
    }

    /** Returns the staged document; empty if there is none, or if it is damaged and must be staged again. */
    private static Optional<byte[]> documentIn(BackedUpFile staged) {
        try {
            return staged.read()
                    .map(text -> text.getBytes(StandardCharsets.UTF_8))
                    .filter(document -> !rotationOf(document).isEmpty());
        } catch (JacksonException damaged) {
            return Optional.empty();
        }
    }

    private static Path taken(Path serverDirectory) {
        return serverDirectory.resolve("tls/rotation");
    }

    private static String read(Path file) {
        return FileDamage.text(file).orElse("").strip();
    }

    /** Replaces the current CAs with the staged ones. Startup then reissues the certificates. */
    public static void takeOver(Path serverDirectory, Path agentDirectory, Instant now) {
        BackedUpFile staged = staged(serverDirectory);
        Optional<byte[]> found = documentIn(staged);
        if (found.isEmpty()) {
            return;
        }
        try {
            byte[] document = found.get();
            // the secrets encryption keys are synced separately, and may have changed since staging
            ServerCaStore.replace(
                    serverDirectory, agentDirectory, BootstrapData.withoutEncryption(document), now, () -> {});
            AtomicFile.write(taken(serverDirectory), rotationOf(document) + "\n", "rw-------");
            staged.delete();
            LOG.atWarn().log("applied the cluster's new CA certificates");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot apply the cluster's new CA certificates", e);
        }
    }
}
