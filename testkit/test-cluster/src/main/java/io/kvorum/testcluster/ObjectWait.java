package io.kvorum.testcluster;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.registry.request.ObjectPath;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Waits for a state of one object, and describes the object and its events if the state is not reached. Thread-safe. */
final class ObjectWait {
    private static final int MAX_EVENTS = 30;
    private static final int MAX_NAMESPACES = 10;

    private final ClusterReader reader;
    private final ObjectPath path;
    private final Supplier<List<String>> namespaces;

    ObjectWait(ClusterReader reader, ObjectPath path) {
        this(reader, path, () -> List.of(path.namespace()));
    }

    private ObjectWait(ClusterReader reader, ObjectPath path, Supplier<List<String>> namespaces) {
        this.reader = reader;
        this.path = path;
        this.namespaces = namespaces;
    }

    /**
     * Selects an object as a test names it.
     *
     * @param name a name, or {@code namespace/name}
     * @param namespaces the namespaces to search for a name, in order
     */
    static ObjectWait of(ClusterReader reader, String resource, String name, Supplier<List<String>> namespaces) {
        ResourceType type = reader.type(resource);
        String[] parts = name.split("/", -1);
        if (parts.length > 2 || parts[parts.length - 1].isBlank()) {
            throw new IllegalArgumentException("expected a name or namespace/name, got \"%s\"".formatted(name));
        }
        return parts.length == 2
                ? new ObjectWait(reader, ClusterReader.path(type, parts[0], parts[1]))
                : new ObjectWait(
                        reader, ClusterReader.path(type, namespaces.get().getFirst(), name), namespaces);
    }

    void exists(Duration timeout) throws InterruptedException {
        await("exist", timeout, Optional::isPresent);
    }

    /** @param others further namespaces in which an object that was never found must not exist either */
    void deleted(Duration timeout, Supplier<List<String>> others) throws InterruptedException {
        var wasFound = new AtomicBoolean();
        await("be deleted", timeout, found -> {
            wasFound.compareAndSet(false, found.isPresent());
            return found.isEmpty() && (wasFound.get() || findIn(others.get()).isEmpty());
        });
    }

    /** Waits until the condition is true for the object's current generation. */
    void condition(String type, Duration timeout) throws InterruptedException {
        if (type.isBlank() || type.contains("=")) {
            throw new IllegalArgumentException(
                    "expected the type of a condition, such as Ready, got \"%s\"".formatted(type));
        }
        var _ = FieldExpectation.of(
                reader.catalogue(), path.type(), "status.conditions.0.type", type); // rejects a kind without conditions

        await(
                "have the condition " + type + "=True",
                timeout,
                found -> found.filter(object -> hasCondition(object, type)).isPresent());
    }

    private static boolean hasCondition(JsonNode object, String type) {
        long generation = Tree.number(object, "metadata", "generation");
        long observed = Tree.numberOr(generation, object, "status", "observedGeneration");
        return Tree.objects(object, "status", "conditions").stream()
                .filter(condition -> Tree.text(condition, "type").equalsIgnoreCase(type))
                .anyMatch(condition -> Tree.text(condition, "status").equals("True")
                        && (Tree.has(condition, "observedGeneration")
                                        ? Tree.number(condition, "observedGeneration")
                                        : observed)
                                >= generation);
    }

    void field(String field, String value, Duration timeout) throws InterruptedException {
        FieldExpectation expectation = FieldExpectation.of(reader.catalogue(), path.type(), field, value);
        await(
                "have " + field + "=" + value,
                timeout,
                found -> found.filter(expectation::isMet).isPresent());
    }

    private Optional<ObjectNode> find() {
        return findIn(namespaces.get());
    }

    private Optional<ObjectNode> findIn(List<String> searched) {
        return searched.stream()
                .flatMap(namespace -> reader.find(ClusterReader.path(path.type(), namespace, path.name())).stream())
                .findFirst();
    }

    private String namespace() {
        return find().map(object -> Tree.text(object, "metadata", "namespace")).orElse(path.namespace());
    }

    private void await(String expectation, Duration timeout, Predicate<Optional<ObjectNode>> test)
            throws InterruptedException {
        if (!reader.await(path.type(), timeout, () -> test.test(find()))) {
            throw new AssertionError(failure(expectation, timeout));
        }
    }

    /** Returns the message for an expectation that was not met, with the object and the events that may explain it. */
    String failure(String expectation, Duration timeout) {
        String name = path.namespace().isEmpty() ? path.name() : namespace() + "/" + path.name();
        return "expected %s %s to %s within %d ms\n\n%s\n\n%s"
                .formatted(path.type().kind(), name, expectation, timeout.toMillis(), state(), events());
    }

    private String state() {
        return find().map(object -> {
                    Tree.ensureObject(object, "metadata").remove("managedFields");
                    if (path.type().kind().equals("Secret")) {
                        Tree.objectAt(object, "data")
                                .ifPresent(data ->
                                        List.copyOf(data.propertyNames()).forEach(key -> data.put(key, "REDACTED")));
                        Tree.ensureObject(object, "metadata")
                                .remove("annotations"); // kubectl apply copies the data there
                    }
                    return object.toPrettyString();
                })
                .orElseGet(() -> "The object does not exist." + otherNamespaces());
    }

    private String otherNamespaces() {
        List<String> others = reader.list(path.type(), "").stream()
                .filter(object -> Tree.text(object, "metadata", "name").equals(path.name()))
                .map(object -> Tree.text(object, "metadata", "namespace") + "/" + path.name())
                .limit(MAX_NAMESPACES)
                .toList();
        return others.isEmpty()
                ? ""
                : " Other namespaces have one of this name; to wait for it, use namespace/name: "
                        + String.join(", ", others);
    }

    /** Lists the object's events, and the warnings about other objects of the namespace, such as the pods of a Deployment. */
    String events() {
        List<String> lines =
                reader.list(reader.type("events"), path.namespace().isEmpty() ? "default" : namespace()).stream()
                        .filter(event -> Tree.text(event, "type").equals("Warning") || isAboutObject(event))
                        .sorted(Comparator.comparingLong(
                                event -> Long.parseLong(Tree.text(event, "metadata", "resourceVersion"))))
                        .map(event -> "  %s %s %s/%s: %s"
                                .formatted(
                                        Tree.text(event, "type"),
                                        Tree.text(event, "reason"),
                                        Tree.text(event, "involvedObject", "kind"),
                                        Tree.text(event, "involvedObject", "name"),
                                        Tree.text(event, "message")))
                        .toList();
        return lines.isEmpty()
                ? "Events: none"
                : "Events:\n" + String.join("\n", lines.subList(Math.max(0, lines.size() - MAX_EVENTS), lines.size()));
    }

    private boolean isAboutObject(JsonNode event) {
        return Tree.text(event, "involvedObject", "kind").equals(path.type().kind())
                && Tree.text(event, "involvedObject", "name").equals(path.name());
    }
}
