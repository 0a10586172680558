package io.kvorum.manifests;

import io.kvorum.model.Sha256;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Describes how each object of a manifest ends, and which object is the last. Most beginnings of a YAML file are valid, but an interrupted
 * copy always lacks the end. A new version that still ends as the previous one did is therefore complete.
 *
 * @param endings in the order of the file
 */
record Outline(List<Ending> endings) {
    /** The outline of a file whose Addon records none, as after a migration from K3s. */
    static final Outline UNKNOWN = new Outline(List.of());

    /** Keeps the text below the size limit of annotations. Only the last objects of a larger file are described. */
    private static final int MAX_OBJECTS = 4000;

    private static final Pattern ENDING = Pattern.compile("(\\w{10}):(\\w{4}):(\\w{6}):(\\d{1,9})");
    /** The indentation and key of a line in a text, such as a chart's values. */
    private static final Pattern LINE_START = Pattern.compile("\\W*+([\\w./-]++:)?");

    Outline {
        endings = List.copyOf(endings);
    }

    /**
     * The end of one object. The hashes are too short to reveal the value of a Secret.
     *
     * @param object a hash of its kind and name
     * @param lastLine a hash of its last field with the value; for a text, with the keys of the last section and line
     * @param parent a hash of the path of the map or list that holds the last field
     * @param lines the number of lines in that map or list
     */
    record Ending(String object, String lastLine, String parent, int lines) {
        static Ending of(ObjectNode object) {
            JsonNode parent = object;
            JsonNode last = object;
            String parentPath = "";
            String path = "";
            while (!last.isEmpty()) {
                parent = last;
                parentPath = path;
                String step = steps(parent).getLast();
                last = child(parent, step);
                path += "/" + step;
            }
            return new Ending(
                    nameOf(object),
                    hash(path.replaceAll("/\\d+", "/") + " " + lastLineOf(last), 4),
                    hash(parentPath, 6),
                    linesOf(parent));
        }

        /** Returns true if this version of the object ends with the same line, or is at least as long at the place of that line. */
        boolean isReachedBy(ObjectNode version) {
            return of(version).lastLine.equals(lastLine) || hasParent(version, "");
        }

        private boolean hasParent(JsonNode node, String path) {
            if (node.isEmpty()) {
                return false;
            }
            return (hash(path, 6).equals(parent) && linesOf(node) >= lines)
                    || steps(node).stream().anyMatch(step -> hasParent(child(node, step), path + "/" + step));
        }
    }

    /** @param objects in the order of the file */
    static Outline of(List<ObjectNode> objects) {
        return new Outline(objects.stream()
                .skip(Math.max(0, objects.size() - MAX_OBJECTS))
                .map(Ending::of)
                .toList());
    }

    static Outline parse(String text) {
        return new Outline(ENDING.matcher(text)
                .results()
                .map(each -> new Ending(each.group(1), each.group(2), each.group(3), Integer.parseInt(each.group(4))))
                .toList());
    }

    String text() {
        return endings.stream()
                .map(each -> String.join(":", each.object, each.lastLine, each.parent, Integer.toString(each.lines)))
                .collect(Collectors.joining(" "));
    }

    /** Returns true if the object was the last one. */
    boolean endsWith(ObjectNode object) {
        return !endings.isEmpty() && endings.getLast().object.equals(nameOf(object));
    }

    /** Returns true if the object was in the file, and this version of it stops earlier. */
    boolean isShortened(ObjectNode object) {
        return find(object).filter(ending -> !ending.isReachedBy(object)).isPresent();
    }

    private Optional<Ending> find(ObjectNode object) {
        String name = nameOf(object);
        return endings.reversed().stream()
                .filter(each -> each.object.equals(name))
                .findFirst();
    }

    private static String nameOf(ObjectNode object) {
        return hash(
                String.join(
                        "/",
                        object.path("kind").asString(""),
                        object.at("/metadata/namespace").asString("default"),
                        object.at("/metadata/name").asString("")),
                10);
    }

    private static List<String> steps(JsonNode container) {
        List<String> steps = new ArrayList<>(container.propertyNames());
        for (int i = 0; container.isArray() && i < container.size(); i++) {
            steps.add(Integer.toString(i));
        }
        return steps;
    }

    private static JsonNode child(JsonNode container, String step) {
        return container.isArray() ? container.path(Integer.parseInt(step)) : container.path(step);
    }

    private static String lastLineOf(JsonNode value) {
        List<String> lines = value.isString() ? textLines(value) : List.of();
        if (lines.size() < 2) {
            return value.toString();
        }
        String section = lines.reversed().stream()
                .filter(line -> !line.startsWith(" "))
                .findFirst()
                .orElse("");
        return startOf(section) + startOf(lines.getLast());
    }

    /** Returns the whole line if it has no key, so that a line in the middle of a script or certificate differs from the last. */
    private static String startOf(String line) {
        Matcher start = LINE_START.matcher(line);
        return start.lookingAt() && start.group(1) != null ? start.group() : line;
    }

    private static int linesOf(JsonNode node) {
        if (node.isString()) {
            return textLines(node).size();
        }
        return node.isNull()
                ? 0
                : Math.max(1, node.valueStream().mapToInt(Outline::linesOf).sum());
    }

    private static List<String> textLines(JsonNode text) {
        return text.asString().lines().filter(line -> !line.isBlank()).toList();
    }

    private static String hash(String text, int length) {
        return Sha256.hex(text).substring(0, length);
    }
}
