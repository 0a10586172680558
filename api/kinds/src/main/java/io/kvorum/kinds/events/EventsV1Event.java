package io.kvorum.kinds.events;

import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.VersionConversion;
import io.kvorum.kinds.core.event.Event;
import io.kvorum.kinds.core.event.EventTable;
import java.util.Set;

/** Events of events.k8s.io, which are stored as core Events. */
public final class EventsV1Event implements Kind {
    private static final FieldLabels FIELDS = renamed();

    /** Returns the selectable fields under their core group names, because these events are stored as core Events. */
    private static FieldLabels renamed() {
        FieldLabels labels = Event.FIELDS
                .from("reportingController", "", "reportingComponent")
                .without("source", "reportingComponent");
        for (String field : Event.referenceFields()) {
            labels = labels.from("regarding." + field, "", "involvedObject." + field)
                    .without("involvedObject." + field);
        }
        return labels;
    }

    @Override
    public KindRules rules() {
        return new EventsV1Rules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION, Trait.CREATED_BY_UPDATE);
    }

    @Override
    public FieldLabels selectableFields() {
        return FIELDS;
    }

    @Override
    public TableLayout columns() {
        return EventTable.LAYOUT;
    }

    @Override
    public VersionConversion conversion(ResourceType type) {
        return new EventConversion();
    }
}
