package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.apply.FieldOwnership;
import io.kvorum.apimachinery.codec.DecodeTarget;
import io.kvorum.apimachinery.codec.Decoded;
import io.kvorum.apimachinery.codec.FieldValidation;
import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.ObjectCodec;
import io.kvorum.apimachinery.codec.PatchReader;
import io.kvorum.apimachinery.patch.JsonPatch;
import io.kvorum.apimachinery.patch.MergePatch;
import io.kvorum.apimachinery.patch.Patch;
import io.kvorum.apimachinery.patch.PatchType;
import io.kvorum.apimachinery.patch.StrategicMergePatch;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.registry.Registry;
import io.kvorum.registry.request.Update;
import java.io.IOException;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Turns the body of a PATCH request into the change that it makes to an object. Thread-safe. */
final class Patches {
    private static final List<PatchType> ALL =
            List.of(PatchType.JSON, PatchType.MERGE, PatchType.STRATEGIC, PatchType.APPLY);
    private static final List<PatchType> WITHOUT_STRATEGIC = List.of(PatchType.JSON, PatchType.MERGE, PatchType.APPLY);
    private static final int MAX_SHOWN_CHARS = 1024;

    private final Registry registry;
    private final ObjectCodec codec;
    private final PatchReader reader = new PatchReader(Limits.UPSTREAM);

    Patches(Registry registry) {
        this.registry = registry;
        this.codec = new ObjectCodec(registry.kinds(), Limits.UPSTREAM);
    }

    /** @throws ApiException 415 if the Content-Type is not a patch type that this resource supports */
    static boolean isApply(ResourceRequest call) {
        return type(call) == PatchType.APPLY;
    }

    private static PatchType type(ResourceRequest call) {

        return PatchType.of(call.header("Content-Type"), call.kind().takesStrategicMerge() ? ALL : WITHOUT_STRATEGIC);
    }

    /** A JSON patch, merge patch or strategic merge patch of the target. */
    Update patch(ResourceRequest call, DecodeTarget target) throws IOException {
        byte[] text = RequestDecoder.read(call);
        WriteParameters.check(call);
        PatchReader.Body body = reader.json(text);
        JsonNode document = RequestDecoder.reserved(call, body.root());
        Patch patch = switch (type(call)) {
            case JSON -> JsonPatch.of(document);
            case STRATEGIC -> StrategicMergePatch.of(document, registry.kinds(), target.schema());
            case MERGE, APPLY -> new MergePatch(document);
        };
        List<String> duplicates = duplicates(call, body);
        if (call.fieldValidation() == FieldValidation.STRICT && !duplicates.isEmpty()) {
            throw invalid(document, "strict decoding error: " + String.join(", ", duplicates));
        }
        return current -> {
            ObjectNode patched = decode(call, patch, current, target);
            call.warn(duplicates);
            return checked(call, target, patched, current);
        };
    }

    private static List<String> duplicates(ResourceRequest call, PatchReader.Body body) {
        return call.fieldValidation() == FieldValidation.IGNORE
                ? List.of()
                : body.duplicates().stream()
                        .map(path -> "duplicate field \"" + path + "\"")
                        .toList();
    }

    private ObjectNode decode(ResourceRequest call, Patch patch, ObjectNode current, DecodeTarget target) {
        ObjectNode patched = patch.applyTo(current);
        if (patch instanceof StrategicMergePatch) {
            patched.remove(
                    List.of("apiVersion", "kind")); // a strategic merge patch cannot change the type of its target
        } else if (!Tree.has(patched, "apiVersion")) {
            throw ApiException.badRequest("the patched object has no apiVersion");
        }
        try {
            Decoded decoded = codec.conform(patched, target, call.fieldValidation());
            call.warn(decoded.warnings());
            return decoded.object();
        } catch (ApiException e) {
            throw e.status().code() == 400 ? invalid(patch.document(), problem(e)) : e;
        }
    }

    /** Returns the decoder's error message without its prefix, which refers to a whole object instead of a patch. */
    private static String problem(ApiException failure) {
        return failure.status().message().replaceFirst("^\\S+ in version \\S+ cannot be handled as a \\S+: ", "");
    }

