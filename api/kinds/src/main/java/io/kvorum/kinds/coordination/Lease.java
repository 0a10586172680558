package io.kvorum.kinds.coordination;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The Lease kind. */
public final class Lease implements Kind {
    private static final ValidationPath SPEC = ValidationPath.of("spec");

    @Override
    public KindRules rules() {
        return Lease::check;
    }

    /** Drops the fields of coordinated leader election, whose feature gate is off by default. */
    @Override
    public void prepareCreate(ObjectNode object) {
        prepareUpdate(object, Tree.object());
    }

    @Override
    public void prepareUpdate(ObjectNode next, ObjectNode old) {
        for (String field : List.of("strategy", "preferredHolder")) {
            if (!Tree.has(old, "spec", field)) {
                Tree.objectAt(next, "spec").ifPresent(spec -> spec.remove(field));
            }
        }
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(
                Trait.VALIDATED_BY_RULES,
                Trait.WITHOUT_GENERATION,
                Trait.CREATED_BY_UPDATE,
                Trait.NEEDS_VERSION_TO_UPDATE);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name()
                        .text(Tree.text(row.object(), "spec", "holderIdentity"))
                        .age(),
                Column.named(),
                Column.text("Holder", "The identity of the lease holder."),
                Column.age());
    }

    private static void check(ObjectNode object, ValidationErrors problems) {
        JsonNode spec = Tree.at(object, "spec");
        if (Tree.has(spec, "leaseDurationSeconds") && Tree.number(spec, "leaseDurationSeconds") <= 0) {
            problems.invalid(
                    SPEC.field("leaseDurationSeconds"),
                    Tree.number(spec, "leaseDurationSeconds"),
                    "must be greater than 0");
        }
        problems.notNegative(SPEC, spec, "leaseTransitions");
    }
}
