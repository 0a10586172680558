package io.kvorum.client.volume;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.kvorum.client.Json;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/**
 * Selects the labels and annotations by which a claim's owner recognizes it after a restore. A tenant writes them, so their size is
 * bounded. Pure functions.
 */
public final class ClaimMetadata {
    private static final int MAX_LABEL_CHARS = 1000;
    private static final int MAX_ANNOTATION_BYTES = 1500;

    /** These describe the binding, provisioning and node of the previous volume, or are instructions for it, such as a migration. */
    private static final Pattern OMITTED =
            Pattern.compile("((pv|volume|volume\\.alpha|volume\\.beta)\\.kubernetes\\.io|kvorum\\.io)/.*");

    /** The marks of Helm, manifests, Flux and Argo CD, which are the last to be omitted for their size. */
    private static final Pattern PREFERRED = Pattern.compile(
            "(meta\\.helm\\.sh/|helm\\.sh/|objectset\\.rio\\.cattle\\.io/(id|owner-)|[a-z.]*\\.fluxcd\\.io/|argocd\\.argoproj\\.io/).*");

    private ClaimMetadata() {}

    /** Returns none if they are too large. */
    public static Map<String, String> labels(Map<String, String> all) {
        return all.toString().length() > MAX_LABEL_CHARS ? Map.of() : new TreeMap<>(all);
    }

    /** Omits the largest if they do not all fit. */
    public static Map<String, String> annotations(Map<String, String> all) {
        List<String> keys = all.keySet().stream()
                .filter(OMITTED.asMatchPredicate().negate())
                .sorted(Comparator.comparing(
                                (String key) -> !PREFERRED.matcher(key).matches())
                        .thenComparingInt(key -> all.getOrDefault(key, "").length())
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        Map<String, String> selected = new TreeMap<>();
        int freeBytes = MAX_ANNOTATION_BYTES;
        for (String key : keys) {
            String value = all.getOrDefault(key, "");
            int bytes = json(Map.of(key, value)).getBytes(StandardCharsets.UTF_8).length;
            if (bytes <= freeBytes) {
                selected.put(key, value);
                freeBytes -= bytes;
            }
        }
        return selected;
    }

    public static String labelsAsJson(PersistentVolumeClaim claim) {
        return json(labels(claim.getMetadata().getLabels()));
    }

    public static String annotationsAsJson(PersistentVolumeClaim claim) {
        return json(annotations(claim.getMetadata().getAnnotations()));
    }

    private static String json(Map<String, String> entries) {
        ObjectNode object = Json.object();
        entries.forEach(object::put);
        return object.toString();
    }
}
