package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.kinds.AddressField;
import io.kvorum.kinds.Kind;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A kind whose objects hold a pod spec. It drops the fields whose feature gates are off by default, as upstream does. */
public interface PodSpecKind extends Kind {
    /** Returns the dotted path of the pod spec. */
    default String podSpecPath() {
        return "spec.template.spec";
    }

    @Override
    default List<AddressField> addressFields() {
        return PodSpecRules.addressFields(podSpecPath());
    }

    @Override
    default void prepareCreate(ObjectNode object) {
        dropDisabledFields(object, Tree.object());
    }

    /**
     * Drops the fields whose feature gates are off. An object that was stored with such a field may keep the field, because removing it
     * would replace the object's pods.
     */
    @Override
    default void prepareUpdate(ObjectNode next, ObjectNode old) {
        dropDisabledFields(next, old);
    }

    private void dropDisabledFields(ObjectNode next, ObjectNode old) {
        String[] path = podSpecPath().split("\\.");
        JsonNode stored = Tree.at(old, path);
        Tree.objectAt(next, path).ifPresent(spec -> {
            if (!Tree.has(stored, "schedulingGroup")) {
                spec.remove("schedulingGroup");
            }
            if (lifecycles(stored).noneMatch(lifecycle -> Tree.has(lifecycle, "stopSignal"))) {
                lifecycles(spec).forEach(lifecycle -> lifecycle.remove("stopSignal"));
            }
        });
    }

    private static Stream<ObjectNode> lifecycles(JsonNode spec) {
        return Stream.of("initContainers", "containers")
                .flatMap(list -> Tree.list(spec, list).stream())
                .flatMap(container -> Tree.objectAt(container, "lifecycle").stream());
    }
}
