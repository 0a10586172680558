package io.kvorum.kinds.events;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.core.event.EventRules;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Validates Events of events.k8s.io: a new one uses no deprecated field, and only its series can change. */
final class EventsV1Rules implements KindRules {
    private static final EventRules SHARED = new EventRules("regarding", "note", "reportingController");
    private static final List<String> DEPRECATED =
            List.of("deprecatedFirstTimestamp", "deprecatedLastTimestamp", "deprecatedCount", "deprecatedSource");
    private static final List<String> IMMUTABLE = Stream.concat(
                    DEPRECATED.stream(),
                    Stream.of(
                            "regarding",
                            "reason",
                            "note",
                            "type",
                            "eventTime",
                            "action",
                            "related",
                            "reportingController",
                            "reportingInstance"))
            .toList();

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        SHARED.check(object, problems);
        Field.root(object, problems).get("series").ifPresent(series -> {
            if (series.get("count").number() < 2) {
                series.get("count").invalid("should be at least 2");
            }
            series.get("lastObservedTime").require();
        });
    }

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        Field event = Field.root(object, problems);
        event.get("eventTime").require();
        Field type = event.get("type");
        if (!type.is("Normal") && !type.is("Warning")) {
            type.invalid("has invalid value: " + type.text());
        }
        for (String name : DEPRECATED) {
            if (!event.get(name).isEmpty()) {
                reported(event, name).invalid("needs to be unset");
            }
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field event = Field.root(object, problems);
        IMMUTABLE.forEach(name -> reported(event, name).unchanged(Tree.at(before, name)));
    }

    private static Field reported(Field event, String name) {
        return event.get(name).reportedAt(name.equals("reportingController") ? name : EventConversion.storedName(name));
    }
}
