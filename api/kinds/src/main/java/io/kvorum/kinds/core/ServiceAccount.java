package io.kvorum.kinds.core;

import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The ServiceAccount kind. */
public final class ServiceAccount implements Kind {
    private static final String ENFORCE_SECRETS = "kubernetes.io/enforce-mountable-secrets";

    @Override
    public KindRules rules() {
        return new KindRules() {
            @Override
            public void check(ObjectNode object, ValidationErrors problems) {}

            @Override
            public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
                if (enforcesSecrets(object) && (before == null || !enforcesSecrets(before))) {
                    warnings.add(
                            "metadata.annotations[" + ENFORCE_SECRETS
                                    + "]: deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets");
                }
            }
        };
    }

    private static boolean enforcesSecrets(ObjectNode account) {
        return Tree.has(account, "metadata", "annotations", ENFORCE_SECRETS);
    }

    /** Keeps only the name of each Secret reference. */
    @Override
    public void prepareCreate(ObjectNode object) {
        Tree.objects(object, "secrets").forEach(reference -> reference.retain("name"));
    }

    @Override
    public void prepareUpdate(ObjectNode next, ObjectNode old) {
        prepareCreate(next);
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name()
                        .number(Tree.list(row.object(), "secrets").size())
                        .age(),
                Column.named(),
                Column.number("Secrets", "Number of mountable Secrets."),
                Column.age());
    }
}
