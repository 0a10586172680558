package io.kvorum.apimachinery.codec;

import io.kvorum.apimachinery.status.ApiException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Chooses encodings from the Accept and Content-Type headers. Thread-safe. */
public final class Negotiation {
    /** The encodings that all kinds support, in order of preference. */
    private static final List<Encoding> TEXTS = List.of(Encoding.JSON, Encoding.YAML);

    /** The encodings of kinds that support protobuf. */
    private static final List<Encoding> ALL = List.of(Encoding.JSON, Encoding.YAML, Encoding.PROTOBUF);

    private static final String META_GROUP = "meta.k8s.io";

    private static final NegotiatedFormat JSON = new NegotiatedFormat(Encoding.JSON, Representation.OBJECT, "", false);
    private static final NegotiatedFormat PROTOBUF =
            new NegotiatedFormat(Encoding.PROTOBUF, Representation.OBJECT, "", false);

    /** The Accept headers of most requests, which need no parsing. */
    private static final Map<String, NegotiatedFormat> COMMON = Map.of(
            "application/json",
            JSON,
            "application/json, */*",
            JSON,
            "application/vnd.kubernetes.protobuf",
            PROTOBUF,
            "application/vnd.kubernetes.protobuf, */*",
            PROTOBUF,
            "application/vnd.kubernetes.protobuf,application/json",
            PROTOBUF,
            "application/vnd.kubernetes.protobuf, application/json",
            PROTOBUF);

    private Negotiation() {}

    /**
     * Selects the encoding and representation of the response.
     *
     * @param accept the header, empty for none (JSON)
     * @param mayTransform whether tables and metadata-only responses are available
     * @param mayBeProtobuf whether the kind supports protobuf; tables never do
     * @throws ApiException 406 if no acceptable type is supported
     */
    public static NegotiatedFormat answer(String accept, boolean mayTransform, boolean mayBeProtobuf) {
        NegotiatedFormat common = accept.isBlank() ? JSON : COMMON.get(accept);
        if (common != null && (mayBeProtobuf || common.encoding() == Encoding.JSON)) {
            return common;
        }
        for (MediaType wanted : MediaType.parseAccept(accept)) {
            Optional<NegotiatedFormat> accepted = offer(wanted, mayTransform, mayBeProtobuf ? ALL : TEXTS);
            if (accepted.isPresent()) {
                return accepted.get();
            }
        }
        throw ApiException.notAcceptable(
                "only the following media types are accepted: " + names(mayBeProtobuf ? ALL : TEXTS));
    }

    private static Optional<NegotiatedFormat> offer(MediaType wanted, boolean mayTransform, List<Encoding> spoken) {
        Optional<Encoding> encoding =
                spoken.stream().filter(each -> wanted.covers(each.mediaType())).findFirst();
        Optional<Representation> representation = representation(wanted);
        boolean isPlain = representation.filter(Representation.OBJECT::equals).isPresent();
        if (encoding.isEmpty() || representation.isEmpty() || (!isPlain && !mayTransform)) {
            return Optional.empty();
        }
        if (encoding.get() == Encoding.PROTOBUF && !isProtobuf(representation.get(), wanted.parameter("v"))) {
            return Optional.empty();
        }
        String pretty = wanted.parameter("pretty");
        return Optional.of(new NegotiatedFormat(
                encoding.get(),
                representation.get(),
                isPlain ? "" : wanted.parameter("v"),
                pretty.equals("1") || pretty.equals("true")));
    }

    private static boolean isProtobuf(Representation representation, String version) {
        return switch (representation) {
            case OBJECT -> true;
            case METADATA, METADATA_LIST -> version.equals("v1");
            case TABLE -> false;
        };
    }

    private static Optional<Representation> representation(MediaType wanted) {
        String as = wanted.parameter("as");
        if (as.isEmpty()) {
            return Optional.of(Representation.OBJECT);
        }
        String version = wanted.parameter("v");
        boolean isMeta =
                wanted.parameter("g").equals(META_GROUP) && (version.equals("v1") || version.equals("v1beta1"));
        if (!isMeta) {
            return Optional.empty();
        }
        return switch (as) {
            case "Table" -> Optional.of(Representation.TABLE);
            case "PartialObjectMetadata" -> Optional.of(Representation.METADATA);
            case "PartialObjectMetadataList" -> Optional.of(Representation.METADATA_LIST);
            default -> Optional.empty();
        };
    }

    /**
     * Returns the encoding of a request body.
     *
     * @param contentType the header, empty for none (JSON)
     * @throws ApiException 415 for an unsupported type
     */
    public static Encoding body(String contentType) {
        if (contentType.isBlank()) {
            return Encoding.JSON;
        }
        String name = MediaType.parse(contentType).name();
        return ALL.stream()
                .filter(each -> each.mediaType().equals(name))
                .findFirst()
                .orElseThrow(Negotiation::unsupportedBody);
    }

    static ApiException unsupportedBody() {
        return unsupportedBody(ALL);
    }

    /** Returns the error for a protobuf body of a kind that has no protobuf encoding. */
    static ApiException onlyText() {
        return unsupportedBody(TEXTS);
    }

    private static ApiException unsupportedBody(List<Encoding> spoken) {
        return ApiException.unsupportedMediaType(
                "the body of the request was in an unknown format - accepted media types include: " + names(spoken));
    }

    private static String names(List<Encoding> spoken) {
        return spoken.stream().map(Encoding::mediaType).collect(Collectors.joining(", "));
    }
}
