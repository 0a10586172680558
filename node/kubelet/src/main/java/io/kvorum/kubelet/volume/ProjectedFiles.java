package io.kvorum.kubelet.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.DownwardAPIVolumeFile;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.ServiceAccountTokenProjection;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.desired.PodFields;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.model.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the files of ConfigMap, Secret, downward API and projected volumes. Caches each token for 80% of its lifetime, at most for a
 * day. Thread-safe, with one thread per pod at a time.
 */
final class ProjectedFiles {
    private static final String REASON = "FailedMount";
    private static final int USUAL_MODE = 0644;
    private static final int ONLY_OWNER = 0600;
    private static final long USUAL_TOKEN_SECONDS = 3600;
    private static final Duration OLDEST_TOKEN = Duration.ofDays(1);

    private record VolumeFiles(SortedMap<String, FileContent> byPath, ProjectionBudget budget) {
        void put(String path, FileContent content) {
            budget.charge(path, content.bytes());
            byPath.put(path, content);
        }
    }

    private record TokenKey(String podUid, String volume, String path) {}

    private final ClusterObjects objects;
    private final InstantSource clock;
    /** At most one token per projection of the pods on this node; removed with the pod. */
    private final Map<TokenKey, ClusterObjects.Token> tokens = new ConcurrentHashMap<>();

    ProjectedFiles(ClusterObjects objects, InstantSource clock) {
        this.objects = objects;
        this.clock = clock;
    }

    static boolean isProjected(Volume volume) {
        return volume.getConfigMap() != null
                || volume.getSecret() != null
                || volume.getDownwardAPI() != null
                || volume.getProjected() != null;
    }

    SortedMap<String, FileContent> of(Volume volume, PodFields fields, ProjectionBudget budget) {
        String namespace = fields.pod().getMetadata().getNamespace();
        VolumeFiles files = new VolumeFiles(new TreeMap<>(), budget);
        if (volume.getConfigMap() != null) {
            var source = volume.getConfigMap();
            int mode = requireNonNullElse(source.getDefaultMode(), USUAL_MODE);
            addConfigMap(namespace, source.getName(), source.getOptional(), source.getItems(), mode, files);
        } else if (volume.getSecret() != null) {
            var source = volume.getSecret();
            int mode = requireNonNullElse(source.getDefaultMode(), USUAL_MODE);
            addSecret(namespace, source.getSecretName(), source.getOptional(), source.getItems(), mode, files);
        } else if (volume.getDownwardAPI() != null) {
            var source = volume.getDownwardAPI();
            addFields(source.getItems(), requireNonNullElse(source.getDefaultMode(), USUAL_MODE), fields, files);
        } else {
            int mode = requireNonNullElse(volume.getProjected().getDefaultMode(), USUAL_MODE);
            Set<String> problems = new LinkedHashSet<>();
            for (VolumeProjection part : volume.getProjected().getSources()) {
                try {
                    addProjection(part, volume.getName(), mode, fields, files);
                } catch (SetupFailed failure) {
                    problems.add(failure.message());
                }
            }
            if (!problems.isEmpty()) {
                String all = String.join(", ", problems);
                throw new SetupFailed(REASON, problems.size() == 1 ? all : "[" + all + "]");
            }
        }
        return files.byPath();
    }

    private void addProjection(VolumeProjection part, String volume, int mode, PodFields fields, VolumeFiles files) {
        String namespace = fields.pod().getMetadata().getNamespace();
        if (part.getConfigMap() != null) {
            var source = part.getConfigMap();
            addConfigMap(namespace, source.getName(), source.getOptional(), source.getItems(), mode, files);
        }
        if (part.getSecret() != null) {
            var source = part.getSecret();
            addSecret(namespace, source.getName(), source.getOptional(), source.getItems(), mode, files);
        }
        if (part.getDownwardAPI() != null) {
            addFields(part.getDownwardAPI().getItems(), mode, fields, files);
        }
        if (part.getServiceAccountToken() != null) {
            var source = part.getServiceAccountToken();
            files.put(source.getPath(), tokenFile(Bytes.utf8(token(source, volume, fields)), mode, fields.pod()));
        }
        if (part.getClusterTrustBundle() != null
                && !Boolean.TRUE.equals(part.getClusterTrustBundle().getOptional())) {
            throw unsupported("clusterTrustBundle");
        }
        if (part.getPodCertificate() != null) {
            throw unsupported("podCertificate");
        }
    }

    private static SetupFailed unsupported(String source) {
        return new SetupFailed(REASON, "source " + source + " of a projected volume is not supported on this node");
    }

    /**
     * Returns a token file that is readable by the pod's group and by the user that all its containers run as. If the pod has neither
     * such a group nor such a user, all users can read the file.
     */
    private static FileContent tokenFile(Bytes token, int mode, Pod pod) {
        Optional<Long> user = onlyUser(pod);
        boolean isRestricted = user.isPresent() || ClaimedVolumes.groupOf(pod).isPresent();
        return new FileContent(token, isRestricted ? ONLY_OWNER : mode, user);
    }

