package io.kvorum.kinds.pod.volume;

import io.kvorum.apimachinery.validation.Field;
import io.kvorum.model.Quantity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Warns of retired volume types and of files whose paths overlap. Stateless. */
public final class VolumeWarnings {
    private static final Map<String, String> RETIRED = Map.of(
            "photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+",
            "gitRepo", "deprecated in v1.11, and disabled by default in v1.33+",
            "scaleIO", "deprecated in v1.16, non-functional in v1.22+",
            "flocker", "deprecated in v1.22, non-functional in v1.25+",
            "storageos", "deprecated in v1.22, non-functional in v1.25+",
            "quobyte", "deprecated in v1.22, non-functional in v1.25+",
            "glusterfs", "deprecated in v1.25, non-functional in v1.26+",
            "cephfs", "deprecated in v1.28, non-functional in v1.31+",
            "rbd", "deprecated in v1.28, non-functional in v1.31+");
    /** Each path is compared with all earlier ones, so only this many of a volume are compared. */
    private static final int MAX_COMPARED_PATHS = 100;

    /** @param origin the source within a projected volume, as the message shows it; otherwise empty */
    private record File(String path, String origin) {
        boolean overlaps(File other) {
            return (path + "/").startsWith(other.path + "/") || other.path.startsWith(path + "/");
        }
    }

    private VolumeWarnings() {}

    public static void add(Field volume, List<String> warnings) {
        String name = "volume \"" + volume.get("name").text() + "\"";
        for (String type : volume.value().propertyNames()) {
            Field source = volume.get(type);
            if (RETIRED.containsKey(type)) {
                warnings.add(volume.get(type.equals("storageos") ? "storageOS" : type)
                                .place()
                                .path() + ": " + RETIRED.get(type));
            }
            switch (type) {
                case "configMap", "secret", "downwardAPI" ->
                    overlaps(name + origin(type, source), files(source, ""), warnings);
                case "projected" -> projected(name + " (Projected)", source, warnings);
                case "ephemeral" -> claim(source.get("volumeClaimTemplate", "spec"), warnings);
                default -> {}
            }
        }
    }

    /** Adds the warnings for the spec of a claim. */
    public static void claim(Field spec, List<String> warnings) {
        fractionalBytes(spec.get("resources", "requests").key("storage"), warnings);
        fractionalBytes(spec.get("resources", "limits").key("storage"), warnings);
    }

    /** {@code 512m} is half a byte, and usually a mistake for {@code 512Mi}. */
    public static void fractionalBytes(Field quantity, List<String> warnings) {
        if (!quantity.isEmpty()
                && Quantity.parse(quantity.text()).amount().stripTrailingZeros().scale() > 0) {
            warnings.add("%s: fractional byte value \"%s\" is invalid, must be an integer"
                    .formatted(quantity.place().path(), quantity.text()));
        }
    }

    private static void projected(String volume, Field projected, List<String> warnings) {
        List<File> files = new ArrayList<>();
        for (Field source : projected.get("sources").items()) {
            if (source.isEmpty()) {
                warnings.add(volume + " has no sources provided");
            }
            source.value()
                    .propertyNames()
                    .forEach(type -> files.addAll(files(source.get(type), origin(type, source.get(type)))));
        }
        overlaps(volume, files, warnings);
    }

    private static String origin(String type, Field source) {
        String name = source.get("name").text() + source.get("secretName").text();
        return " (" + Character.toUpperCase(type.charAt(0)) + type.substring(1)
                + (name.isEmpty() ? "" : " \"" + name + "\"") + ")";
    }

    private static List<File> files(Field source, String origin) {
        return (source.get("path").isEmpty() ? source.get("items").items() : List.of(source))
                .stream()
                        .map(item -> item.get("path").text())
                        .map(path -> new File(path.endsWith("/") ? path.substring(0, path.length() - 1) : path, origin))
                        .toList();
    }

    private static void overlaps(String volume, List<File> files, List<String> warnings) {
        for (int i = 0; i < Math.min(files.size(), MAX_COMPARED_PATHS); i++) {
            File file = files.get(i);
            files.subList(0, i).stream()
                    .filter(file::overlaps)
                    .forEach(earlier -> warnings.add("%s: overlapping paths: \"%s\"%s with \"%s\"%s"
                            .formatted(volume, file.path(), file.origin(), earlier.path(), earlier.origin())));
        }
    }
}
