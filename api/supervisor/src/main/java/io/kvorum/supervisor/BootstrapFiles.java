package io.kvorum.supervisor;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.files.FileDamage;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The bootstrap data that all servers share (CAs and the service account key), as one JSON document in K3s's format: {@code {"ServerCA":
 * {"Timestamp": ..., "Content": <base64>}, ...}}. {@code server/tls.backup} has a checksummed copy of the files in {@code tls}, because
 * embedded etcd cannot be opened without them. Not thread-safe.
 */
public final class BootstrapFiles {
    private static final Logger LOG = LoggerFactory.getLogger(BootstrapFiles.class);

    /** K3s's names of the files, and their paths under {@code <data-dir>/server}. */
    private static final Map<String, String> FILES = files();

    private final Path serverDirectory;

    public BootstrapFiles(Path serverDirectory) {
        this.serverDirectory = serverDirectory;
    }

    private static Map<String, String> files() {
        Map<String, String> files = new TreeMap<>();
        files.put("ServerCA", "tls/server-ca.crt");
        files.put("ServerCAKey", "tls/server-ca.key");
        files.put("ClientCA", "tls/client-ca.crt");
        files.put("ClientCAKey", "tls/client-ca.key");
        files.put("RequestHeaderCA", "tls/request-header-ca.crt");
        files.put("RequestHeaderCAKey", "tls/request-header-ca.key");
        files.put("ETCDServerCA", "tls/etcd/server-ca.crt");
        files.put("ETCDServerCAKey", "tls/etcd/server-ca.key");
        files.put("ETCDPeerCA", "tls/etcd/peer-ca.crt");
        files.put("ETCDPeerCAKey", "tls/etcd/peer-ca.key");
        files.put("ServiceKey", "tls/service.key");
        files.put("ServiceCurrentKey", "tls/service.current.key");
        files.put("IPSECKey", "cred/ipsec.psk");
        files.put("PasswdFile", "cred/passwd");
        files.put("EncryptionConfig", "cred/encryption-config.json");
        files.put("EncryptionHash", "cred/encryption-state.json");
        return files;
    }

    /** Returns a document that contains the existing files, and the backup of those that are missing or damaged. */
    public byte[] read() throws IOException {
        ObjectNode document = JsonMapper.shared().createObjectNode();
        for (Map.Entry<String, String> entry : FILES.entrySet()) {
            Path file = serverDirectory.resolve(entry.getValue());
            if (Files.exists(file)) {
                document.putObject(entry.getKey())
                        .put(
                                "Timestamp",
                                Files.getLastModifiedTime(file).toInstant().toString())
                        .put("Content", Base64.getEncoder().encodeToString(Files.readAllBytes(file)));
            }
        }
        damaged()
                .forEach((name, text) -> document.withObjectProperty(name)
                        .put("Content", Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));
        return document.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Saves the CAs and keys, once the server has loaded them. A full disk must not prevent a start, so a failure is only logged. */
    public void backUp() {
        try {
            ObjectNode texts = JsonMapper.shared().createObjectNode();
            FILES.forEach((name, path) -> {
                if (path.startsWith("tls/")) {
                    FileDamage.text(serverDirectory.resolve(path)).ifPresent(text -> texts.put(name, text));
                }
            });
            ChecksummedFile.write(backup(), texts.toString());
        } catch (UncheckedIOException e) {
            LOG.atWarn()
                    .addKeyValue("file", backup())
                    .addKeyValue("reason", String.valueOf(e.getCause()))
                    .log("failed to write a backup file");
        }
    }

    /** Restores the CAs and keys that are missing or damaged. */
    public void repair() {
        damaged().forEach((name, text) -> {
            write(fileOf(name), text);
            LOG.atWarn()
                    .addKeyValue("file", fileOf(name))
                    .addKeyValue("remedy", "to replace CAs, run k3s certificate rotate-ca")
                    .log("restored a missing or damaged file from its backup");
        });
    }

    public void discardBackup() {
        AtomicFile.delete(backup());
    }

    /** Returns the original text of each missing or damaged file, by K3s's name. */
    private Map<String, String> damaged() {
        JsonNode texts =
                JsonMapper.shared().readTree(ChecksummedFile.read(backup()).orElse("{}"));
        Map<String, String> damaged = new TreeMap<>();
        for (String name : FILES.keySet()) {
            if (texts.has(name)
                    && FileDamage.isDamagedCopy(
                            FileDamage.read(fileOf(name)), texts.path(name).asString())) {
                damaged.put(name, texts.path(name).asString());
            }
        }
        return damaged;
    }

    private Path fileOf(String name) {
        return serverDirectory.resolve(Objects.requireNonNull(FILES.get(name)));
    }

    private Path backup() {
        return NodeFile.TLS_BACKUP.inServer(serverDirectory);
    }

    /** Writes the files in the document and leaves all others unchanged. */
    public void write(byte[] document) throws IOException {
        JsonNode files;
        try {
            files = JsonMapper.shared().readTree(document);
        } catch (JacksonException e) {
            throw new IOException("the bootstrap data is not JSON", e);
        }
        if (!files.has("ServerCA") || !files.has("ServerCAKey")) {
            throw new IOException("the bootstrap data lacks the cluster CA (ServerCA, ServerCAKey)");
        }
        discardBackup();
        for (Map.Entry<String, String> entry : FILES.entrySet()) {
            String content = files.path(entry.getKey()).path("Content").asString("");
            if (!content.isEmpty()) {

                String text = new String(Base64.getDecoder().decode(content), StandardCharsets.UTF_8);
                write(serverDirectory.resolve(entry.getValue()), text);
            }
        }
    }

    private static void write(Path file, String text) {
        AtomicFile.write(file, text, file.toString().endsWith(".crt") ? "rw-r--r--" : "rw-------");
    }
}
