package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.kinds.pod.volume.DownwardApiRules;
import io.kvorum.kinds.pod.volume.Paths;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Validates a container's environment variables and their sources. Stateless. */
final class EnvironmentRules {
    private static final String ONLY_ONE = "may not have more than one field specified at a time";

    private EnvironmentRules() {}

    /** @param volumes the pod's valid volumes by name */
    static void check(Field container, Map<String, Field> volumes) {
        for (Field variable : container.get("env").items()) {
            variable.get("name").requireAndCheck(Names::envVar);
            variable.get("valueFrom").ifPresent(from -> valueFrom(from, variable.get("value"), volumes));
        }
        Field sources = container.get("envFrom");
        sources.items().forEach(source -> envFrom(source, sources));
    }

    private static void valueFrom(Field from, Field value, Map<String, Field> volumes) {
        from.get("fieldRef").ifPresent(DownwardApiRules::environmentField);
        from.get("resourceFieldRef").ifPresent(reference -> DownwardApiRules.resource(reference, false));
        from.get("configMapKeyRef").ifPresent(EnvironmentRules::key);
        from.get("secretKeyRef").ifPresent(EnvironmentRules::key);
        from.get("fileKeyRef").ifPresent(reference -> fileKey(reference, volumes));
        if (from.isEmpty()) {
            reject(
                    from,
                    "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`");
        } else if (!value.isEmpty()) {
            reject(from, "may not be specified when `value` is not empty");
        } else if (from.size() > 1) {
            reject(from, ONLY_ONE);
        }
    }

    private static void key(Field reference) {
        reference.get("name").check(Names::dns1123Subdomain);
        reference.get("key").requireAndCheck(Names::configKey);
    }

    private static void fileKey(Field reference, Map<String, Field> volumes) {
        reference.get("key").requireAndCheck(Names::envVar);
        reference.get("path").require();
        Paths.noBacksteps(reference.get("path"));
        Field name = reference.get("volumeName");
        Field volume = volumes.get(name.text());
        if (name.require() && volume == null) {
            name.problems().notFound(name.place(), name.text());
        } else if (volume != null && !volume.get("emptyDir").isPresent()) {
            name.invalid("referenced volume must be of type emptyDir");
        }
    }

    private static void envFrom(Field source, Field list) {
        source.get("prefix").checkUnlessEmpty(Names::envVar);
        List<Field> references = Stream.of("configMapRef", "secretRef")
                .map(source::get)
                .filter(Field::isPresent)
                .toList();
        // Upstream validates these names as prefixes, which may end with a hyphen.
        references.forEach(reference -> reference
                .get("name")
                .requireAndCheck(name -> Names.dns1123Subdomain(name.replaceFirst("(?<=.)-$", "a"))));
        if (references.size() != 1) {
            reject(list, references.isEmpty() ? "must specify one of: `configMapRef` or `secretRef`" : ONLY_ONE);
        }
    }

    private static void reject(Field field, String why) {
        field.problems().invalid(field.place(), "", why);
    }
}
