package io.kvorum.ingress;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.model.release.RemoveAfter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Traefik's objects in the cluster. A Secret records the accepted values and the paths of the objects, so that any leader can remove
 * those that are no longer wanted. Not thread-safe.
 */
final class Installation {
    private static final String RECORD_NAME = "traefik-release";
    private static final String RECORD =
            Manifest.of("v1", "Secret", RECORD_NAME).path();
    /** The objects that show who installed the cluster's Traefik. */
    private static final List<String> MAIN_OBJECTS = Stream.of(
                    Manifest.of("apps/v1", "Deployment", Names.TRAEFIK),
                    Manifest.of("apps/v1", "DaemonSet", Names.TRAEFIK),
                    Manifest.of("v1", "Service", Names.TRAEFIK),
                    Manifest.of("networking.k8s.io/v1", "IngressClass", Names.TRAEFIK))
            .map(Manifest::path)
            .toList();
    /** The kind of object that is never changed or deleted, because the claim's volume holds the ACME account and certificates. */
    private static final String CLAIM = "PersistentVolumeClaim";

    private static final Set<Integer> REJECTED = Set.of(400, 403, 422);
    /** Matches the titles of the objects that an earlier installation may have left, and that Kvorum takes over. */
    private static final Pattern ADOPTED = Pattern.compile(
            "(IngressClass .*|(ClusterRole|ClusterRoleBinding|ConfigMap|PodDisruptionBudget|Service|ServiceAccount) traefik(-kube-system|-file-provider|-metrics)?)");

    private final ObjectApi api;
    /** The objects that this leader has applied, by path. */
    private final Map<String, ObjectNode> applied = new HashMap<>();

    /** Thrown while a definition is not served yet. */
    static final class NotServedYet extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    Installation(ObjectApi api) {
        this.api = api;
    }

    boolean exists() {
        return api.findAt(RECORD).isPresent() || mainObjects().anyMatch(Names::isOwned);
    }

    /** True if the cluster has a Traefik that came from K3s or that a user installed. */
    boolean isForeign() {
        // the values may leave the Service and the IngressClass to the user
        boolean hasRecord = api.findAt(RECORD).isPresent();
        return mainObjects()
                .filter(object ->
                        !hasRecord || object.path("apiVersion").asString("").equals("apps/v1"))
                .anyMatch(object -> !Names.isOwned(object));
    }

    private Stream<JsonNode> mainObjects() {
        return MAIN_OBJECTS.stream().flatMap(path -> api.findAt(path).stream());
    }

    /** Returns the values that Traefik runs with. They stay in force while the HelmChartConfig is rejected. */
    Optional<ObjectNode> acceptedValues() {
        return recorded("values")
                .map(stored -> stored.path("values") instanceof ObjectNode values ? values : Json.object());
    }

    private Optional<JsonNode> recorded(String key) {
        return api.findAt(RECORD)
                .flatMap(secret -> secret.path("data").optional(key))
                .map(encoded ->
                        Json.parse(new String(Base64.getDecoder().decode(encoded.asString()), StandardCharsets.UTF_8)));
    }

    private SortedSet<String> recordedPaths() {
        SortedSet<String> paths = new TreeSet<>();
        recorded("objects")
                .ifPresentOrElse(
                        list -> list.forEach(path -> paths.add(path.asString())), () -> paths.addAll(MAIN_OBJECTS));
        return paths;
    }

    /** @throws InvalidValues if the API rejects an object, or a user's object already has the same name */
    void validate(List<Manifest> manifests) {
        Set<String> paths = new HashSet<>(Set.of(RECORD));
        for (Manifest manifest : manifests) {
            if (!paths.add(manifest.path())) {
                throw new InvalidValues("the %s is defined twice".formatted(manifest.title()));
            }
            Optional<JsonNode> live = api.findAt(manifest.path());
            if (live.isPresent() && manifest.kind().equals(CLAIM)) {
                continue;
            }
            if (!ADOPTED.matcher(manifest.title()).matches()
                    && live.filter(object -> !Names.isOwned(object)).isPresent()) {
                throw new InvalidValues(
                        "the %s exists already; delete it or remove the value".formatted(manifest.title()));
            }
            dryRun(manifest);
        }
    }

    private void dryRun(Manifest manifest) {
        try {
            send(manifest, true);
        } catch (KubernetesClientException e) {
            if (e.getStatus() == null || !isRejection(e.getCode(), e.getStatus())) {
                throw e;
            }
            throw new InvalidValues("the API rejects the %s: %s"
                    .formatted(manifest.title(), e.getStatus().getMessage()));
        }
    }

    /**
     * Returns true if the response means that the API rejected the object. Server-side apply rejects an unknown field or a wrong type
     * with status 500 and no reason.
     */
    private static boolean isRejection(int code, Status status) {
        return REJECTED.contains(code)
                || (code == 500
                        && Objects.requireNonNullElse(status.getReason(), "").isEmpty());
    }

    /** Applies the objects that have changed or are missing, and deletes those that the release no longer has. */
    void apply(ObjectNode values, List<Manifest> manifests) {
        SortedSet<String> wanted = new TreeSet<>();
        manifests.stream()
                .filter(manifest -> !manifest.kind().equals(CLAIM))
                .forEach(manifest -> wanted.add(manifest.path()));
        SortedSet<String> known = recordedPaths();
        known.addAll(wanted);
        record(values, known);
        manifests.forEach(this::apply);
        known.removeAll(wanted);
        known.forEach(this::delete);
        record(values, wanted);
    }

    private void apply(Manifest manifest) {
        boolean isCurrent = manifest.kind().equals(CLAIM) || manifest.object().equals(applied.get(manifest.path()));
        if (!isCurrent || api.findAt(manifest.path()).isEmpty()) {
            send(manifest, false);
            applied.put(manifest.path(), manifest.object());
        }
    }

    private void send(Manifest manifest, boolean isDryRun) {
        if (!api.applyAt(manifest.path(), manifest.object(), Names.KVORUM, isDryRun)) {
            throw new NotServedYet();
        }
    }

    private void record(ObjectNode values, SortedSet<String> paths) {
        Manifest secret = Manifest.of("v1", "Secret", RECORD_NAME);
        secret.object()
                .putObject("data")
                .put("values", storedForm(values).toString().getBytes(StandardCharsets.UTF_8))
                .put("objects", Json.text(paths).getBytes(StandardCharsets.UTF_8));
        apply(secret);
    }

    /** Release 1.1.0 ignores some values unless {@code defersObjects} is false. */
    @RemoveAfter("1.2")
    static ObjectNode storedForm(ObjectNode values) {
        return Json.object().put("defersObjects", false).set("values", values);
    }

    void remove() {
        recordedPaths().forEach(this::delete);
        delete(RECORD);
    }

    private void delete(String path) {
        applied.remove(path);
        api.findAt(path).filter(Names::isOwned).ifPresent(object -> {
            Map<String, Object> options = new HashMap<>(Map.of("apiVersion", "v1", "kind", "DeleteOptions"));
            options.put("propagationPolicy", "Background");
            options.put(
                    "preconditions",
                    Map.of("uid", object.path("metadata").path("uid").asString()));
            api.deleteAt(path, options);
        });
    }
}
