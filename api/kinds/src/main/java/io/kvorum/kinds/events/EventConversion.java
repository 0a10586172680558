package io.kvorum.kinds.events;

import io.kvorum.kinds.VersionConversion;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts between events.k8s.io/v1 and the stored core Event, whose field names differ. */
record EventConversion() implements VersionConversion {
    private static final List<Map.Entry<String, String>> STORED_TO_SERVED = List.of(
            Map.entry("involvedObject", "regarding"),
            Map.entry("message", "note"),
            Map.entry("source", "deprecatedSource"),
            Map.entry("firstTimestamp", "deprecatedFirstTimestamp"),
            Map.entry("lastTimestamp", "deprecatedLastTimestamp"),
            Map.entry("count", "deprecatedCount"),
            Map.entry("reportingComponent", "reportingController"));

    @Override
    public ObjectNode served(ObjectNode stored) {
        stored.put("apiVersion", "events.k8s.io/v1");
        STORED_TO_SERVED.forEach(pair -> rename(stored, pair.getKey(), pair.getValue()));
        return stored;
    }

    @Override
    public ObjectNode stored(ObjectNode served) {
        ObjectNode copy = served.objectNode();
        copy.setAll(served);
        copy.put("apiVersion", "v1");
        STORED_TO_SERVED.forEach(pair -> rename(copy, pair.getValue(), pair.getKey()));
        return copy;
    }

    /** The core group's name of a field. */
    static String storedName(String served) {
        return STORED_TO_SERVED.stream()
                .filter(pair -> pair.getValue().equals(served))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(served);
    }

    private static void rename(ObjectNode object, String from, String to) {
        JsonNode value = object.remove(from);
        if (value != null) {
            object.set(to, value);
        }
    }
}
