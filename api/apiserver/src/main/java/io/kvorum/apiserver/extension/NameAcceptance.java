package io.kvorum.apiserver.extension;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.kinds.custom.Definition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Decides whether a definition's names are accepted, and builds its status. Immutable.
 *
 * @param conflict the field and the name that another definition of the group already uses
 */
record NameAcceptance(Definition definition, Optional<Conflict> conflict) {
    private static final String ACCEPTED = "NamesAccepted";
    private static final List<String> UNIQUE = List.of("plural", "singular", "shortNames", "kind", "listKind");

    record Conflict(String field, String name) {}

    /** The plural, singular and short names of a group must differ from each other, and so must its kinds and list kinds. */
    private record Taken(String group, boolean isKind, String name) {
        Taken(Definition definition, Conflict wanted) {
            this(definition.group(), List.of("kind", "listKind").contains(wanted.field()), wanted.name());
        }
    }

    /** Returns the result for each definition. Accepted names stay accepted; among new definitions with the same name, the oldest wins. */
    static Map<String, NameAcceptance> of(List<Definition> definitions) {
        Map<String, NameAcceptance> acceptances = new HashMap<>();
        Set<Taken> taken = new HashSet<>();
        definitions.stream()
                .sorted(Comparator.comparing((Definition each) -> !each.is(ACCEPTED))
                        .thenComparing(each -> Tree.text(each.tree(), "metadata", "creationTimestamp"))
                        .thenComparing(Definition::name))
                .forEach(each -> {
                    List<Conflict> wanted = names(each);
                    Optional<Conflict> conflict = wanted.stream()
                            .filter(name -> !each.is(ACCEPTED) && taken.contains(new Taken(each, name)))
                            .reduce((_, last) -> last);
                    if (conflict.isEmpty()) {
                        wanted.forEach(name -> taken.add(new Taken(each, name)));
                    }

                    acceptances.put(each.name(), new NameAcceptance(each, conflict));
                });
        return acceptances;
    }

    private static List<Conflict> names(Definition definition) {
        return UNIQUE.stream()
                .flatMap(field -> Stream.concat(
                                Stream.of(Tree.text(definition.names(), field)),
                                Tree.texts(definition.names(), field).stream())
                        .filter(name -> !name.isEmpty())
                        .map(name -> new Conflict(field, name)))
                .toList();
    }

    /** Returns true if the status is out of date. */
    boolean isNews() {
        return !status(definition.tree(), Instant.EPOCH).equals(Tree.at(definition.tree(), "status"));
    }

    /** Updates the status in place. Unchanged conditions keep their transition time. */
    ObjectNode applyTo(ObjectNode current, Instant now) {
        if (conflict.isPresent() && new Definition(current).is(ACCEPTED)) {
            return current; // accepted meanwhile, which is final
        }
        current.set("status", status(current, now));
        return current;
    }

    private ObjectNode status(ObjectNode current, Instant now) {
        ObjectNode status =
                Tree.objectAt(current, "status").map(ObjectNode::deepCopy).orElseGet(Tree::object);
        ArrayNode conditions = status.withArrayProperty("conditions");
        String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
        if (conflict.isEmpty()) {
            say(conditions, ACCEPTED, "True", "NoConflicts", "no conflicts found", time);
            say(
                    conditions,
                    "Established",
                    "True",
                    "InitialNamesAccepted",
                    "the initial names have been accepted",
                    time);
            status.set("acceptedNames", Tree.at(current, "spec", "names").deepCopy());
        } else {
            Conflict found = conflict.get();
            String reason = Character.toUpperCase(found.field().charAt(0))
                    + found.field().substring(1) + "Conflict";
            say(conditions, ACCEPTED, "False", reason, "\"%s\" is already in use".formatted(found.name()), time);
            say(conditions, "Established", "False", "NotAccepted", "not all names are accepted", time);
        }
        List<String> stored = new ArrayList<>(Tree.texts(status, "storedVersions"));
        String storage = new Definition(current).storageVersion();
        if (!stored.contains(storage)) {
            status.withArrayProperty("storedVersions").add(storage);
        }
        return status;
    }

    private static void say(
            ArrayNode conditions, String type, String value, String reason, String message, String time) {
        for (JsonNode each : conditions) {
            if (Tree.text(each, "type").equals(type)) {
                if (!Tree.text(each, "status").equals(value)
                        || !Tree.text(each, "reason").equals(reason)) {
                    ((ObjectNode) each)
                            .put("status", value)
                            .put("lastTransitionTime", time)
                            .put("reason", reason)
                            .put("message", message);
                }
                return;
            }
        }
        conditions
                .addObject()
                .put("type", type)
                .put("status", value)
                .put("lastTransitionTime", time)
                .put("reason", reason)
                .put("message", message);
    }
}