    private static Optional<Long> onlyUser(Pod pod) {
        Optional<Long> ofPod = Optional.ofNullable(pod.getSpec().getSecurityContext())
                .flatMap(context -> Optional.ofNullable(context.getRunAsUser()));
        List<Optional<Long>> users = Stream.concat(
                        pod.getSpec().getInitContainers().stream(), pod.getSpec().getContainers().stream())
                .map(container -> Optional.ofNullable(container.getSecurityContext())
                        .flatMap(context -> Optional.ofNullable(context.getRunAsUser()))
                        .or(() -> ofPod))
                .distinct()
                .toList();
        return users.size() == 1 ? users.getFirst() : Optional.empty();
    }

    private String token(ServiceAccountTokenProjection source, String volume, PodFields fields) {
        PodRef pod = PodRef.of(fields.pod());
        TokenKey key = new TokenKey(pod.uid(), volume, source.getPath());
        Instant now = clock.instant();
        ClusterObjects.Token known = tokens.get(key);
        if (known == null || now.isAfter(renewalOf(known))) {
            String account = requireNonNullElse(fields.pod().getSpec().getServiceAccountName(), "default");
            known = objects.token(
                    pod,
                    account,
                    Optional.ofNullable(source.getAudience()),
                    requireNonNullElse(source.getExpirationSeconds(), USUAL_TOKEN_SECONDS));
            tokens.put(key, known);
        }
        return known.text();
    }

    private static Instant renewalOf(ClusterObjects.Token token) {
        Duration most = Duration.between(token.issued(), token.expires())
                .multipliedBy(4)
                .dividedBy(5);
        return token.issued().plus(most.compareTo(OLDEST_TOKEN) < 0 ? most : OLDEST_TOKEN);
    }

    private void addConfigMap(
            String namespace,
            String name,
            @Nullable Boolean optional,
            @Nullable List<KeyToPath> items,
            int mode,
            VolumeFiles files) {
        Optional<ConfigMap> found = objects.configMap(namespace, name);
        if (found.isEmpty() && !Boolean.TRUE.equals(optional)) {
            throw new SetupFailed(REASON, "configmap \"" + name + "\" not found");
        }
        SortedMap<String, Bytes> data = new TreeMap<>();
        found.map(ConfigMap::getData).ifPresent(texts -> texts.forEach((key, text) -> data.put(key, Bytes.utf8(text))));
        found.map(ConfigMap::getBinaryData)
                .ifPresent(texts -> texts.forEach((key, text) -> data.put(key, decoded(text))));
        addKeys(
                "configmap references non-existent config key: ",
                data,
                items,
                mode,
                Boolean.TRUE.equals(optional),
                files);
    }

    private void addSecret(
            String namespace,
            String name,
            @Nullable Boolean optional,
            @Nullable List<KeyToPath> items,
            int mode,
            VolumeFiles files) {
        Optional<Secret> found = objects.secret(namespace, name);
        if (found.isEmpty() && !Boolean.TRUE.equals(optional)) {
            throw new SetupFailed(REASON, "secret \"" + name + "\" not found");
        }
        SortedMap<String, Bytes> data = new TreeMap<>();
        found.map(Secret::getData).ifPresent(texts -> texts.forEach((key, text) -> data.put(key, decoded(text))));
        addKeys("references non-existent secret key: ", data, items, mode, Boolean.TRUE.equals(optional), files);
    }

    private static void addKeys(
            String missingKey,
            SortedMap<String, Bytes> data,
            @Nullable List<KeyToPath> items,
            int mode,
            boolean optional,
            VolumeFiles files) {
        if (items == null || items.isEmpty()) {
            data.forEach((key, bytes) -> files.put(key, new FileContent(bytes, mode)));
            return;
        }
        for (KeyToPath item : items) {
            Bytes bytes = data.get(item.getKey());
            if (bytes != null) {
                files.put(item.getPath(), new FileContent(bytes, requireNonNullElse(item.getMode(), mode)));
            } else if (!optional) {
                throw new SetupFailed(REASON, missingKey + item.getKey());
            }
        }
    }

    private static void addFields(List<DownwardAPIVolumeFile> items, int mode, PodFields fields, VolumeFiles files) {
        for (DownwardAPIVolumeFile item : items) {
            String text = item.getFieldRef() != null
                    ? fields.field(item.getFieldRef().getFieldPath()).orElse("")
                    : fields.resource(
                            item.getResourceFieldRef(),
                            fields.pod().getSpec().getContainers().getFirst());
            files.put(item.getPath(), new FileContent(Bytes.utf8(text), requireNonNullElse(item.getMode(), mode)));
        }
    }

    private static Bytes decoded(String base64) {
        return Bytes.wrap(Base64.getDecoder().decode(base64));
    }

    void forget(String podUid) {
        tokens.keySet().removeIf(key -> key.podUid.equals(podUid));
    }
}
