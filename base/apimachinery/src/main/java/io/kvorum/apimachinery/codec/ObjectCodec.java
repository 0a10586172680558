package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.protobuf.MalformedProtobuf;
import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.schema.ObjectSchema.Keeps;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Decodes request bodies into objects of their type, and encodes objects. Thread-safe. */
public final class ObjectCodec {
    private static final int SUMMARY_BYTES = 30;

    private final Catalogue catalogue;
    private final Limits limits;
    private final JsonReader json;
    private final YamlReader yaml;

    public ObjectCodec(Catalogue catalogue, Limits limits) {
        this.catalogue = catalogue;
        this.limits = limits;
        this.json = new JsonReader(limits);
        this.yaml = new YamlReader(limits);
    }

    /**
     * Decodes a body: drops unknown fields, canonicalizes scalars, and fills in {@code apiVersion} and {@code kind}.
     *
     * @throws ApiException 400 if it is not an object of the target type or fails strict validation; 413 if it is too large
     */
    public Decoded decode(byte[] body, Encoding encoding, DecodeTarget target, FieldValidation validation) {
        if (encoding == Encoding.PROTOBUF) {
            ObjectNode object = protobuf(body, target);
            return conform(object, target, validation, List.of());
        }
        Document document = document(body, encoding, target);
        JsonNode root = document.root().isNull() ? Tree.object() : document.root();
        if (!(root instanceof ObjectNode object)) {
            throw unrecognized(
                    body,
                    target,
                    "couldn't get version/kind; json parse error: json: cannot unmarshal %s into Go value of type struct"
                            .formatted(TypeMismatch.word(document.root())));
        }
        requireIdentityOfCustomResource(object, body, target);
        identify(object, target);
        List<String> problems = new ArrayList<>();
        document.duplicates().forEach(path -> problems.add("duplicate field \"" + path + "\""));
        return conform(object, target, validation, problems);
    }

    /**
     * Makes a tree, such as a patched object, conform to its type in place.
     *
     * @throws ApiException 400 as {@link #decode}
     */
    public Decoded conform(ObjectNode object, DecodeTarget target, FieldValidation validation) {
        identify(object, target);
        return conform(object, target, validation, List.of());
    }

    private ObjectNode protobuf(byte[] body, DecodeTarget target) {
        ProtobufCodec protobuf = ProtobufCodec.builtIn();
        if (!protobuf.knows(target.schema())) {
            throw Negotiation.onlyText();
        }
        rejectTooLarge(body);
        try {
            ProtobufCodec.Identity identity = ProtobufCodec.identity(body);
            checkIdentity(identity.apiVersion(), identity.kind(), target);
            ObjectNode object = protobuf.decode(body, target.schema());
            identify(object, target);
            return object;
        } catch (MalformedProtobuf e) {
            throw unrecognized(body, target, e.problem());
        }
    }

    private void rejectTooLarge(byte[] body) {
        if (body.length > limits.maxBytes()) {
            throw ApiException.bodyTooLarge(limits.maxBytes());
        }
    }

    private Document document(byte[] body, Encoding encoding, DecodeTarget target) {
        rejectTooLarge(body);
        try {
            return encoding == Encoding.YAML ? yaml.read(body) : json.read(body);
        } catch (Document.Unreadable e) {
            throw unrecognized(body, target, "couldn't get version/kind; json parse error: " + e.getMessage());
        }
    }

    private static ApiException unrecognized(byte[] body, DecodeTarget target, String why) {
        return ApiException.badRequest("the object provided is unrecognized (must be of type %s): %s (%s)"
                .formatted(target.kind().kind(), why, summary(body)));
    }

    private static String summary(byte[] body) {
        if (body.length == 0) {
            return "<empty>";
        }
        int shown = Math.min(body.length, SUMMARY_BYTES);
        String start = body[0] == '{'
                ? new String(body, 0, shown, StandardCharsets.UTF_8)
                : HexFormat.of().formatHex(body, 0, shown);
        return shown < body.length ? start + " ..." : start;
    }

    /** Requires a custom resource to state its kind and apiVersion. Only built-in types get them from the URL. */
    private void requireIdentityOfCustomResource(ObjectNode object, byte[] body, DecodeTarget target) {
        boolean isCustom = catalogue
                .schema(target.schema())
                .filter(schema -> schema.keeps() != Keeps.VALUES)
                .isPresent();
        for (String field : List.of("kind", "apiVersion")) {
            if (isCustom && Tree.text(object, field).isEmpty()) {
                throw unrecognized(
                        body, target, "Object '%s' is missing".formatted(field.equals("kind") ? "Kind" : field));
            }
        }
    }

    /** Checks apiVersion and kind against what was expected, and fills them in where the client left them out. */
    private static void identify(ObjectNode object, DecodeTarget target) {
        checkIdentity(Tree.text(object, "apiVersion"), Tree.text(object, "kind"), target);
        Tree.fill(object, "apiVersion", target.kind().groupVersion().apiVersion());
        Tree.fill(object, "kind", target.kind().kind());
    }

    private static void checkIdentity(String apiVersion, String kind, DecodeTarget target) {
        String expectedVersion = target.kind().groupVersion().apiVersion();
        if (!kind.isEmpty() && !kind.equals(target.kind().kind())) {
            throw wrongKind(apiVersion, kind, target);
        }
        if (!target.takesAnyVersion() && !apiVersion.isEmpty() && !apiVersion.equals(expectedVersion)) {
            throw ApiException.badRequest(
                    "the API version in the data (%s) does not match the expected API version (%s)"
                            .formatted(apiVersion, expectedVersion));
        }
    }

    private static ApiException wrongKind(String apiVersion, String kind, DecodeTarget target) {
        GroupVersion version = GroupVersion.parse(apiVersion);
        return ApiException.badRequest(
                "%s in version \"%s\" cannot be handled as a %s: converting (%s.%s) to (%s.%s): unknown conversion"
                        .formatted(
                                kind,
                                version.version(),
                                target.kind().kind(),
                                version.version(),
                                kind,
                                target.kind().version(),
                                target.kind().kind()));
    }

    private Decoded conform(
            ObjectNode object, DecodeTarget target, FieldValidation validation, List<String> duplicates) {
        SchemaCoercion conformer = new SchemaCoercion(catalogue);
        try {
            conformer.conform(object, target.schema());
        } catch (TypeMismatch e) {
            throw cannotBeHandled(target, e.problem());
        }
        List<String> problems = new ArrayList<>();
        conformer.unknownFields().forEach(path -> problems.add("unknown field \"" + path + "\""));
        problems.addAll(duplicates);
        return switch (validation) {
            case IGNORE -> new Decoded(object, List.of());
            case WARN -> new Decoded(object, problems);
            case STRICT -> {
                if (!problems.isEmpty()) {
                    throw cannotBeHandled(target, "strict decoding error: " + String.join(", ", problems));
                }
                yield new Decoded(object, List.of());
            }
        };
    }

    private static ApiException cannotBeHandled(DecodeTarget target, String why) {
        return ApiException.badRequest("%s in version \"%s\" cannot be handled as a %s: %s"
                .formatted(
                        target.kind().kind(),
                        target.kind().version(),
                        target.kind().kind(),
                        why));
    }
}
