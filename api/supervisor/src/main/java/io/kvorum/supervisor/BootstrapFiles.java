package io.kvorum.supervisor;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The bootstrap data that all servers share (CAs and the service account key), as one JSON document in K3s's format: {@code {"ServerCA":
 * {"Timestamp": ..., "Content": <base64>}, ...}}. Not thread-safe.
 */
public final class BootstrapFiles {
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

    /** Returns a document that contains the existing files. */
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
        return document.toString().getBytes(StandardCharsets.UTF_8);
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
        for (Map.Entry<String, String> entry : FILES.entrySet()) {
            String content = files.path(entry.getKey()).path("Content").asString("");
            if (!content.isEmpty()) {
                String mode = entry.getValue().endsWith(".crt") ? "rw-r--r--" : "rw-------";
                String text = new String(Base64.getDecoder().decode(content), StandardCharsets.UTF_8);
                AtomicFile.write(serverDirectory.resolve(entry.getValue()), text, mode);
            }
        }
    }
}
