package io.kvorum.kinds.core;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;

import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The Secret kind. */
public final class Secret implements Kind {
    private static final FieldLabels FIELDS = FieldLabels.own().plain("type");

    /** Moves {@code stringData} into {@code data}; the API never returns {@code stringData}. */
    @Override
    public void setDefaults(ObjectNode secret) {
        fill(secret, "type", "Opaque");
        JsonNode plain = secret.remove("stringData");
        if (plain != null && plain.isObject() && !plain.isEmpty()) {
            ObjectNode data = ensureObject(secret, "data");
            plain.properties().forEach(entry -> data.put(entry.getKey(), encoded(entry.getValue())));
        }
    }

    private static String encoded(JsonNode text) {
        return Base64.getEncoder().encodeToString(text.stringValue("").getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public KindRules rules() {
        return new SecretRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public FieldLabels selectableFields() {
        return FIELDS;
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name()
                        .text(Tree.text(row.object(), "type"))
                        .number(Tree.at(row.object(), "data").size())
                        .age(),
                Column.named(),
                Column.text("Type", "The type of the Secret."),
                Column.text("Data", "Number of data entries."),
                Column.age());
    }
}