    private static ApiException invalid(JsonNode patch, String problem) {
        String text = patch.toString();
        String shown = text.length() > MAX_SHOWN_CHARS ? text.substring(0, MAX_SHOWN_CHARS) + "..." : text;
        String message = "Invalid value: %s: %s".formatted(Tree.object().stringNode(shown), problem);
        return ApiException.invalid("", "", "", List.of(new Cause("FieldValueInvalid", message, "patch")));
    }

    /**
     * Checks the name and UID of a patched object. In a patch the UID is an ordinary immutable field, whereas in an update it is a
     * precondition. A patch with a stale resourceVersion is still rejected as a conflict.
     */
    private static ObjectNode checked(
            ResourceRequest call, DecodeTarget target, ObjectNode patched, ObjectNode current) {
        call.checkName(patched);
        String uid = Tree.text(patched, "metadata", "uid");
        if (uid.isEmpty() || uid.equals(Tree.text(current, "metadata", "uid"))) {
            return patched;
        }
        if (current.isEmpty()) {
            throw ApiException.conflict(
                    call.type().id(),
                    call.info().name(),
                    "uid mismatch: the provided object specified UID %s, and no existing object was found"
                            .formatted(uid));
        }
        String version = Tree.text(patched, "metadata", "resourceVersion");
        boolean isStale = !version.isEmpty() && !version.equals(Tree.text(current, "metadata", "resourceVersion"));
        if (isStale || !target.kind().equals(call.type().groupVersionKind())) {
            return patched;
        }
        throw ApiException.invalid(
                call.type().kind(),
                call.type().id().group(),
                call.info().name(),
                List.of(new Cause(
                        "FieldValueInvalid",
                        "Invalid value: \"%s\": field is immutable".formatted(uid),
                        "metadata.uid")));
    }

    /**
     * The configuration of a server-side apply, as it was written.
     *
     * @param target the resource's kind, or that of a subresource
     */
    ObjectNode configuration(ResourceRequest call, DecodeTarget target) throws IOException {
        // Read before anything is rejected: otherwise HTTP/2 cancels the upload, and the client may not see the
        // response.
        byte[] text = RequestDecoder.read(call);
        WriteParameters.check(call);
        PatchReader.Body body = reader.yaml(text);
        if (!(RequestDecoder.reserved(call, body.root()) instanceof ObjectNode configuration)) {
            throw ApiException.badRequest("error decoding YAML: the body of an apply request must be an object");
        }
        GroupVersion version = GroupVersion.parse(Tree.text(configuration, "apiVersion"));
        String kind = Tree.text(configuration, "kind");
        if (!version.equals(target.kind().groupVersion())
                || !kind.equals(target.kind().kind())) {
            throw ApiException.badRequest(
                    "invalid object type: %s/%s, Kind=%s".formatted(version.group(), version.version(), kind));
        }
        if (Tree.has(configuration, "metadata", "managedFields")) {
            throw ApiException.badRequest("metadata.managedFields must be nil");
        }
        new FieldOwnership(registry.kinds()).check(target.kind(), target.schema(), configuration);
        List<String> duplicates = duplicates(call, body);
        if (call.fieldValidation() == FieldValidation.STRICT && !duplicates.isEmpty()) {
            throw ApiException.badRequest("error strict decoding YAML: " + String.join(", ", duplicates));
        }
        call.warn(duplicates);
        return configuration;
    }

    /** Returns the update that applies a configuration. Given an empty object, the update returns the object to create. */
    Update apply(ResourceRequest call, ObjectNode configuration) {
        Update applying = registry.applying(
                call.type(),
                configuration,
                call.manager(),
                call.exchange().query().flag("force"));
        DecodeTarget target = DecodeTarget.of(call.type());
        return current -> {
            ObjectNode merged = applying.apply(current);
            try {
                merged = codec.conform(merged, target, FieldValidation.IGNORE).object();
            } catch (ApiException e) {
                throw ApiException.unclassified(
                        "failed to convert new object (%s/%s; %s/%s, Kind=%s) to proper version: %s"
                                .formatted(
                                        call.namespace(),
                                        call.info().name(),
                                        target.kind().group(),
                                        target.kind().version(),
                                        target.kind().kind(),
                                        problem(e)));
            }
            return checked(call, target, merged, current);
        };
    }
}
