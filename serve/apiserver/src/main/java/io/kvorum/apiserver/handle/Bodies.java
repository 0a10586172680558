package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.Decoded;
import io.kvorum.apimachinery.codec.Encoding;
import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.Negotiation;
import io.kvorum.apimachinery.codec.ObjectCodec;
import io.kvorum.apimachinery.codec.Target;
import io.kvorum.apimachinery.patch.JsonPatch;
import io.kvorum.apimachinery.patch.MergePatch;
import io.kvorum.apimachinery.patch.Patch;
import io.kvorum.apimachinery.patch.PatchType;
import io.kvorum.apimachinery.patch.StrategicMergePatch;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apiserver.memory.RequestCosts;
import io.kvorum.apiserver.memory.RequestMemory;
import io.kvorum.http.BodyTooLarge;
import io.kvorum.registry.DeleteOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads what requests carry: objects, patches, options; any thread. */
final class Bodies {
    private static final List<PatchType> PATCHES =
            List.of(PatchType.JSON, PatchType.MERGE, PatchType.STRATEGIC, PatchType.APPLY);
    private static final List<PatchType> WITHOUT_STRATEGIC = List.of(PatchType.JSON, PatchType.MERGE, PatchType.APPLY);

    private final Catalogue catalogue;
    private final ObjectCodec codec;

    Bodies(Catalogue catalogue) {
        this.catalogue = catalogue;
        this.codec = new ObjectCodec(catalogue, Limits.UPSTREAM);
    }

    private static byte[] read(Call call) throws IOException {
        try (InputStream body = call.exchange().body()) {
            byte[] bytes = body.readNBytes(RequestCosts.FREE_BODY_BYTES);
            if (bytes.length == RequestCosts.FREE_BODY_BYTES) {
                bytes = readRest(call, bytes, body);
            }
            if (bytes.length > Limits.UPSTREAM.maxBytes()) {
                throw ApiException.bodyTooLarge(Limits.UPSTREAM.maxBytes());
            }
            return bytes;
        } catch (BodyTooLarge e) {
            throw ApiException.bodyTooLarge(e.limitBytes());
        }
    }

    private static byte[] readRest(Call call, byte[] start, InputStream body) throws IOException {
        int max = Limits.UPSTREAM.maxBytes() + 1;
        String declared = call.header("Content-Length");
        if (!call.memory()
                .body()
                .tryGrow(declared.matches("\\d{1,9}") ? Math.min(Long.parseLong(declared), max) : max)) {
            body.transferTo(
                    OutputStream.nullOutputStream()); // otherwise the client may see a reset instead of the response
            throw RequestMemory.Reservation.exhausted();
        }
        byte[] whole = new SequenceInputStream(new ByteArrayInputStream(start), body).readNBytes(max);
        call.memory().work().await(RequestCosts.ofBody(whole.length));
        return whole;
    }

    /** A short body can decode to a large tree. */
    private static <T extends JsonNode> T reserved(Call call, T tree) {
        call.memory().work().require(RequestCosts.ofTrees(tree, null));
        return tree;
    }

    /** The body as an object of the resource's kind; warns of what it does not know. */
    ObjectNode object(Call call) throws IOException {
        Encoding encoding = Negotiation.body(call.header("Content-Type"));
        Decoded decoded = codec.decode(read(call), encoding, Target.of(call.type()), call.fieldValidation());
        call.warn(decoded.warnings());
        return reserved(call, decoded.object());
    }

    /** The body as an object of some other kind, such as a Binding. */
    ObjectNode loose(Call call) throws IOException {
        JsonNode body = codec.parse(read(call), Negotiation.body(call.header("Content-Type")));
        if (body instanceof ObjectNode object) {
            return reserved(call, object);
        }
        throw ApiException.badRequest("the body of the request must be a JSON object");
    }

    /** Brings a patched object into the form of its kind. */
    Decoded conform(Call call, ObjectNode patched) {
        return codec.conform(patched, Target.of(call.type()), call.fieldValidation());
    }

    /** @param schema of what is patched */
    Patch patch(Call call, String schema) throws IOException {
        PatchType type = patchType(call);
        if (type == PatchType.APPLY) {
            throw ApiException.unsupportedMediaType("server-side apply is not served here; apply the object itself");
        }
        if (call.exchange().query().flag("force")) {
            throw patchOption("FieldValueForbidden", "Forbidden: may not be specified for non-apply patch", "force");
        }
        JsonNode document = reserved(call, codec.parse(read(call), Encoding.JSON));
        return switch (type) {
            case JSON -> JsonPatch.of(document);
            case STRATEGIC -> StrategicMergePatch.of(document, catalogue, schema);
            case MERGE, APPLY -> new MergePatch(document);
        };
    }

