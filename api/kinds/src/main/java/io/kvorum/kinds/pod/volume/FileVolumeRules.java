package io.kvorum.kinds.pod.volume;

import io.kvorum.apimachinery.validation.Field;
import java.util.HashSet;
import java.util.Set;

/** Validates the volumes whose files the kubelet writes: secret, configMap, downwardAPI and projected. Stateless. */
final class FileVolumeRules {
    private static final int ALL_PERMISSIONS = 0777;
    private static final int MIN_TOKEN_SECONDS = 600;
    private static final long MAX_TOKEN_SECONDS = 1L << 32;

    private FileVolumeRules() {}

    /** @param nameField the field that names the Secret or ConfigMap */
    static void keys(Field source, String nameField) {
        source.get(nameField).require();
        mode(source.get("defaultMode"));
        for (Field item : source.get("items").items()) {
            item.get("key").require();
            Paths.file(item.get("path"));
            mode(item.get("mode"));
        }
    }

    static void downwardApi(Field source) {
        mode(source.get("defaultMode"));
        for (Field each : source.get("items").items()) {
            Field item = each.reportedAt(source);
            Paths.file(item.get("path"));
            mode(item.get("mode"));
            Field resource = item.get("resourceFieldRef");
            if (item.get("fieldRef").isPresent()) {
                DownwardApiRules.volumeField(item.get("fieldRef"));
                if (resource.isPresent()) {
                    item.problems()
                            .invalid(
                                    item.place(),
                                    "resource",
                                    "fieldRef and resourceFieldRef can not be specified simultaneously");
                }
            } else if (resource.isPresent()) {
                DownwardApiRules.resource(resource, true);
            } else {
                item.required("one of fieldRef and resourceFieldRef is required");
            }
        }
    }

    static void projected(Field projected) {
        mode(projected.get("defaultMode"));
        Set<String> paths = new HashSet<>();
        for (Field source : projected.get("sources").items()) {
            for (String type : source.value().propertyNames()) {
                projection(type, source.get(type), projected);
                uniquePaths(source.get(type), paths, projected);
            }
            if (source.size() > 1) {
                source.forbidden("may not specify more than 1 volume type per source");
            }
        }
    }

    private static void projection(String type, Field projection, Field projected) {
        switch (type) {
            case "secret", "configMap" -> keys(projection, "name");
            case "downwardAPI" -> downwardApi(projection);
            case "serviceAccountToken" -> {
                expiration(projection.get("expirationSeconds"));
                Paths.file(projection.get("path").reportedAt(projected.get("path")));
            }
            case "clusterTrustBundle" -> Paths.file(projection.get("path"));
            default -> {}
        }
    }

    private static void expiration(Field seconds) {
        if (seconds.isPresent() && seconds.number() < MIN_TOKEN_SECONDS) {
            seconds.invalid("may not specify a duration less than 10 minutes");
        } else if (seconds.number() > MAX_TOKEN_SECONDS) {
            seconds.invalid("may not specify a duration larger than 2^32 seconds");
        }
    }

    private static void uniquePaths(Field projection, Set<String> paths, Field projected) {
        for (Field item : projection.get("items").items()) {
            String path = item.get("path").text();
            if (!path.isEmpty() && !paths.add(path)) {
                Field name = projection.get("name");
                (name.isEmpty() ? item.get("path") : name).reportedAt(projected).invalid("conflicting duplicate paths");
            }
        }
    }

    private static void mode(Field mode) {
        if (mode.number() < 0 || mode.number() > ALL_PERMISSIONS) {
            mode.invalid("must be a number between 0 and 0777 (octal), both inclusive");
        }
    }
}
