package io.kvorum.kubelet.image;

import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.cri.runtime.AuthConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Finds the credentials for an image in a pod's imagePullSecrets. Stateless; may block. */
final class PullCredentials {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Secrets secrets;

    private record Entry(CredentialScope scope, AuthConfig credentials) {}

    /** Reads Secrets. */
    @FunctionalInterface
    interface Secrets {
        Optional<Secret> find(String namespace, String name);
    }

    PullCredentials(Secrets secrets) {
        this.secrets = secrets;
    }

    /** All matching credentials in the pod's secrets, the most specific first. */
    List<AuthConfig> of(Pod pod, String image) {
        List<LocalObjectReference> names =
                Optional.ofNullable(pod.getSpec().getImagePullSecrets()).orElse(List.of());
        return in(
                names.stream()
                        .flatMap(name -> secrets.find(pod.getMetadata().getNamespace(), name.getName()).stream())
                        .flatMap(secret -> ImagePlan.Pull.configurationIn(secret).stream()),
                image);
    }

    /** @param configurations Docker configurations in Base64 */
    static List<AuthConfig> in(Stream<String> configurations, String image) {
        CredentialScope wanted = CredentialScope.ofImage(image);
        return configurations
                .flatMap(configuration -> entries(configuration).stream())
                .filter(entry -> entry.scope().covers(wanted))
                .sorted(Comparator.comparing(Entry::scope, CredentialScope.CLOSEST_FIRST))
                .map(Entry::credentials)
                .distinct()
                .toList();
    }

    private static List<Entry> entries(String encoded) {
        List<Entry> entries = new ArrayList<>();
        try {
            JsonNode root = JSON.readTree(Base64.getDecoder().decode(encoded));
            JsonNode registries = root.has("auths") ? root.get("auths") : root;
            for (Map.Entry<String, JsonNode> each : registries.properties()) {
                entries.add(new Entry(CredentialScope.ofKey(each.getKey()), credentials(each.getValue())));
            }
        } catch (JacksonException | IllegalArgumentException malformed) {
            return entries;
        }
        return entries;
    }

    private static AuthConfig credentials(JsonNode node) {
        String user = node.path("username").asString("");
        String password = node.path("password").asString("");
        String both = node.path("auth").asString("");
        if (user.isEmpty() && !both.isEmpty()) {
            String decoded = new String(Base64.getDecoder().decode(both), StandardCharsets.UTF_8);
            int colon = decoded.indexOf(':');
            user = colon < 0 ? decoded : decoded.substring(0, colon);
            password = colon < 0 ? "" : decoded.substring(colon + 1);
        }
        return AuthConfig.newBuilder().setUsername(user).setPassword(password).build();
    }
}
