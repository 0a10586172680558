package io.kvorum.kinds.core;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Namespaces. Each carries its name as a label, and stays Terminating until its content is deleted. */
public final class Namespace implements Kind {
    private static final FieldLabels FIELDS = FieldLabels.own()
            .plain("status.phase")
            .from("name", "", "metadata.name")
            .without("metadata.namespace");
    private static final String FINALIZER = "kubernetes";
    private static final String NAME_LABEL = "kubernetes.io/metadata.name";

    /** Adds the name as a label, so that namespace selectors can match it. */
    @Override
    public void setDefaults(ObjectNode namespace) {
        String name = Tree.text(namespace, "metadata", "name");
        if (!name.isEmpty()) {
            ensureObject(ensureObject(namespace, "metadata"), "labels").put(NAME_LABEL, name);
        }
        Tree.fill(ensureObject(namespace, "status"), "phase", "Active");
    }

    @Override
    public KindRules rules() {
        return new NamespaceRules();
    }

    @Override
    public List<String> checkName(String name) {
        return Names.dns1123Label(name);
    }

    @Override
    public FieldLabels selectableFields() {
        return FIELDS;
    }

    @Override
    public void prepareCreate(ObjectNode object) {
        ArrayNode finalizers = object.withObjectProperty("spec").withArrayProperty("finalizers");
        boolean isThere = false;
        for (JsonNode each : finalizers) {
            isThere |= each.asString("").equals(FINALIZER);
        }
        if (!isThere) {
            finalizers.add(FINALIZER);
        }
        object.putObject("status").put("phase", "Active");
        setDefaults(object); // a generated name is not available earlier
    }

    /** Finalizers are changed only through the {@code finalize} subresource. */
    @Override
    public void prepareUpdate(ObjectNode next, ObjectNode old) {
        JsonNode finalizers = old.path("spec").path("finalizers");
        if (finalizers.isMissingNode()) {
            next.withObjectProperty("spec").remove("finalizers");
        } else {
            next.withObjectProperty("spec").set("finalizers", finalizers);
        }
    }

    @Override
    public void markDeleted(ObjectNode object, Instant now) {
        object.withObjectProperty("status").put("phase", "Terminating");
    }

    @Override
    public boolean isHeld(ObjectNode object) {
        return !object.path("spec").path("finalizers").isEmpty();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                row -> row.name()
                        .text(Tree.text(row.object(), "status", "phase"))
                        .age(),
                Column.named(),
                Column.text("Status", "Active or Terminating."),
                Column.age());
    }
}
