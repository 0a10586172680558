package io.kvorum.kinds.node;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.MetadataRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.DeprecatedNodeLabels;
import io.kvorum.kinds.pod.ResourceRules;
import io.kvorum.kinds.pod.SchedulingRules;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Validates RuntimeClasses. */
final class RuntimeClassRules implements KindRules {
    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field runtimeClass = Field.root(object, problems);
        runtimeClass.get("handler").check(Names::dns1123Label);
        // Upstream validates and reports the overhead as the limits of a container.
        runtimeClass
                .get("overhead", "podFixed")
                .ifPresent(overhead -> ResourceRules.check(
                        Tree.object().set("limits", overhead.value()), ValidationPath.of("overhead"), problems));
        MetadataRules.labels(runtimeClass.get("scheduling", "nodeSelector"));
        Field tolerations = runtimeClass.get("scheduling", "tolerations");
        SchedulingRules.tolerations(tolerations.value(), tolerations.place().field("tolerations"), problems);
        Set<List<String>> seen = new HashSet<>();
        for (Field toleration : tolerations.items()) {
            if (!seen.add(Stream.of("key", "operator", "value", "effect")
                    .map(name -> toleration.get(name).text())
                    .toList())) {
                toleration.duplicate();
            }
        }
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        for (String label : Tree.at(object, "scheduling", "nodeSelector").propertyNames()) {
            DeprecatedNodeLabels.warn(ValidationPath.of("scheduling", "nodeSelector"), label, warnings);
        }
    }
}
