package io.kvorum.kinds.core.event;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** The rules that both Event APIs share. Causes use the core group's field names, except for the reporting controller. */
public record EventRules(String referenceField, String messageField, String controllerField) implements KindRules {
    private static final int MAX_WORD_BYTES = 128;
    private static final int MAX_MESSAGE_BYTES = 1024;

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field event = Field.root(object, problems);
        String namespace = Tree.text(object, "metadata", "namespace");
        Field involved = event.get(referenceField, "namespace").reportedAt("involvedObject.namespace");
        boolean hasEventTime = !event.get("eventTime").isEmpty();
        boolean fits = involved.isEmpty()
                ? namespace.equals("default") || (hasEventTime && namespace.equals("kube-system"))
                : hasEventTime || involved.is(namespace);
        if (!fits) {
            involved.invalid("does not match event.namespace");
        }
        if (hasEventTime) {
            event.get(controllerField).require();
            event.get(controllerField).check(Names::qualified);
            for (String name : List.of("reportingInstance", "action", "reason")) {
                event.get(name).require();
                limit(event.get(name), MAX_WORD_BYTES);
            }
            limit(event.get(messageField).reportedAt("message"), MAX_MESSAGE_BYTES);
        }
    }

    private static void limit(Field field, int maxBytes) {
        if (field.text().getBytes(StandardCharsets.UTF_8).length > maxBytes) {
            field.problems().invalid(field.place(), "", "can have at most " + maxBytes + " characters");
        }
    }
}
