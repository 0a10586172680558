package io.kvorum.certificates;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.TrustedCluster;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Creates, lists and deletes bootstrap tokens through the local server's API, and rotates the server token. Thread-safe. */
public final class TokenClient {
    /** The server's response when all servers have the new token. */
    public static final String ROTATED = "rotated";

    private static final String SECRETS = "/api/v1/namespaces/kube-system/secrets";
    private static final String PREFIX = "bootstrap-token-";
    private static final String TYPE = "bootstrap.kubernetes.io/token";
    private static final String USAGE = "usage-bootstrap-";
    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyz0123456789";
    private static final Pattern FORMAT = Pattern.compile("([a-z0-9]{6})\\.([a-z0-9]{16})");

    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);
    private static final Duration ROTATION_LIMIT = Duration.ofSeconds(60);

    private final Path serverDirectory;
    private final URI server;
    private final ServerClient client;
    /** The server CA in PEM, whose hash is in the tokens. */
    private final String authority;

    record NewSecret(
            String apiVersion,
            String kind,
            Map<String, String> metadata,
            String type,
            Map<String, String> stringData) {}

    /**
     * @param serverDirectory {@code <data-dir>/server} of a local server
     * @throws OperatorError if there is none, or its files are not readable
     */
    public TokenClient(Path serverDirectory, URI server) {
        this.serverDirectory = serverDirectory;
        this.server = server;
        Path directory = NodeFile.TLS.inServer(serverDirectory);
        this.client = new ServerClient(server, Trust.forLocalAdmin(directory));
        this.authority = read(directory.resolve("server-ca.crt"));
    }

    /**
     * Uses a kubeconfig's user and server, which may be remote.
     *
     * @throws OperatorError if it has no server or no client certificate
     */
    public TokenClient(Path serverDirectory, Path kubeconfig) {
        this.serverDirectory = serverDirectory;
        Config config;
        try {
            config = Config.fromKubeconfig(kubeconfig.toFile());
            this.server = URI.create(config.getMasterUrl());
            this.authority = pem(config.getCaCertData(), config.getCaCertFile());
            var user = new ReloadableKeyManager(new Identity(
                    Pem.keyPairIn(pem(config.getClientKeyData(), config.getClientKeyFile()))
                            .getPrivate(),
                    Pem.certificatesIn(pem(config.getClientCertData(), config.getClientCertFile()))));
            this.client = new ServerClient(server, Trust.clientContext(Pem.certificatesIn(authority), user));
        } catch (IOException | IllegalArgumentException | PkiException | KubernetesClientException e) {
            throw new OperatorError(
                    ("cannot use %s (%s); specify a kubeconfig with a server and a client certificate, or run on a "
                                    + "server without one")
                            .formatted(kubeconfig, e.getMessage()),
                    e);
        }
    }

    private static String pem(@Nullable String inBase64, @Nullable String file) throws IOException {
        if (inBase64 != null) {
            return new String(Base64.getMimeDecoder().decode(inBase64), StandardCharsets.UTF_8);
        }
        if (file == null) {
            throw new IOException("it lacks certificates");
        }
        return Files.readString(Path.of(file));
    }

    /** Generates a random bootstrap token, which is not valid until it is created. */
    public static String generate() {
        var random = new SecureRandom();
        return random(6, random) + "." + random(16, random);
    }

    /**
     * @param given {@code <id>.<secret>}; null to generate one
     * @param ttl zero for no expiry
     * @return the token in its secure format
     */
    public String create(
            @Nullable String given, String description, List<String> usages, List<String> groups, Duration ttl) {
        String token = given == null ? generate() : given;
        var parts = FORMAT.matcher(token);
        if (!parts.matches()) {
            throw new OperatorError("a bootstrap token must be 6 lower-case letters or digits, a dot, and 16 more");
        }
        Map<String, String> data = new TreeMap<>();
        data.put("token-id", parts.group(1));
        data.put("token-secret", parts.group(2));
        data.put("description", description);
        usages.forEach(usage -> data.put(USAGE + usage, "true"));
        if (!groups.isEmpty()) {
            data.put("auth-extra-groups", String.join(",", groups));
        }
        if (!ttl.isZero()) {
            data.put(
                    "expiration",
                    Instant.now()
                            .plus(ttl)
                            .truncatedTo(java.time.temporal.ChronoUnit.SECONDS)
                            .toString());
        }
        Map<String, String> metadata = Map.of("name", PREFIX + parts.group(1));
        send(ServerRequest.post(SECRETS, new NewSecret("v1", "Secret", metadata, TYPE, data)));
        return new ServerToken(ServerToken.hash(authority), "", token).secureForm();
    }

    /** Returns a random string of letters and digits, as in kubeadm's tokens. */
    private static String random(int length, SecureRandom random) {
        var text = new StringBuilder();
        for (int i = 0; i < length; i++) {
            text.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return text.toString();
    }

    /** Lists the bootstrap tokens, sorted by ID. */
    public List<BootstrapToken> list() {
        List<BootstrapToken> tokens = new ArrayList<>();
        JsonNode secrets = send(ServerRequest.get(SECRETS + "?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken"));
        for (JsonNode secret : secrets.path("items")) {
            Map<String, String> data = new TreeMap<>();
            secret.path("data").forEachEntry((name, value) -> data.put(name, decoded(value.asString(""))));
            String expiration = data.getOrDefault("expiration", "");
            String groups = data.getOrDefault("auth-extra-groups", "");
            tokens.add(new BootstrapToken(
                    data.getOrDefault("token-id", ""),
                    data.getOrDefault("token-secret", ""),
                    data.getOrDefault("description", ""),
                    data.entrySet().stream()
                            .filter(entry -> entry.getKey().startsWith(USAGE)
                                    && entry.getValue().equals("true"))
                            .map(entry -> entry.getKey().substring(USAGE.length()))
                            .toList(),
                    groups.isEmpty() ? List.of() : List.of(groups.split(",", -1)),
                    expiration.isEmpty() ? null : Instant.parse(expiration)));
        }
        tokens.sort(Comparator.comparing(BootstrapToken::id));
        return tokens;
    }

    /** @throws OperatorError caused by a {@link ServerRequestFailed} */
    private JsonNode send(ServerRequest request) {
        request.header("Accept", ServerJson.TYPE).within(ANSWER_LIMIT).connectingWithin(ANSWER_LIMIT, ANSWER_LIMIT);
        try {
            return client.send(request).read(JsonNode.class);
        } catch (ServerRequestFailed e) {
            throw new OperatorError("the request to the local server failed: " + e.getMessage(), e);
        }
    }

    private static String decoded(String value) {
        return new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
    }

    /** @param token its ID, or the full token */
    public void delete(String token) {
        String id = token.length() > 6 ? token.substring(0, 6) : token;
        try {
            send(ServerRequest.delete(SECRETS + "/" + PREFIX + URLEncoder.encode(id, StandardCharsets.UTF_8)));
        } catch (OperatorError e) {
            boolean isMissing = e.getCause() instanceof ServerRequestFailed failure && failure.status() == 404;
            throw isMissing ? new OperatorError("bootstrap token \"%s\" not found".formatted(id), e) : e;
        }
    }

    /**
     * Rotates the server token. Credentials that nodes obtained with the old token stay valid.
     *
     * @param isSupplied false if the new token was generated
     * @return {@link #ROTATED}, or a message that names the servers that were not notified and what to do there
     */
    public String rotate(String oldToken, String newPassword, boolean isSupplied) {
        var request = ServerRequest.post(TokenRotation.PATH, new TokenRotation.Request(newPassword, false, isSupplied));
        try {
            String message = TrustedCluster.find(
                            server, ServerToken.parse(oldToken).as("server"))
                    .client()
                    .send(request.within(ROTATION_LIMIT))
                    .read(ServerJson.Message.class)
                    .message();
            return message.isEmpty() ? ROTATED : message;
        } catch (ServerRequestFailed e) {
            throw new OperatorError("failed to rotate the token: " + e.getMessage(), e);
        }
    }

    /** The server token on this host. */
    public String currentToken() {
        try {
            return ServerTokenFile.in(serverDirectory).read().orElseThrow().strip();
        } catch (UncheckedIOException | NoSuchElementException e) {
            throw new OperatorError("cannot read %s".formatted(NodeFile.TOKEN.inServer(serverDirectory)), e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new OperatorError("cannot read the cluster CA, " + file, e);
        }
    }
}
