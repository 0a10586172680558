package io.kvorum.kinds.storage;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.DeprecatedNodeLabels;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.pod.ResourceRules;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The CSIStorageCapacity kind. */
public final class CsiStorageCapacity implements Kind {
    @Override
    public KindRules rules() {
        return new Rules();
    }

    @Override
    public List<String> fixedFields() {
        return List.of("nodeTopology", "storageClassName");
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION, Trait.NEEDS_VERSION_TO_UPDATE);
    }

    private static final class Rules implements KindRules {
        @Override
        public void check(ObjectNode object, ValidationErrors problems) {
            Field capacity = Field.root(object, problems);
            SelectorRules.labels(capacity.get("nodeTopology"));
            capacity.get("storageClassName").check(Names::dns1123Subdomain);
            ResourceRules.notNegative(ValidationPath.of("capacity"), Tree.text(object, "capacity"), problems);
        }

        @Override
        public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
            DeprecatedNodeLabels.warnOfSelector(
                    Tree.at(object, "nodeTopology"), ValidationPath.of("nodeTopology"), warnings);
        }
    }
}
