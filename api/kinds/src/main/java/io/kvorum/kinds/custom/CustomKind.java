package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.ScalePaths;
import io.kvorum.kinds.Trait;
import io.kvorum.kinds.VersionConversion;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One version of a kind defined by a CustomResourceDefinition. Immutable. */
final class CustomKind implements Kind {
    private final VersionSchema schema;
    private final ScalePaths scale;
    private final TableLayout columns;
    private final FieldLabels fields;
    private final Optional<String> deprecation;
    private final Function<ResourceType, VersionConversion> conversion;

    private final @Nullable GroupVersionResource terminating;

    /**
     * @param version of the definition
     * @param terminating the resource if its definition is being deleted, otherwise null
     */
    CustomKind(
            ObjectNode version,
            VersionSchema schema,
            Optional<String> deprecation,
            Function<ResourceType, VersionConversion> conversion,
            @Nullable GroupVersionResource terminating) {
        this.terminating = terminating;
        this.deprecation = deprecation;
        this.conversion = conversion;

        this.schema = schema;
        this.scale = scale(Tree.at(version, "subresources", "scale"));
        this.columns = PrinterColumns.of(Tree.objects(version, "additionalPrinterColumns"));
        this.fields = fields(Tree.objects(version, "selectableFields"));
    }

    private static ScalePaths scale(JsonNode paths) {
        return new ScalePaths(
                path(Tree.text(paths, "specReplicasPath")),
                path(Tree.text(paths, "statusReplicasPath")),
                path(Tree.text(paths, "labelSelectorPath")));
    }

    /** Parses a path such as {@code .spec.replicas}, the only form allowed. */
    private static List<String> path(String jsonPath) {
        return jsonPath.isEmpty()
                ? List.of()
                : Arrays.asList(jsonPath.substring(1).split("\\."));
    }

    private static FieldLabels fields(List<ObjectNode> selectable) {
        if (selectable.isEmpty()) {
            return FieldLabels.METADATA;
        }
        FieldLabels labels = FieldLabels.own();
        for (ObjectNode each : selectable) {
            labels = labels.plain(Tree.text(each, "jsonPath").substring(1));
        }
        return labels;
    }

    @Override
    public void setDefaults(ObjectNode object) {
        VersionSchema.Compiled compiled = schema.get();
        if (compiled.hasEmbedded()) {
            EmbeddedResources.requireTypes(compiled.written(), Field.root(object, new ValidationErrors()));
        }
        compiled.normalize(object);
    }

    /**
     * Rejects the object if its definition is terminating. Otherwise applies the default status, if the schema has one, because the
     * status in a create request is dropped.
     */
    @Override
    public void prepareCreate(ObjectNode object) {
        if (terminating != null) {
            throw ApiException.forbidden(
                    terminating,
                    Tree.text(object, "metadata", "name"),
                    "create not allowed while custom resource definition is terminating");
        }
        JsonNode written = schema.get().written();
        if (Tree.has(written, "properties", "status", "default")) {
            SchemaDefaults.fill(written, object);
        }
    }

    @Override
    public Optional<String> deprecation() {
        return deprecation;
    }

    @Override
    public KindRules rules() {
        return schema.get().rules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.NEEDS_VERSION_TO_UPDATE, Trait.NAMED_IN_LISTS);
    }

    @Override
    public boolean takesStrategicMerge() {
        return false;
    }

    @Override
    public ScalePaths scale() {
        return scale;
    }

    @Override
    public TableLayout columns() {
        return columns;
    }

    @Override
    public FieldLabels selectableFields() {
        return fields;
    }

    @Override
    public VersionConversion conversion(ResourceType type) {
        return conversion.apply(type);
    }
}
