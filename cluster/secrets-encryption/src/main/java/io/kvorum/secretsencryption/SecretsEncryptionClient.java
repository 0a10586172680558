package io.kvorum.secretsencryption;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.TrustedCluster;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A client that reads the secrets encryption status and changes the keys. Not thread-safe. */
public final class SecretsEncryptionClient {
    /** Re-encrypting many Secrets takes time. The server continues after the client times out. */
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private final Path serverDirectory;
    private final URI server;
    private final @Nullable String token;

    /**
     * @param serverDirectory {@code <data-dir>/server} of a local server
     * @param token null to use the one in that directory
     */
    public SecretsEncryptionClient(Path serverDirectory, URI server, @Nullable String token) {
        this.serverDirectory = serverDirectory;
        this.server = server;
        this.token = token;
    }

    /**
     * The status in K3s's wording and layout.
     *
     * @throws OperatorError if there is no server, or it does not respond
     */
    public String status() {
        return text(read(EncryptionStatus.class));
    }

    /** Like {@link #status}, as the server's JSON. */
    public String statusJson() {
        return read(JsonNode.class).toPrettyString() + "\n";
    }

    private <T> T read(Class<T> type) {
        try {
            return connect().get(SecretsEncryption.STATUS, type);
        } catch (ServerRequestFailed e) {
            throw new OperatorError("no response from the server: " + e.getMessage(), e);
        }
    }

    /** Enables or disables encryption, and returns when all Secrets are rewritten. */
    public void enable(boolean isEnabled) {
        put(new EncryptionEndpoint.Change("", isEnabled, null, null));
    }

    /**
     * Advances to one of K3s's stages.
     *
     * @param isForced true to ignore the current stage
     * @param keepsKeys true to keep the old keys after re-encryption
     */
    public void stage(String stage, boolean isForced, boolean keepsKeys) {
        put(new EncryptionEndpoint.Change(stage, null, isForced, keepsKeys));
    }

    private void put(EncryptionEndpoint.Change change) {
        try {
            connect().send(ServerRequest.put(SecretsEncryption.CONFIG, change).within(LIMIT));
        } catch (ServerRequestFailed e) {
            throw new OperatorError(
                    e.isTimeout()
                            ? "the operation is still running on the server after %d minutes; see secrets-encrypt status"
                                    .formatted(LIMIT.toMinutes())
                            : "failed to change the encryption configuration: " + e.getMessage(),
                    e);
        }
    }

    private ServerClient connect() throws ServerRequestFailed {
        try {
            String given = token == null ? localToken() : token;
            return TrustedCluster.find(server, ServerToken.parse(given).as("server"))
                    .client();
        } catch (PkiException e) {
            throw new OperatorError("invalid token: " + e.getMessage(), e);
        }
    }

    private String localToken() {
        try {
            return ServerTokenFile.in(serverDirectory).read().orElseThrow();
        } catch (UncheckedIOException | NoSuchElementException e) {
            throw new OperatorError(
                    ("cannot read %s: run this command as root on a server, with --data-dir if the data directory is "
                                    + "not the default")
                            .formatted(NodeFile.TOKEN.inServer(serverDirectory)),
                    e);
        }
    }

    static String text(EncryptionStatus status) {
        if (status.providerconfig().isEmpty()) {
            return generatedKeys(status);
        }
        return "Encryption Provider Config: %s%n%s"
                .formatted(status.providerconfig(), status.enable() != null ? generatedKeys(status) : "");
    }

    private static String generatedKeys(EncryptionStatus status) {
        if (status.enable() == null) {
            return "Encryption Status: Disabled, no configuration file found\n";
        }
        String hashes = Boolean.TRUE.equals(status.hashmatch()) ? "All hashes match" : status.hasherror();
        var text = new StringBuilder("Encryption Status: %s%n".formatted(status.enable() ? "Enabled" : "Disabled"));
        text.append("Current Rotation Stage: ")
                .append(status.stage())
                .append("\nServer Encryption Hashes: ")
                .append(hashes)
                .append("\n\nActive  Key Type           Name\n")
                .append("------  --------           ----\n");
        String active = status.activekey();
        if (!active.isEmpty()) {
            text.append(line("*", active));
        }
        Objects.requireNonNullElse(status.inactivekeys(), List.<String>of()).forEach(key -> text.append(line("", key)));
        return text.toString();
    }

    private static String line(String mark, String key) {
        String[] words = key.split(" ", 2);
        return " %-6s %-18s %s%n".formatted(mark, words[0], words.length < 2 ? "" : words[1]);
    }
}
