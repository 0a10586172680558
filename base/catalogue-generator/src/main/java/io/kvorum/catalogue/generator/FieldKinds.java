package io.kvorum.catalogue.generator;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.kvorum.model.FieldKind;
import java.util.Map;

/** Finds the encoding of a protobuf field. Stateless. */
final class FieldKinds {
    private static final String META = "k8s.io.apimachinery.pkg.apis.meta.v1.";
    private static final String EXTENSIONS = "k8s.io.apiextensions_apiserver.pkg.apis.apiextensions.v1.";

    /** Messages whose JSON form is not an object of their fields. */
    private static final Map<String, FieldKind> SPECIAL = Map.ofEntries(
            Map.entry(META + "Time", FieldKind.TIME),
            Map.entry(META + "MicroTime", FieldKind.MICRO_TIME),
            Map.entry(META + "FieldsV1", FieldKind.RAW_JSON),
            Map.entry("k8s.io.apimachinery.pkg.api.resource.Quantity", FieldKind.QUANTITY),
            Map.entry("k8s.io.apimachinery.pkg.util.intstr.IntOrString", FieldKind.INT_OR_STRING),
            Map.entry("k8s.io.apimachinery.pkg.runtime.RawExtension", FieldKind.RAW_JSON),
            Map.entry(EXTENSIONS + "JSON", FieldKind.RAW_JSON),
            Map.entry(EXTENSIONS + "JSONSchemaPropsOrArray", FieldKind.SCHEMA_OR_SCHEMAS),
            Map.entry(EXTENSIONS + "JSONSchemaPropsOrBool", FieldKind.SCHEMA_OR_FLAG),
            Map.entry(EXTENSIONS + "JSONSchemaPropsOrStringArray", FieldKind.SCHEMA_OR_TEXTS),
            Map.entry(META + "Verbs", FieldKind.TEXTS),
            Map.entry("k8s.io.api.authentication.v1.ExtraValue", FieldKind.TEXTS),
            Map.entry("k8s.io.api.authorization.v1.ExtraValue", FieldKind.TEXTS),
            Map.entry("k8s.io.api.certificates.v1.ExtraValue", FieldKind.TEXTS));

    private FieldKinds() {}

    static FieldKind of(FieldDescriptor field) {
        return switch (field.getType()) {
            case STRING -> FieldKind.STRING;
            case BOOL -> FieldKind.BOOLEAN;
            case INT32, INT64 -> FieldKind.WHOLE_NUMBER;
            case DOUBLE -> FieldKind.DOUBLE;
            case BYTES -> FieldKind.BYTES;
            case MESSAGE -> of(field.getMessageType());
            case FLOAT, UINT64, UINT32, FIXED64, FIXED32, SFIXED32, SFIXED64, SINT32, SINT64, ENUM, GROUP ->
                throw new IllegalStateException(
                        "%s has a type that the protobuf codec does not support; add it to the codec"
                                .formatted(field.getFullName()));
        };
    }

    static FieldKind of(Descriptor message) {
        if (message.getFullName().equals(META + "Duration")) {
            throw new IllegalStateException(
                    "the protobuf codec does not support Duration fields; add them to the codec");
        }
        return SPECIAL.getOrDefault(message.getFullName(), FieldKind.MESSAGE);
    }
}
