package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequests;
import io.kvorum.apiserver.authz.PodReferences;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.KnownResources;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Gives each pod a service account, that account's pull secrets, and a volume with its token. Thread-safe. */
public final class ServiceAccountPlugin implements AdmissionPlugin {
    private static final String MOUNT_PATH = "/var/run/secrets/kubernetes.io/serviceaccount";
    private static final String VOLUME_PREFIX = "kube-api-access-";
    private static final String MIRROR = "kubernetes.io/config.mirror";
    private static final String NAME_LETTERS = "bcdfghjklmnpqrstvwxz2456789";
    /** The issuer recognises the default projected token by this lifetime. */
    private static final int TOKEN_SECONDS = 3607;

    private static final int READABLE = 0644;
    /** The number of attempts to find the default service account, which is created shortly after its namespace. */
    private static final int ATTEMPTS = 10;

    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(100);

    private final ClusterObjects objects;
    private final RandomGenerator chance;

    public ServiceAccountPlugin(ClusterObjects objects, RandomGenerator chance) {
        this.objects = objects;
        this.chance = chance;
    }

    @Override
    public String name() {
        return "ServiceAccount";
    }

    @Override
    public void change(AdmissionRequest request) {
        if (!AdmissionRequests.isNew(request, KnownResources.PODS) || isMirror(AdmissionRequests.object(request))) {
            return;
        }
        ObjectNode spec = AdmissionRequests.object(request).withObjectProperty("spec");
        String name = spec.path("serviceAccountName")
                .asString(spec.path("serviceAccount").asString(""));
        if (name.isEmpty()) {
            name = "default";
        }
        spec.put("serviceAccountName", name).put("serviceAccount", name);
        ObjectNode account = account(request, name);
        if (isMounted(spec, account)) {
            mountToken(spec);
        }
        JsonNode pullSecrets = account.path("imagePullSecrets");
        if (spec.path("imagePullSecrets").isEmpty() && !pullSecrets.isEmpty()) {
            spec.set("imagePullSecrets", pullSecrets.deepCopy());
        }
    }

    @Override
    public void check(AdmissionRequest request) {
        boolean isNew = AdmissionRequests.isNew(request, KnownResources.PODS);
        if (isNew && isMirror(AdmissionRequests.object(request))) {
            checkMirror(request);
        } else if (isNew
                || (AdmissionRequests.isPartOf(request, KnownResources.PODS)
                        && request.subresource().equals("ephemeralcontainers"))) {
            JsonNode spec = AdmissionRequests.object(request).path("spec");
            objects.find(KnownResources.SERVICE_ACCOUNTS, request.namespace(), Tree.text(spec, "serviceAccountName"))
                    .flatMap(MountableSecrets::of)
                    .flatMap(allowed ->
                            isNew ? allowed.violationOfPod(spec) : allowed.violationOfEphemeralContainers(spec))
                    .ifPresent(why -> {
                        throw isNew ? AdmissionRequests.forbidden(request, why) : ApiException.unclassified(why);
                    });
        }
    }

    private static void checkMirror(AdmissionRequest request) {
        ObjectNode pod = AdmissionRequests.object(request);
        if (!Tree.text(pod, "spec", "serviceAccountName").isEmpty()) {
            throw AdmissionRequests.forbidden(request, "a mirror pod may not reference service accounts");
        }
        if (!PodReferences.of(pod).secrets().isEmpty()) {
            throw AdmissionRequests.forbidden(request, "a mirror pod may not reference secrets");
        }
        if (NodeTokenRule.tokenProjections(pod).findAny().isPresent()) {
            throw AdmissionRequests.forbidden(
                    request, "a mirror pod may not use ServiceAccountToken volume projections");
        }
    }

    private static boolean isMirror(ObjectNode pod) {
        return pod.path("metadata").path("annotations").has(MIRROR);
    }

    private ObjectNode account(AdmissionRequest request, String name) {
        int attempts = name.equals("default") ? ATTEMPTS : 1;
        for (int attempt = 1; attempt <= attempts; attempt++) {
            Optional<ObjectNode> account = objects.find(KnownResources.SERVICE_ACCOUNTS, request.namespace(), name);
            if (account.isPresent()) {
                return account.get();
            }
            if (attempt < attempts && !pause()) {
                break;
            }
        }
        throw AdmissionRequests.forbidden(
                request,
                "error looking up service account %s/%s: serviceaccount \"%s\" not found"
                        .formatted(request.namespace(), name, name));
    }

    /** @return false if the request is being cancelled */
    private static boolean pause() {
        try {
            Thread.sleep(BETWEEN_ATTEMPTS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean isMounted(ObjectNode spec, ObjectNode account) {
        String field = "automountServiceAccountToken";
        return spec.hasNonNull(field)
                ? spec.path(field).asBoolean(true)
                : account.path(field).asBoolean(true);
    }

    /** Mounts the token. Reuses an existing token volume for containers that a webhook added. */
    private void mountToken(ObjectNode spec) {
        Optional<String> present = Tree.objects(spec, "volumes").stream()
                .map(volume -> Tree.text(volume, "name"))
                .filter(name -> name.startsWith(VOLUME_PREFIX))
                .findFirst();
        String volume = present.orElseGet(() -> VOLUME_PREFIX + suffix());
        boolean isUsed = mountIn(spec.path("initContainers"), volume);
        isUsed |= mountIn(spec.path("containers"), volume);
        if (isUsed && present.isEmpty()) {
            putVolume(spec.withArrayProperty("volumes").addObject(), volume);
        }
    }

    /** @return whether any container needed the mount */
    private static boolean mountIn(JsonNode containers, String volume) {
        boolean isUsed = false;
        for (JsonNode container : containers) {
            boolean hasOwn = false;
            for (JsonNode mount : container.path("volumeMounts")) {
                hasOwn |= mount.path("mountPath").asString("").equals(MOUNT_PATH);
            }
            if (!hasOwn && container instanceof ObjectNode object) {
                object.withArrayProperty("volumeMounts")
                        .addObject()
                        .put("name", volume)
                        .put("readOnly", true)
                        .put("mountPath", MOUNT_PATH);
                isUsed = true;
            }
        }
        return isUsed;
    }

    private static void putVolume(ObjectNode volume, String name) {
        ObjectNode projected = volume.put("name", name).putObject("projected").put("defaultMode", READABLE);
        ArrayNode sources = projected.putArray("sources");
        sources.addObject()
                .putObject("serviceAccountToken")
                .put("expirationSeconds", TOKEN_SECONDS)
                .put("path", "token");
        ObjectNode authority = sources.addObject().putObject("configMap").put("name", "kube-root-ca.crt");
        authority.putArray("items").addObject().put("key", "ca.crt").put("path", "ca.crt");
        sources.addObject()
                .putObject("downwardAPI")
                .putArray("items")
                .addObject()
                .put("path", "namespace")
                .putObject("fieldRef")
                .put("apiVersion", "v1")
                .put("fieldPath", "metadata.namespace");
    }

    private String suffix() {
        StringBuilder suffix = new StringBuilder();
        for (int i = 0; i < 5; i++) {
            suffix.append(NAME_LETTERS.charAt(chance.nextInt(NAME_LETTERS.length())));
        }
        return suffix.toString();
    }
}
