package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Place;
import io.kvorum.apimachinery.validation.Problems;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A pod's volumes. */
public final class VolumeRules {
    /** What a source cannot do without, by the source's name. */
    private static final Map<String, String> REQUIRED = Map.of(
            "hostPath", "path",
            "configMap", "name",
            "secret", "secretName",
            "persistentVolumeClaim", "claimName",
            "nfs", "server",
            "csi", "driver");

    private static final int ALL_PERMISSIONS = 0777;
    private static final int LEAST_TOKEN_SECONDS = 600;

    private VolumeRules() {}

    /** Gives the names that containers may mount. */
    public static Set<String> check(JsonNode spec, Place list, Problems problems) {
        Set<String> names = new HashSet<>();
        List<ObjectNode> volumes = Tree.objects(spec, "volumes");
        for (int i = 0; i < volumes.size(); i++) {
            ObjectNode volume = volumes.get(i);
            Place at = list.index(i);
            String name = Tree.text(volume, "name");
            if (name.isEmpty()) {
                problems.required(at.field("name"));
            } else {
                problems.invalid(at.field("name"), name, Names.dns1123Label(name));
            }
            if (!names.add(name)) {
                problems.duplicate(at.field("name"), name);
            }
            sources(volume, at, problems);
        }
        return names;
    }

    private static void sources(ObjectNode volume, Place at, Problems problems) {
        List<String> sources = volume.propertyNames().stream()
                .filter(field -> !field.equals("name"))
                .toList();
        if (sources.isEmpty()) {
            problems.required(at, "must specify a volume type");
        }
        for (int i = 1; i < sources.size(); i++) {
            problems.forbidden(at.field(sources.get(i)), "may not specify more than 1 volume type");
        }
        if (sources.size() == 1) {
            source(sources.getFirst(), volume.path(sources.getFirst()), at.field(sources.getFirst()), problems);
        }
    }

    private static void source(String name, JsonNode source, Place at, Problems problems) {
        String required = REQUIRED.get(name);
        if (required != null && Tree.text(source, required).isEmpty()) {
            problems.required(at.field(required));
        }
        if (name.equals("hostPath") && hasBacksteps(Tree.text(source, "path"))) {
            problems.invalid(at.field("path"), Tree.text(source, "path"), "must not contain '..'");
        }
        files(source, name.equals("downwardAPI"), at, problems);
        List<ObjectNode> parts = Tree.objects(source, "sources");
        for (int i = 0; i < parts.size(); i++) {
            for (String part : parts.get(i).propertyNames()) {
                Place here = at.field("sources").index(i).field(part);
                files(parts.get(i).path(part), part.equals("downwardAPI"), here, problems);
                if (part.equals("serviceAccountToken")) {
                    token(parts.get(i).path(part), here, problems);
                    filePath(Tree.text(parts.get(i), part, "path"), at.field("path"), problems);
                }
            }
        }
    }

    private static void token(JsonNode token, Place at, Problems problems) {
        long seconds = Tree.numberOr(LEAST_TOKEN_SECONDS, token, "expirationSeconds");
        if (Tree.text(token, "path").isEmpty()) {
            problems.required(at.field("path"));
        }
        if (seconds < LEAST_TOKEN_SECONDS) {
            problems.invalid(at.field("expirationSeconds"), seconds, "may not specify a duration less than 10 minutes");
        }
    }

    private static void files(JsonNode source, boolean isDownward, Place at, Problems problems) {
        mode(source, "defaultMode", at, problems);
        List<ObjectNode> items = Tree.objects(source, "items");
        for (int i = 0; i < items.size(); i++) {
            item(items.get(i), at.field("items").index(i), isDownward, problems);
        }
    }

    private static void mode(JsonNode holder, String field, Place at, Problems problems) {
        long mode = Tree.number(holder, field);
        if (mode < 0 || mode > ALL_PERMISSIONS) {
            problems.invalid(at.field(field), mode, "must be a number between 0 and 0777 (octal), both inclusive");
        }
    }

    private static void item(ObjectNode item, Place at, boolean isDownward, Problems problems) {
        mode(item, "mode", at, problems);
        String path = Tree.text(item, "path");
        if (!isDownward && Tree.text(item, "key").isEmpty()) {
            problems.required(at.field("key"));
        }
        if (path.isEmpty()) {
            problems.required(at.field("path"));
        } else {
            filePath(path, at.field("path"), problems);
        }
    }

    /** The kubelet keeps its own entries in a volume under names that begin with two dots. */
    private static void filePath(String path, Place at, Problems problems) {
        descendingPath(path, at, problems);
        if (path.startsWith("..") && !hasBacksteps(path)) {
            problems.invalid(at, path, "must not start with '..'");
        }
    }

    static void descendingPath(String path, Place at, Problems problems) {
        if (path.startsWith("/")) {
            problems.invalid(at, path, "must be a relative path");
        } else if (hasBacksteps(path)) {
            problems.invalid(at, path, "must not contain '..'");
        }
    }

    public static boolean hasBacksteps(String path) {
        return List.of(path.split("/")).contains("..");
    }
}
