package io.kvorum.kinds.core.event;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;

/** Events of the core group. */
public final class Event implements Kind {
    /** Includes the field names of events.k8s.io, whose objects are stored as core Events. */
    public static final FieldLabels FIELDS = selectableByObject()
            .from("reportingComponent", "", "reportingComponent")
            .from("source", "", "source.component", "reportingComponent")
            .plain("reason", "type");

    /** Returns the fields of the reference to the involved object. */
    public static List<String> referenceFields() {
        return List.of("kind", "namespace", "name", "uid", "apiVersion", "resourceVersion", "fieldPath");
    }

    private static FieldLabels selectableByObject() {
        FieldLabels labels = FieldLabels.own();
        for (String field : referenceFields()) {
            labels = labels.plain("involvedObject." + field);
        }
        return labels;
    }

    @Override
    public KindRules rules() {
        return new EventRules("involvedObject", "message", "reportingComponent");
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
    public List<String> checkName(String name) {
        return Names.pathSegment(name);
    }
}
