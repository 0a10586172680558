package io.kvorum.kinds;

import io.kvorum.apimachinery.codec.DecodeTarget;
import io.kvorum.apimachinery.codec.Encoding;
import io.kvorum.apimachinery.codec.FieldValidation;
import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.ObjectCodec;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.ResourceType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Decodes test objects like a request body (JSON with single quotes, strict, with defaults) and returns their validation errors. */
final class ValidationFixture {
    static final Kinds KINDS = Samples.KINDS;
    private static final ObjectCodec CODEC = new ObjectCodec(KINDS, Limits.UPSTREAM);
    static final Validation VALIDATION = new Validation(KINDS);

    private ValidationFixture() {}

    static ResourceType type(String apiVersion, String plural) {
        return KINDS.resource(GroupVersion.parse(apiVersion).resource(plural)).orElseThrow();
    }

    static ObjectNode read(ResourceType type, String json) {
        ObjectNode object = CODEC.decode(
                        json.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        Encoding.JSON,
                        DecodeTarget.of(type),
                        FieldValidation.STRICT)
                .object();
        Defaults.apply(type, KINDS.of(type), object);
        if (type.kind().equals("Job")) {
            KINDS.of(type).prepareCreate(object); // generates the selector
        }
        return object;
    }

    static List<String> create(String apiVersion, String plural, String json) {
        ResourceType type = type(apiVersion, plural);
        return texts(VALIDATION.create(type, KINDS.of(type), read(type, json)));
    }

    static List<String> update(String apiVersion, String plural, String before, String after) {
        ResourceType type = type(apiVersion, plural);
        return texts(VALIDATION.update(type, KINDS.of(type), read(type, after), read(type, before)));
    }

    static List<String> texts(List<Cause> causes) {
        return causes.stream()
                .map(cause -> cause.field() + ": " + cause.message())
                .toList();
    }
}
