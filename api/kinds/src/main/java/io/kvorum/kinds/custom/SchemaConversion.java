package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.kinds.VersionConversion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Applies the current schemas around the conversion of a custom resource. A stored object is read with the defaults of the version
 * that it is stored in, and each version keeps only the fields that it declares. Thread-safe.
 *
 * @param schemas of all versions, by name
 * @param currentFrom the first store revision from which objects are known to conform to the current schemas
 */
record SchemaConversion(VersionConversion versions, Map<String, VersionSchema> schemas, long currentFrom)
        implements VersionConversion {
    @Override
    public boolean isRemote() {
        return versions.isRemote();
    }

    @Override
    public boolean isOutdated(long revision) {
        return revision < currentFrom;
    }

    @Override
    public ObjectNode served(ObjectNode stored) {
        return served(List.of(stored)).getFirst();
    }

    @Override
    public List<ObjectNode> served(List<ObjectNode> stored) {
        for (ObjectNode object : stored) {
            schemaOf(object).ifPresent(schema -> schema.normalize(object));
        }
        List<ObjectNode> served = versions.served(stored);
        served.forEach(this::prune);
        return served;
    }

    @Override
    public ObjectNode stored(ObjectNode served) {
        ObjectNode converted = versions.stored(served);
        if (converted.path("apiVersion").equals(served.path("apiVersion"))) {
            return converted;
        }
        ObjectNode stored = converted.deepCopy();
        schemaOf(stored).ifPresent(schema -> schema.normalize(stored));
        return stored;
    }

    private void prune(ObjectNode object) {
        schemaOf(object).ifPresent(schema -> schema.prune(object));
    }

    /** Returns the compiled schema of the object's version; empty for a version that the definition no longer has. */
    private Optional<VersionSchema.Compiled> schemaOf(ObjectNode object) {
        String apiVersion = Tree.text(object, "apiVersion");
        return Optional.ofNullable(schemas.get(apiVersion.substring(apiVersion.indexOf('/') + 1)))
                .map(VersionSchema::get);
    }
}
