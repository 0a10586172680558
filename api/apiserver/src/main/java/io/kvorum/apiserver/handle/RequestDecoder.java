package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.DecodeTarget;
import io.kvorum.apimachinery.codec.Decoded;
import io.kvorum.apimachinery.codec.Encoding;
import io.kvorum.apimachinery.codec.FieldValidation;
import io.kvorum.apimachinery.codec.Limits;
import io.kvorum.apimachinery.codec.Negotiation;
import io.kvorum.apimachinery.codec.ObjectCodec;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus.Cause;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apiserver.memory.RequestCosts;
import io.kvorum.apiserver.memory.RequestMemory;
import io.kvorum.http.BodyTooLarge;
import io.kvorum.registry.request.DeleteOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Decodes objects and options from request bodies. Thread-safe. */
final class RequestDecoder {
    private final ObjectCodec codec;

    RequestDecoder(Catalogue catalogue) {

        this.codec = new ObjectCodec(catalogue, Limits.UPSTREAM);
    }

    static byte[] read(ResourceRequest call) throws IOException {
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

    private static byte[] readRest(ResourceRequest call, byte[] start, InputStream body) throws IOException {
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

    /** Reserves memory for the decoded tree, because a short body can decode to a large tree. */
    static <T extends JsonNode> T reserved(ResourceRequest call, T tree) {
        call.memory().work().require(RequestCosts.ofTrees(tree, null));
        return tree;
    }

    /** Decodes the body as the resource's kind, with warnings for unknown fields. */
    ObjectNode object(ResourceRequest call) throws IOException {
        return object(call, DecodeTarget.of(call.type()));
    }

    /** The body as an object of another kind, such as a Binding. */
    ObjectNode object(ResourceRequest call, DecodeTarget target) throws IOException {
        Encoding encoding = Negotiation.body(call.header("Content-Type"));
        byte[] body = read(call);
        WriteParameters.check(call);
        Decoded decoded = codec.decode(body, encoding, target, call.fieldValidation());
        call.warn(decoded.warnings());
        return reserved(call, decoded.object());
    }

    /**
     * The options of a delete, from its body or else from its query.
     *
     * @param sent as a DeleteOptions object, for admission
     */
    record Deletion(DeleteOptions options, boolean isDryRun, ObjectNode sent) {
        /** Returns true for {@code orphanDependents: false}. With that option, a delete that has to wait gets status 202. */
        boolean asksForDependents() {
            return !sent.path("orphanDependents").asBoolean(true);
        }
    }

    Deletion deletion(ResourceRequest call) throws IOException {
        byte[] bytes = read(call);
        ObjectNode options = bytes.length == 0
                ? optionsInQuery(call)
                : optionsInBody(bytes, Negotiation.body(call.header("Content-Type")));
        List<String> dryRun = Tree.texts(options, "dryRun");
        WriteParameters.reject(call, WriteParameters.dryRunProblems(dryRun));
        return new Deletion(deleteOptions(options), call.isDryRun() || !dryRun.isEmpty(), options);
    }

    private ObjectNode optionsInBody(byte[] body, Encoding encoding) {
        try {
            return codec.decode(body, encoding, DecodeTarget.deleteOptions(), FieldValidation.IGNORE)
                    .object();
        } catch (ApiException e) {
            throw e.status().code() == 400
                    ? ApiException.unclassified(e.status().message())
                    : e;
        }
    }

    private static ObjectNode optionsInQuery(ResourceRequest call) {
        ObjectNode options = Tree.object();
        call.exchange()
                .query()
                .first("propagationPolicy")
                .ifPresent(policy -> options.put("propagationPolicy", policy));
        call.number("gracePeriodSeconds").ifPresent(seconds -> options.put("gracePeriodSeconds", seconds));
        if (call.exchange().query().first("orphanDependents").isPresent()) {
            options.put("orphanDependents", call.exchange().query().flag("orphanDependents"));
        }
        for (String field : List.of("uid", "resourceVersion")) {
            call.exchange()
                    .query()
                    .first(field)
                    .ifPresent(
                            value -> Tree.ensureObject(options, "preconditions").put(field, value));
        }
        return options;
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

    /** @param orphans the deprecated {@code orphanDependents}; null if unset */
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

    /**
     * Replaces a negative grace period with one second, as upstream does. A grace period of zero would not wait for the containers to
     * exit.
     */
    private static long atLeastAMoment(long seconds) {
        return seconds < 0 ? 1 : seconds;
    }
}
