package io.kvorum.certificates;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.Clients;
import io.kvorum.client.TlsMaterial;
import io.kvorum.http.CliConnection;
import io.kvorum.membership.SupervisorClient;
import io.kvorum.membership.SupervisorRejected;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.ClusterCaTrustManager;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.ServerToken;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.pki.Trust;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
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
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Creates, lists and deletes bootstrap tokens through the local server's API, and rotates the server token. Not thread-safe. */
public final class TokenClient implements AutoCloseable {
    /** The server's response when all servers have the new token. */
    public static final String ROTATED = "rotated";

    private static final String NAMESPACE = "kube-system";
    private static final String PREFIX = "bootstrap-token-";
    private static final String TYPE = "bootstrap.kubernetes.io/token";
    private static final String USAGE = "usage-bootstrap-";
    private static final String LETTERS = "abcdefghijklmnopqrstuvwxyz0123456789";
    private static final Pattern FORMAT = Pattern.compile("([a-z0-9]{6})\\.([a-z0-9]{16})");
    private static final String SECRETS_OF_TOKENS =
            "/api/v1/namespaces/kube-system/secrets?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken";
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);
    private static final Duration ROTATION_LIMIT = Duration.ofSeconds(60);

    private final Path serverDirectory;
    private final URI server;
    private final ReloadableKeyManager user;
    private final X509ExtendedTrustManager trust;
    /** The API client, created only for writes, because loading it would make read-only commands several times slower. */
    private @Nullable KubernetesClient client;
    /** The server CA in PEM, whose hash is in the tokens. */
    private final String authority;

    /**
     * @param serverDirectory {@code <data-dir>/server} of a local server
     * @throws OperatorError if there is none, or its files are not readable
     */
    public TokenClient(Path serverDirectory, URI server) {
        this.serverDirectory = serverDirectory;
        this.server = server;
        Path directory = serverDirectory.resolve("tls");
        Identity admin = Identity.localAdmin(directory);
        this.authority = read(directory.resolve("server-ca.crt"));
        this.trust = new ClusterCaTrustManager(Pem.certificatesIn(authority));
        this.user = new ReloadableKeyManager(admin);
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
            this.user = new ReloadableKeyManager(new Identity(
                    Pem.keyPairIn(pem(config.getClientKeyData(), config.getClientKeyFile()))
                            .getPrivate(),
                    Pem.certificatesIn(pem(config.getClientCertData(), config.getClientCertFile()))));
            this.trust = Trust.in(Pem.certificatesIn(authority));
        } catch (IOException | IllegalArgumentException | PkiException | KubernetesClientException e) {
            throw new OperatorError(
                    ("cannot use %s (%s); specify a kubeconfig with a server and a client certificate, or run on a "
                                    + "server without one")
                            .formatted(kubeconfig, e.getMessage()),
                    e);
        }
    }

    private KubernetesClient client() {
        KubernetesClient made =
                client == null ? Clients.overTls("k3s", server, TlsMaterial.certificate(trust, user)) : client;
        client = made;
        return made;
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
        Secret secret = new SecretBuilder()
                .withNewMetadata()
                .withName(PREFIX + parts.group(1))
                .withNamespace(NAMESPACE)
                .endMetadata()
                .withType(TYPE)
                .withStringData(data)
                .build();
        asking(() -> client().secrets().inNamespace(NAMESPACE).resource(secret).create());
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
        for (JsonNode secret : read(SECRETS_OF_TOKENS).path("items")) {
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

    /** Sends a GET request to the API. */
    private JsonNode read(String path) {
        try {
            HttpURLConnection connection = CliConnection.to(
                    server.resolve(path), Trust.clientContext(trust, user), ANSWER_LIMIT, ANSWER_LIMIT);
            connection.setRequestProperty("Accept", "application/json");
            int status = connection.getResponseCode();
            try (InputStream body = CliConnection.answer(connection)) {
                JsonNode answer = JsonMapper.shared().readTree(body);
                if (status != HttpURLConnection.HTTP_OK) {
                    throw new IOException(answer.path("message").asString("status " + status));
                }
                return answer;
            }
        } catch (IOException | JacksonException e) {
            throw new OperatorError("no response from %s: %s".formatted(server, e.getMessage()), e);
        }
    }

    private static String decoded(String value) {
        return new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
    }

    /** @param token its ID, or the full token */
    public void delete(String token) {
        String id = token.length() > 6 ? token.substring(0, 6) : token;
        var secret = client().secrets().inNamespace(NAMESPACE).withName(PREFIX + id);
        if (asking(secret::get) == null) {
            throw new OperatorError("bootstrap token \"%s\" not found".formatted(id));
        }
        asking(secret::delete);
    }

    /**
     * Rotates the server token. Credentials that nodes obtained with the old token stay valid.
     *
     * @return {@link #ROTATED}, or a message that names the servers that were not notified and what to do there
     */
    public String rotate(String oldToken, String newPassword) {
        byte[] body = JsonMapper.shared()
                .createObjectNode()
                .put("newToken", newPassword)
                .toString()
                .getBytes(StandardCharsets.UTF_8);
        try (SupervisorClient supervisor =
                SupervisorClient.connect(server, ServerToken.parse(oldToken).as("server"))) {
            byte[] answer =
                    supervisor.post("/v1-k3s/token", Map.of("Content-Type", "application/json"), body, ROTATION_LIMIT);
            return JsonMapper.shared().readTree(answer).path("message").asString(ROTATED);
        } catch (IOException | JacksonException | SupervisorRejected e) {
            throw new OperatorError("failed to rotate the token: " + e.getMessage(), e);
        }
    }

    /** The server token on this host. */
    public String currentToken() {
        try {
            return ServerTokenFile.in(serverDirectory).read().orElseThrow().strip();
        } catch (UncheckedIOException | NoSuchElementException e) {
            throw new OperatorError("cannot read %s".formatted(serverDirectory.resolve("token")), e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new OperatorError("cannot read the cluster CA, " + file, e);
        }
    }

    private static <T> T asking(java.util.function.Supplier<T> question) {
        try {
            return question.get();
        } catch (KubernetesClientException e) {
            throw new OperatorError("the request to the local server failed: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
