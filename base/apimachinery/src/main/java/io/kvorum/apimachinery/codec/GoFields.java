package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.type.BuiltInCatalogue;
import io.kvorum.apimachinery.type.Catalogue;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The fields of the built-in types as upstream's Go structs hold them, from the catalogue and go-fields.txt. Thread-safe. */
final class GoFields {
    private static final String TABLE = "go-fields.txt";
    static final GoFields BUILT_IN = new GoFields(BuiltInCatalogue.load());

    /**
     * One field of a struct.
     *
     * @param isPointer whether the zero value differs from an absent field
     * @param isAlwaysWritten whether the JSON form has the field even if it is empty
     */
    record Field(String name, FieldType type, boolean isPointer, boolean isAlwaysWritten) {}

    /** The fields of one type. */
    record Struct(String name, Map<String, Field> fields, List<Field> alwaysWritten, List<String> alwaysWrittenNames) {}

    private final Catalogue catalogue;
    private final Map<String, String> lines = read();
    private final Map<String, Struct> structs = new ConcurrentHashMap<>();

    private GoFields(Catalogue catalogue) {
        this.catalogue = catalogue;
    }

    /** Returns null for a schema that is no Go struct upstream, such as that of a custom resource. */
    @Nullable
    Struct struct(String schema) {
        Struct known = structs.get(schema);
        if (known != null || !schema.startsWith("io.k8s.")) {
            return known;
        }
        return catalogue
                .schema(schema)
                .map(found -> structs.computeIfAbsent(schema, _ -> struct(found)))
                .orElse(null);
    }

    boolean isAlwaysWritten(String schema, String name) {
        Struct struct = struct(schema);
        Field field = struct == null ? null : struct.fields().get(name);
        return field != null && field.isAlwaysWritten();
    }

    private Struct struct(ObjectSchema schema) {
        List<String> words = List.of(lines.getOrDefault(schema.name(), "").split(" "));
        Map<String, Field> fields = new HashMap<>();
        List<Field> alwaysWritten = new ArrayList<>();
        for (ObjectSchema.Field each : schema.fields()) {
            String name = each.name();
            boolean isNullWhenAbsent = words.contains("*" + name + "!");
            Field field = new Field(
                    name,
                    each.type(),
                    isNullWhenAbsent || words.contains("*" + name),
                    isNullWhenAbsent || words.contains(name + "!"));
            fields.put(name, field);
            if (field.isAlwaysWritten()) {
                alwaysWritten.add(field);
            }
        }
        return new Struct(
                schema.name(),
                fields,
                List.copyOf(alwaysWritten),
                alwaysWritten.stream().map(Field::name).toList());
    }

    private static Map<String, String> read() {
        try (InputStream in = GoFields.class.getResourceAsStream(TABLE)) {
            if (in == null) {
                throw new IOException("the resource is not on the class path");
            }
            Map<String, String> lines = new HashMap<>();
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                int space = line.indexOf(' ');
                if (space > 0 && !line.startsWith("#")) {
                    lines.put(line.substring(0, space), line.substring(space + 1));
                }
            }
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot read %s: %s; the installation is corrupt, reinstall Kvorum"
                            .formatted(TABLE, e.getMessage()),
                    e);
        }
    }
}
