package io.kvorum.manifests;

import java.io.IOException;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Applies a manifest without the unknown fields and repeated list keys that server-side apply rejects, because K3s deploys such
 * manifests. The fields and keys to remove are taken from the API server's error message, so this also works for custom resources.
 * Stateless.
 */
final class LenientApply {
    private static final int TRIES = 10;
    private static final String VALUE = "\"(?:[^\"\\\\]|\\\\.)*+\"|[^\",\\]]++";
    private static final Pattern KEY = Pattern.compile("([^\\[,=]+)=(" + VALUE + ")");
    private static final Pattern ELEMENT = Pattern.compile("\\[(?:" + VALUE + "|,)*+\\]");
    private static final Pattern PROBLEM = Pattern.compile(
            "(?m)(?:\\): |^  )(\\..*): (?:field not declared in schema|duplicate entries for key (\\[.*\\]))$");

    private LenientApply() {}

    interface Request {
        ObjectNode send(ObjectNode object) throws IOException;
    }

    static ObjectNode apply(ObjectNode manifest, Request request) throws IOException {
        ObjectNode object = manifest.deepCopy();
        for (int tries = 1; ; tries++) {
            try {
                return request.send(object);
            } catch (IOException e) {
                ObjectNode before = object.deepCopy();
                PROBLEM.matcher(String.valueOf(e.getMessage()))
                        .results()
                        .forEach(problem ->
                                remove(object, problem.group(1), problem.group(2) == null ? "" : problem.group(2)));
                if (tries == TRIES || object.equals(before)) {
                    throw e;
                }
            }
        }
    }

    /** @param repeatedKey of the list at the path, whose first element with that key stays; empty to remove the field at the path */
    private static void remove(JsonNode node, String path, String repeatedKey) {
        if (node instanceof ObjectNode object) {
            for (String name : List.copyOf(object.propertyNames())) {
                if (repeatedKey.isEmpty() && path.equals("." + name)) {
                    object.remove(name);
                } else if (path.startsWith("." + name)) {
                    remove(object.get(name), path.substring(name.length() + 1), repeatedKey);
                }
            }
        } else if (node instanceof ArrayNode list) {
            removeInList(list, path, repeatedKey);
        }
    }

    private static void removeInList(ArrayNode list, String path, String repeatedKey) {
        Matcher element = ELEMENT.matcher(path);
        boolean isInside = element.lookingAt();
        boolean isFirst = true;
        for (int i = 0; i < list.size(); i++) {
            if (isInside && matches(list.get(i), i, element.group())) {
                remove(list.get(i), path.substring(element.end()), repeatedKey);
            } else if (path.isEmpty() && matches(list.get(i), i, repeatedKey)) {
                if (!isFirst) {
                    list.remove(i--);
                }
                isFirst = false;
            }
        }
    }

    /** @param selector {@code [2]}, {@code [="value"]} or {@code [name="a",protocol="TCP"]}, where the protocol may be the default */
    private static boolean matches(JsonNode item, int index, String selector) {
        if (selector.equals("[" + index + "]") || selector.equals("[=" + item + "]")) {
            return true;
        }
        List<MatchResult> keys = KEY.matcher(selector).results().toList();
        return !keys.isEmpty()
                && keys.stream()
                        .allMatch(key -> item.has(key.group(1))
                                ? item.get(key.group(1)).toString().equals(key.group(2))
                                : key.group().equals("protocol=\"TCP\""));
    }
}
