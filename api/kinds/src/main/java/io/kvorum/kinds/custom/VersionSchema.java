package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.schema.ObjectSchema;
import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The schema of one version of a CustomResourceDefinition. It is compiled on first use and may be discarded under memory pressure,
 * because most definitions have unused versions. Thread-safe.
 */
final class VersionSchema {
    /**
     * The compiled schema.
     *
     * @param written the schema as the definition declares it
     * @param kept declares the fields that are not pruned
     * @param schemas by name, in the catalogue's form
     */
    record Compiled(
            JsonNode written,
            JsonNode kept,
            boolean hasEmbedded,
            Map<String, ObjectSchema> schemas,
            StructuralRules rules) {
        void prune(ObjectNode object) {
            SchemaPruning.prune(kept, object, true);
        }

        void normalize(ObjectNode object) {
            prune(object);
            SchemaDefaults.fill(written, object);
        }
    }

    private final Supplier<Compiled> compiler;
    private volatile SoftReference<Compiled> held = new SoftReference<>(null);

    VersionSchema(Supplier<Compiled> compiler) {
        this.compiler = compiler;
    }

    Compiled get() {
        Compiled known = held.get();
        if (known == null) {
            known = compiler.get();
            held = new SoftReference<>(known);
        }
        return known;
    }
}
