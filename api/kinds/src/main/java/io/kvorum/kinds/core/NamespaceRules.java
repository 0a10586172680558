package io.kvorum.kinds.core;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.MetadataRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Validates Namespaces. */
final class NamespaceRules implements KindRules {
    @Override
    public void check(ObjectNode object, ValidationErrors problems) {}

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        Field finalizers = Field.root(object, problems).get("spec", "finalizers");
        finalizers.items().forEach(each -> finalizer(each.reportedAt(finalizers)));
    }

    /**
     * Validates a change of the Namespace's finalizers. Runs for every subresource, including {@code finalize}, the only one that can
     * change these finalizers.
     */
    @Override
    public void checkMetadataChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        List<String> stored = Tree.texts(before, "spec", "finalizers");
        Field.root(object, problems).get("spec", "finalizers").items().stream()
                .filter(each -> !stored.contains(each.text()))
                .forEach(NamespaceRules::finalizer);
    }

    private static void finalizer(Field finalizer) {
        finalizer.check(Names::qualified);
        MetadataRules.finalizerDomain(finalizer);
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        Field phase = Field.root(object, problems).get("status", "phase").reportedAt("status.Phase");
        if (!Tree.has(object, "metadata", "deletionTimestamp")) {
            if (!phase.is("Active")) {
                phase.invalid("may only be 'Active' if `deletionTimestamp` is empty");
            }
        } else if (!phase.is("Terminating")) {
            phase.invalid("may only be 'Terminating' if `deletionTimestamp` is not empty");
        }
    }
}
