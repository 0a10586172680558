package io.kvorum.kubelet.image;

import io.kvorum.cri.runtime.AuthConfig;
import io.kvorum.model.GoDuration;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Runs one image credential provider plugin, and caches its responses in memory. Thread-safe. */
final class CredentialProvider {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialProvider.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration DEADLINE = Duration.ofMinutes(1);
    /** A full cache is emptied. */
    private static final int MAX_CACHED = 256;

    private static final int MAX_ERROR_CHARS = 1024;
    private static final String GLOBAL = "";

    private record Cached(JsonNode auth, long startNanos, Duration lifetime) {
        boolean isValid() {
            return Duration.ofNanos(System.nanoTime() - startNanos).compareTo(lifetime) < 0;
        }
    }

    private final JsonNode settings;
    private final Path program;
    private final String apiVersion;
    private final List<CredentialScope> scopes;
    private final Duration defaultLifetime;
    /** The responses by repository, registry or {@link #GLOBAL}. */
    private final Map<String, Cached> cache = new ConcurrentHashMap<>();

    /** @throws IllegalArgumentException if this entry of {@code providers} is invalid */
    CredentialProvider(JsonNode settings, Path plugins) {
        String name = settings.path("name").asString("");
        require(name.matches("[^/ ]+") && !name.matches("\\.+"), "name must be a file name");
        this.settings = settings;
        this.program = plugins.resolve(name);
        this.apiVersion = settings.path("apiVersion").asString("");
        require(
                apiVersion.matches("credentialprovider\\.kubelet\\.k8s\\.io/v1(alpha1|beta1)?"),
                "apiVersion must be credentialprovider.kubelet.k8s.io/v1");
        this.scopes = settings.path("matchImages")
                .valueStream()
                .map(each -> CredentialScope.ofKey(each.asString("")))
                .toList();
        require(!scopes.isEmpty(), "matchImages must not be empty");
        Optional<Duration> lifetime =
                GoDuration.read(settings.path("defaultCacheDuration").asString(""));
        require(lifetime.isPresent(), "defaultCacheDuration must be a duration such as 12h");
        this.defaultLifetime = lifetime.orElseThrow();
        // Without the pod's token, the plugin would give the node's credentials to every pod.
        require(!settings.hasNonNull("tokenAttributes"), "tokenAttributes are not supported");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException("invalid image credential provider: " + problem);
        }
    }

    /** Returns the most specific credentials first. */
    List<AuthConfig> credentialsFor(String image) {
        CredentialScope wanted = CredentialScope.ofImage(image.replaceFirst("(:[^:/@]+)?(@.*)?$", ""));
        if (scopes.stream().noneMatch(scope -> scope.covers(wanted))) {
            return List.of();
        }
        try {
            return auth(wanted).properties().stream()
                    .filter(entry -> CredentialScope.ofKey(entry.getKey()).covers(wanted))
                    .sorted(Comparator.comparing(
                            entry -> CredentialScope.ofKey(entry.getKey()), CredentialScope.CLOSEST_FIRST))
                    .map(entry -> AuthConfig.newBuilder()
                            .setUsername(entry.getValue().path("username").asString(""))
                            .setPassword(entry.getValue().path("password").asString(""))
                            .build())
                    .toList();
        } catch (IOException | JacksonException failure) {
            // The parser's message would quote the credentials.
            String reason = failure instanceof IOException ? failure.getMessage() : "the response is not valid JSON";
            LOG.atError()
                    .addKeyValue("file", program)
                    .addKeyValue("image", image)
                    .addKeyValue("reason", reason)
                    .log("an image credential provider failed");
            return List.of();
        }
    }

    private JsonNode auth(CredentialScope image) throws IOException {
        String repository = image.registry() + image.path();
        for (String key : List.of(repository, image.registry(), GLOBAL)) {
            Cached cached = cache.get(key);
            if (cached != null && cached.isValid()) {
                return cached.auth();
            }
        }
        JsonNode response = run(JSON.createObjectNode()
                .put("kind", "CredentialProviderRequest")
                .put("apiVersion", apiVersion)
                .put("image", repository));
        if (!response.path("kind").asString("").equals("CredentialProviderResponse")
                || !response.path("apiVersion").asString("").equals(apiVersion)) {
            throw new IOException("the response is not a CredentialProviderResponse of " + apiVersion);
        }
        String key = switch (response.path("cacheKeyType").asString("")) {
            case "Image" -> repository;
            case "Registry" -> image.registry();
            case "Global" -> GLOBAL;
            default -> throw new IOException("the response has no valid cacheKeyType");
        };
        if (cache.size() >= MAX_CACHED) {
            cache.clear();
        }
        Duration lifetime =
                GoDuration.read(response.path("cacheDuration").asString("")).orElse(defaultLifetime);
        cache.put(key, new Cached(response.path("auth"), System.nanoTime(), lifetime));
        return response.path("auth");
    }

    private JsonNode run(JsonNode request) throws IOException {
        List<String> words = new ArrayList<>(List.of(program.toString()));
        settings.path("args").forEach(argument -> words.add(argument.asString("")));
        Map<String, String> environment = new HashMap<>();
        for (JsonNode variable : settings.path("env")) {
            environment.put(
                    variable.path("name").asString(""), variable.path("value").asString(""));
        }
        try {
            Command.Outcome outcome = new Command(words, request + "\n", DEADLINE)
                    .withEnvironment(environment)
                    .run();
            if (!outcome.succeeded()) {
                String errors =
                        outcome.errors().substring(0, Math.min(outcome.errors().length(), MAX_ERROR_CHARS));
                throw new IOException("exit status %d: %s".formatted(outcome.exitCode(), errors.strip()));
            }
            return JSON.readTree(outcome.output());
        } catch (CommandFailed failure) {
            throw new IOException("the plugin " + failure.reason()); // The arguments may hold secrets.
        }
    }
}
