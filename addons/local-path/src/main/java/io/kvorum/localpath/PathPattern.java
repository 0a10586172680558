package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.model.GoTemplate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The StorageClass parameter {@code pathPattern}, which derives a volume's directory from its claim, such as {@code {{ .PVC.Namespace
 * }}/{{ .PVC.Name }}}. Supports only Go template actions that select a single value. Thread-safe.
 *
 * @param mayBeginOtherwise true if the administrator guarantees that two claims never get the same directory
 */
record PathPattern(String text, boolean mayBeginOtherwise) {
    private static final String UNSAFE = "allowUnsafePathPattern";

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
        String written = render(volume, metadata);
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
        return String.join("/", names);
    }

    private String render(String volume, ObjectMeta claim) {
        GoTemplate.Fields pvc = name -> switch (name) {
            case "Namespace" -> claim.getNamespace();
            case "Name" -> claim.getName();
            case "UID" -> claim.getUid();
            case "Labels" -> entries(claim.getLabels());
            case "Annotations" -> entries(claim.getAnnotations());
            default -> null;
        };
        if (text.split("\\{\\{", -1).length != text.split("}}", -1).length) {
            throw rejected("its braces do not match");
        }
        try {
            Map<String, Object> fields = Map.of("PVName", volume, "PVC", pvc);
            return GoTemplate.renderValues(text, (GoTemplate.Fields) fields::get);
        } catch (IllegalArgumentException invalid) {
            throw rejected(
                    invalid.getMessage() + "; use .PVName, .PVC.Namespace, .PVC.Name, .PVC.Labels or .PVC.Annotations");
        }
    }

    /** A missing entry is empty, as in Go. */
    private static GoTemplate.Fields entries(@Nullable Map<String, String> entries) {
        return key -> entries == null ? "" : entries.getOrDefault(key, "");
    }

    private IllegalStateException rejected(String why) {
        return new IllegalStateException("invalid pathPattern %s in the StorageClass: %s".formatted(text, why));
    }
}
