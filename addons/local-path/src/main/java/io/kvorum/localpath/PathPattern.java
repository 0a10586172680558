package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.volume.VolumeAnnotations;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The StorageClass parameter {@code pathPattern}, which derives a volume's directory from its claim, such as {@code {{ .PVC.Namespace
 * }}/{{ .PVC.Name }}}. Supports only Go template actions that select a single value. Thread-safe.
 *
 * @param mayBeginOtherwise true if the administrator guarantees that two claims never get the same directory
 */
record PathPattern(String text, boolean mayBeginOtherwise) {
    private static final String UNSAFE = "allowUnsafePathPattern";
    private static final Pattern ACTION =
            Pattern.compile("(\\s*\\{\\{-\\s|\\{\\{)(.*?)(\\s-}}\\s*|}})", Pattern.DOTALL);
    private static final Pattern ENTRY = Pattern.compile(
            "\\.PVC\\.(Labels|Annotations)\\.(\\w+)|index\\s+\\.PVC\\.(Labels|Annotations)\\s+[\"`]([^\"`\\\\]+)[\"`]");

    static Optional<PathPattern> of(StorageClass storageClass) {
        Map<String, String> parameters =
                Optional.ofNullable(storageClass.getParameters()).orElse(Map.of());
        String unsafe = Optional.ofNullable(parameters.get(UNSAFE))
                .or(() -> VolumeAnnotations.of(storageClass, UNSAFE))
                .orElse("false");
        return Optional.ofNullable(parameters.get("pathPattern"))
                .map(text ->
                        new PathPattern(text, List.of("1", "t", "true").contains(unsafe.toLowerCase(Locale.ROOT))));
    }

    /**
     * The claim's directory, relative to the storage path.
     *
     * @throws IllegalStateException if it would be outside that path, or could belong to another claim
     */
    String directory(String volume, PersistentVolumeClaim claim) {
        ObjectMeta metadata = claim.getMetadata();
        String plain = ACTION.matcher(text).replaceAll("");
        if (plain.contains("{{") || plain.contains("}}")) {
            throw rejected("its braces do not match");
        }
        String written = ACTION.matcher(text)
                .replaceAll(
                        action -> Matcher.quoteReplacement(value(action.group(2).strip(), volume, metadata)));
        List<String> names = Arrays.stream(written.split("/"))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                .toList();
        if (written.startsWith("/") || names.isEmpty() || names.contains("..")) {
            throw rejected("\"%s\" is not a subdirectory of the storage path".formatted(written));
        }
        List<String> own = List.of(metadata.getNamespace(), metadata.getName());
        if (!mayBeginOtherwise && (names.size() < 2 || !names.subList(0, 2).equals(own))) {
            throw rejected(("\"%s\" could collide with the directory of another claim; start the pattern with {{ "
                            + ".PVC.Namespace }}/{{ .PVC.Name }}, or set %s to \"true\" if the pattern always yields a unique "
                            + "directory")
                    .formatted(written, UNSAFE));
        }
        return names.stream().collect(Collectors.joining("/"));
    }

    private String value(String action, String volume, ObjectMeta claim) {
        return switch (action) {
            case ".PVName" -> volume;
            case ".PVC.Namespace" -> claim.getNamespace();
            case ".PVC.Name" -> claim.getName();
            case ".PVC.UID" -> claim.getUid();
            default -> entry(action, claim);
        };
    }

    /** Returns the entry of the claim's metadata that the template action selects. A missing entry is empty, as in Go. */
    private String entry(String action, ObjectMeta claim) {
        Matcher entry = ENTRY.matcher(action);
        if (!entry.matches()) {
            throw rejected(
                    "unknown field \"%s\"; use .PVName, .PVC.Namespace, .PVC.Name, .PVC.Labels or .PVC.Annotations"
                            .formatted(action));
        }
        boolean isField = entry.group(1) != null;
        String map = isField ? entry.group(1) : entry.group(3);
        String key = isField ? entry.group(2) : entry.group(4);
        Map<String, String> entries = map.equals("Labels") ? claim.getLabels() : claim.getAnnotations();
        return Optional.ofNullable(entries).map(found -> found.get(key)).orElse("");
    }

    private IllegalStateException rejected(String why) {
        return new IllegalStateException("invalid pathPattern %s in the StorageClass: %s".formatted(text, why));
    }
}
