package io.kvorum.registry.request;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** An object's {@code metadata}, read and changed in place. Not thread-safe. */
public final class Metadata {
    private final ObjectNode node;

    private Metadata(ObjectNode node) {
        this.node = node;
    }

    /** Returns the object's metadata, adding an empty {@code metadata} field if it is missing. */
    public static Metadata of(ObjectNode object) {
        if (object.get("metadata") instanceof ObjectNode metadata) {
            return new Metadata(metadata);
        }
        return new Metadata(object.putObject("metadata"));
    }

    public static String time(Instant instant) {
        return DateTimeFormatter.ISO_INSTANT.format(instant.truncatedTo(ChronoUnit.SECONDS));
    }

    public String text(String field) {
        JsonNode value = node.get(field);
        return value != null && value.isString() ? value.stringValue() : "";
    }

    public String name() {
        return text("name");
    }

    public String namespace() {
        return text("namespace");
    }

    public String uid() {
        return text("uid");
    }

    public String resourceVersion() {
        return text("resourceVersion");
    }

    public long generation() {
        return node.path("generation").asLong(0);
    }

    public boolean isBeingDeleted() {
        return !text("deletionTimestamp").isEmpty();
    }

    public OptionalLong deletionGraceSeconds() {
        JsonNode value = node.get("deletionGracePeriodSeconds");
        return value != null && value.isNumber() ? OptionalLong.of(value.asLong()) : OptionalLong.empty();
    }

    public List<String> finalizers() {
        List<String> names = new ArrayList<>();
        node.path("finalizers").forEach(each -> names.add(each.asString("")));
        return names;
    }

    public Metadata finalizers(List<String> names) {
        if (names.isEmpty()) {
            node.remove("finalizers");
        } else {
            ArrayNode array = node.putArray("finalizers");
            names.forEach(array::add);
        }
        return this;
    }

    public Metadata set(String field, String value) {
        node.put(field, value);
        return this;
    }

    public Metadata set(String field, long value) {
        node.put(field, value);
        return this;
    }

    public Metadata remove(String field) {
        node.remove(field);
        return this;
    }

    /** Copies a field from another object's metadata, or removes it if absent there. */
    public Metadata restore(String field, Metadata from) {
        JsonNode value = from.node.get(field);
        if (value == null) {
            node.remove(field);
        } else {
            node.set(field, value);
        }
        return this;
    }
}