    static boolean isApply(Call call) {
        return patchType(call) == PatchType.APPLY;
    }

    private static PatchType patchType(Call call) {
        return PatchType.of(
                call.header("Content-Type"), call.kind().takesStrategicMerge() ? PATCHES : WITHOUT_STRATEGIC);
    }

    /**
     * What a server-side apply wants; without a field manager it wants nothing.
     *
     * @param target what the body describes: the resource's kind, or that of a subresource
     */
    ObjectNode configuration(Call call, Target target) throws IOException {
        // read before anything is refused: else HTTP/2 cancels the caller's sending, and with it perhaps the answer
        byte[] body = read(call);
        if (call.parameter("fieldManager").isEmpty()) {
            throw patchOption("FieldValueRequired", "Required value: is required for apply patch", "fieldManager");
        }
        Decoded decoded = codec.decode(body, Encoding.YAML, target, call.fieldValidation());
        ObjectNode metadata = Tree.ensureObject(decoded.object(), "metadata");
        if (metadata.has("managedFields")) {
            throw ApiException.badRequest("metadata.managedFields must be nil");
        }
        Tree.fill(metadata, "name", call.info().name());
        if (!call.namespace().isEmpty()) {
            Tree.fill(metadata, "namespace", call.namespace());
        }
        metadata.remove("creationTimestamp");
        call.warn(decoded.warnings());
        return reserved(call, decoded.object());
    }

    private static ApiException patchOption(String reason, String message, String field) {
        return ApiException.invalid("PatchOptions", "meta.k8s.io", "", List.of(new Cause(reason, message, field)));
    }

    /** What a delete asks for in its body or else in its query. */
    record Deletion(DeleteOptions options, boolean isDryRun) {}

    Deletion deletion(Call call) throws IOException {
        byte[] bytes = read(call);
        if (bytes.length == 0) {
            String grace = call.parameter("gracePeriodSeconds");
            String propagation = call.parameter("propagationPolicy");
            Boolean orphans = call.exchange().query().first("orphanDependents").isPresent()
                    ? call.exchange().query().flag("orphanDependents")
                    : null;
            return new Deletion(
                    new DeleteOptions(
                            grace.isEmpty() ? null : atLeastAMoment(seconds(grace)),
                            propagation(propagation, orphans),
                            "",
                            ""),
                    call.isDryRun());
        }
        Encoding encoding = Negotiation.body(call.header("Content-Type"));
        ObjectNode body = codec.decode(bytes, encoding, Target.deleteOptions(), call.fieldValidation())
                .object();
        return new Deletion(
                deleteOptions(body), call.isDryRun() || !body.path("dryRun").isEmpty());
    }

    static DeleteOptions deleteOptions(JsonNode body) {
        JsonNode grace = body.path("gracePeriodSeconds");
        JsonNode orphans = body.path("orphanDependents");
        JsonNode preconditions = body.path("preconditions");
        return new DeleteOptions(
                grace.isNumber() ? Long.valueOf(atLeastAMoment(grace.asLong())) : null,
                propagation(
                        body.path("propagationPolicy").asString(""),
                        orphans.isBoolean() ? orphans.booleanValue() : null),
                preconditions.path("uid").asString(""),
                preconditions.path("resourceVersion").asString(""));
    }

    /** @param orphans the older way to say it; null when it is not used */
    private static String propagation(String policy, @Nullable Boolean orphans) {
        if (!List.of("", "Background", "Foreground", "Orphan").contains(policy)) {
            throw deleteOption(
                    "FieldValueNotSupported",
                    "Unsupported value: \"%s\": supported values: \"Background\", \"Foreground\", \"Orphan\""
                            .formatted(policy));
        }
        if (orphans == null) {
            return policy;
        }
        if (!policy.isEmpty()) {
            throw deleteOption(
                    "FieldValueInvalid",
                    "Invalid value: \"%s\": orphanDependents and deletionPropagation cannot be both set"
                            .formatted(policy));
        }
        return orphans ? "Orphan" : "Background";
    }

    private static ApiException deleteOption(String reason, String message) {
        return ApiException.invalid(
                "DeleteOptions", "meta.k8s.io", "", List.of(new Cause(reason, message, "propagationPolicy")));
    }

    /** Upstream reads a negative time as a second. At once would be without waiting for the containers' end. */
    private static long atLeastAMoment(long seconds) {
        return seconds < 0 ? 1 : seconds;
    }

    private static long seconds(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw ApiException.badRequest("gracePeriodSeconds: must be a whole number, got \"" + text + "\"");
        }
    }
}
