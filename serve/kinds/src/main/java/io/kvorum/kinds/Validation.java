package io.kvorum.kinds;

import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apimachinery.validation.MetadataRules;
import io.kvorum.apimachinery.validation.Place;
import io.kvorum.apimachinery.validation.Problems;
import io.kvorum.apimachinery.validation.SchemaRules;
import java.util.List;
import java.util.function.BiConsumer;
import tools.jackson.databind.node.ObjectNode;

/** Checks objects that are about to be stored: metadata, schema, and the rules of their kind. Any thread. */
public final class Validation {
    private final SchemaRules schema;

    public Validation(Catalogue catalogue) {
        this.schema = new SchemaRules(catalogue);
    }

    /** What is wrong with a new object; empty when nothing is. */
    public List<Cause> create(ResourceType type, Kind kind, ObjectNode object) {
        Problems problems = new Problems();
        MetadataRules.check(type, object, kind::checkName, problems);
        kind.rules().checkNew(object, problems);
        checkContent(type, kind, object, problems);
        AddressNotation.check(kind, object, null, problems);
        kind.rules().checkExpressions(object, null, problems);
        return problems.causes();
    }

    /**
     * What is wrong with a changed object. A rule judges what changes: another release may have stored what breaks it, and all else
     * of that object must still be free to change.
     */
    public List<Cause> update(ResourceType type, Kind kind, ObjectNode object, ObjectNode before) {
        Problems problems = metadata(type, kind, object, before);
        if (!content(type, object).equals(content(type, before))) {
            kind.rules().checkChange(object, before, problems);
            checkFixedFields(kind, object, before, problems);
            addNew(object, before, (each, found) -> checkContent(type, kind, each, found), problems);
            AddressNotation.check(kind, object, before, problems);
            kind.rules().checkExpressions(object, before, problems);
        }
        return problems.causes();
    }

    private static Problems metadata(ResourceType type, Kind kind, ObjectNode object, ObjectNode before) {
        Problems problems = new Problems();
        addNew(object, before, (each, found) -> MetadataRules.check(type, each, kind::checkName, found), problems);
        MetadataRules.checkChange(object, before, problems);
        kind.rules().checkMetadataChange(object, before, problems);
        return problems;
    }

    private static void addNew(
            ObjectNode object, ObjectNode before, BiConsumer<ObjectNode, Problems> rules, Problems problems) {
        Problems found = new Problems();
        rules.accept(object, found);
        if (found.count() > 0) {
            Problems known = new Problems();
            rules.accept(before, known);
            found.removeAll(known);
        }
        problems.addAll(found);
    }

    /** A status without a URL of its own is content like any other. */
    private static ObjectNode content(ResourceType type, ObjectNode object) {
        ObjectNode content = Tree.object();
        content.setAll(object);
        content.remove(List.of("metadata", "kind", "apiVersion"));
        if (type.hasStatus()) {
            content.remove("status");
        }
        return content;
    }

    private static void checkFixedFields(Kind kind, ObjectNode object, ObjectNode before, Problems problems) {
        for (String field : kind.fixedFields()) {
            String[] path = field.split("\\.");
            problems.unchanged(new Place(field), Tree.at(object, path), Tree.at(before, path));
        }
    }

    /** What is wrong with an object of which a subresource has changed a part of the spec. */
    public List<Cause> updateOfSpec(
            ResourceType type, Kind kind, String subresource, ObjectNode object, ObjectNode before) {
        Problems problems = metadata(type, kind, object, before);
        kind.rules().checkPart(subresource, object, before, problems);
        addNew(object, before, (each, found) -> checkContent(type, kind, each, found), problems);
        kind.rules().checkExpressions(object, before, problems);
        return problems.causes();
    }

    /** What is wrong with an object of which only the status, and what metadata goes with it, has changed. */
    public List<Cause> updateOfStatus(ResourceType type, Kind kind, ObjectNode object, ObjectNode before) {
        Problems problems = metadata(type, kind, object, before);
        if (!Tree.at(object, "status").equals(Tree.at(before, "status"))) {
            kind.rules().checkStatusChange(object, before, problems);
            addNew(object, before, kind.rules()::checkStatus, problems);
            AddressNotation.check(kind, object, before, problems);
            kind.rules().checkExpressions(object, before, problems);
        }
        return problems.causes();
    }

    /** What is wrong with the metadata alone, for updates of another part with its own URL. */
    public List<Cause> updateOfPart(ResourceType type, Kind kind, ObjectNode object, ObjectNode before) {
        return metadata(type, kind, object, before).causes();
    }

    private void checkContent(ResourceType type, Kind kind, ObjectNode object, Problems problems) {
        schema.check(type.schema(), object, kind.isRequiredBySchema(), problems);
        kind.rules().check(object, problems);
    }
}
