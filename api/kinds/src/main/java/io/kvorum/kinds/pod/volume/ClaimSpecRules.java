package io.kvorum.kinds.pod.volume;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.MetadataRules;
import io.kvorum.apimachinery.validation.SelectorRules;
import io.kvorum.model.Quantity;
import java.util.List;
import java.util.stream.Stream;

/** Validates the spec of a PersistentVolumeClaim, also in ephemeral volumes and StatefulSets. Stateless. */
public final class ClaimSpecRules {
    private static final List<String> ACCESS_MODES =
            List.of("ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod");

    private ClaimSpecRules() {}

    public static void check(Field spec) {
        if (spec.get("accessModes").isEmpty()) {
            spec.get("accessModes").required("at least 1 access mode is required");
        }
        accessModes(spec.get("accessModes"));
        SelectorRules.labels(spec.get("selector"));
        Field storage = spec.get("resources", "requests", "storage")
                .reportedAt(spec.get("resources").key("storage"));
        if (storage.require() && Quantity.parse(storage.text()).amount().signum() <= 0) {
            storage.invalid("must be greater than zero");
        }
        spec.get("storageClassName").checkUnlessEmpty(Names::dns1123Subdomain);
        spec.get("volumeAttributesClassName").checkUnlessEmpty(Names::dns1123Subdomain);
        spec.get("volumeMode").oneOfIfPresent(List.of("Block", "Filesystem"));
        dataSources(spec);
    }

    public static void accessModes(Field modes) {
        modes.items().forEach(mode -> mode.reportedAt(modes).oneOf(ACCESS_MODES));
        List<String> given = modes.texts();
        if (given.contains("ReadWriteOncePod")
                && ACCESS_MODES.stream().filter(given::contains).count() > 1) {
            modes.forbidden("may not use ReadWriteOncePod with other access modes");
        }
    }

    private static void dataSources(Field spec) {
        Field source = spec.get("dataSource");
        Field reference = spec.get("dataSourceRef");
        source.ifPresent(ClaimSpecRules::dataSource);
        reference.ifPresent(ClaimSpecRules::dataSource);
        if (!source.isPresent() || !reference.isPresent()) {
            return;
        }
        if (!reference.get("namespace").isEmpty()) {
            source.reportedAt(spec).invalid("may not be specified when dataSourceRef.namespace is specified");
        } else if (Stream.of("apiGroup", "kind", "name")
                .anyMatch(each ->
                        !source.get(each).value().equals(reference.get(each).value()))) {
            source.reportedAt(spec).invalid("must match dataSourceRef");
        }
    }

    private static void dataSource(Field source) {
        source.get("name").require();
        source.get("kind").require();
        source.get("apiGroup").checkUnlessEmpty(Names::dns1123Subdomain);
        source.get("namespace").checkUnlessEmpty(Names::dns1123Label);
        if (source.get("apiGroup").isEmpty() && !source.get("kind").is("PersistentVolumeClaim")) {
            source.get("kind")
                    .reportedAt(source)
                    .invalid("must be 'PersistentVolumeClaim' when referencing the default apiGroup");
        }
    }

    /** Validates the template of an ephemeral volume, whose metadata may hold only labels and annotations. */
    static void template(Field template) {
        Field metadata = template.get("metadata");
        MetadataRules.labels(metadata.get("labels"));
        Field annotations = metadata.get("annotations");
        MetadataRules.annotations(annotations.place(), Tree.textMap(annotations.value()), template.problems());
        for (String name : metadata.value().propertyNames()) {
            if (!name.equals("labels")
                    && !name.equals("annotations")
                    && metadata.get(name).isPresent()) {
                metadata.get(name.equals("uid") ? "uID" : name).forbidden("cannot be set");
            }
        }
        check(template.get("spec"));
    }
}
