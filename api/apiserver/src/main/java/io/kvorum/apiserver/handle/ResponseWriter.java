package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.Encoding;
import io.kvorum.apimachinery.codec.JsonText;
import io.kvorum.apimachinery.codec.MetadataOnly;
import io.kvorum.apimachinery.codec.NegotiatedFormat;
import io.kvorum.apimachinery.codec.Representation;
import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.table.IncludeObject;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.table.Tables;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.http.JsonResponse;
import io.kvorum.http.StaleReadWarning;
import io.kvorum.model.MappedList;
import io.kvorum.model.Revision;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.request.ObjectList;
import io.kvorum.registry.storage.ObjectFormat;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Writes objects and lists in the format that the client accepts, reusing the stored bytes where possible. Thread-safe. */
final class ResponseWriter {

    private static final int MAX_NAMED = 5;

    private final Registry registry;
    private final Tables tables;
    private final InstantSource clock;

    ResponseWriter(Registry registry, Tables tables, InstantSource clock) {
        this.registry = registry;
        this.tables = tables;
        this.clock = clock;
    }

    void object(ResourceRequest call, int code, StoredObject object) throws IOException {
        NegotiatedFormat accepted = call.accepted();
        ObjectFormat format = registry.format(call.type());
        if (goesAsStored(call, accepted)) {
            send(call, code, accepted, format.json(object));
        } else if (isWholeProtobuf(accepted)) {
            send(call, code, accepted, format.inEnvelope(registry.protobuf(format, object)));
        } else {
            tree(call, code, isOfMetadata(accepted) ? format.metadata(object) : format.tree(object));
        }
    }

    /** Writes an object that is not stored in this form, such as a Scale. */
    void tree(ResourceRequest call, int code, ObjectNode object) throws IOException {
        NegotiatedFormat accepted = call.accepted();
        if (accepted.representation() == Representation.METADATA_LIST) {
            throw ApiException.notAcceptable(
                    "you requested PartialObjectMetadataList, but the requested object is not a list");
        }
        ObjectNode shown = switch (accepted.representation()) {
            case OBJECT -> object;
            case TABLE -> tables.of(columns(call), object, include(call), accepted.metaVersion());
            case METADATA, METADATA_LIST -> MetadataOnly.of(object, accepted.metaVersion());
        };
        send(call, code, accepted, bytes(call, accepted, shown));
    }

    private static TableLayout columns(ResourceRequest call) {
        return call.info().subresource().equals("scale")
                ? Scales.COLUMNS
                : call.kind().columns();
    }

    private static boolean isOfMetadata(NegotiatedFormat accepted) {
        return switch (accepted.representation()) {
            case METADATA, METADATA_LIST -> true;
            case OBJECT, TABLE -> false;
        };
    }

    private static boolean goesAsStored(ResourceRequest call, NegotiatedFormat accepted) {
        return accepted.representation() == Representation.OBJECT
                && accepted.encoding() != Encoding.PROTOBUF
                && !isPretty(call, accepted);
    }

    private static boolean isWholeProtobuf(NegotiatedFormat accepted) {
        return accepted.representation() == Representation.OBJECT && accepted.encoding() == Encoding.PROTOBUF;
    }

    private static byte[] bytes(ResourceRequest call, NegotiatedFormat accepted, ObjectNode shown) {
        if (accepted.encoding() == Encoding.PROTOBUF) {
            return ProtobufCodec.builtIn().encode(shown);
        }
        return isPretty(call, accepted) ? JsonText.pretty(shown) : JsonText.bytes(shown);
    }

    static IncludeObject include(ResourceRequest call) {
        return IncludeObject.parse(call.parameter("includeObject"));
    }

    void status(ResourceRequest call, ApiStatus status) throws IOException {
        Encoding encoding = call.accepted().encoding();
        call.exchange().responseHeaders().set("Cache-Control", "no-cache, private");
        if (encoding == Encoding.PROTOBUF) {
            byte[] bytes = ProtobufCodec.builtIn().encode(status.toJson());
            call.exchange().respond(status.code(), encoding.mediaType(), bytes);
        } else {
            JsonResponse.send(call.exchange(), status.code(), "application/json", JsonText.bytes(status.toJson()));
        }
    }

    private static boolean isPretty(ResourceRequest call, NegotiatedFormat accepted) {
        // Upstream does not read this parameter as an API option, so an unknown value is false.
        return accepted.isPretty()
                || call.exchange()
                        .query()
                        .first("pretty")
                        .filter(value -> value.matches("1|t|T|true|True|TRUE"))
                        .isPresent();
    }

    private static void send(ResourceRequest call, int code, NegotiatedFormat accepted, byte[] bytes)
            throws IOException {
        call.exchange().responseHeaders().set("Cache-Control", "no-cache, private");
        if (accepted.encoding() == Encoding.PROTOBUF || isPretty(call, accepted)) {
            call.exchange().respond(code, contentType(accepted), bytes);
        } else {
            JsonResponse.send(call.exchange(), code, contentType(accepted), bytes);
        }
    }

    /** Returns the Content-Type of the response. A request for YAML gets JSON, which is valid YAML. */
    private static String contentType(NegotiatedFormat accepted) {
        return accepted.encoding().mediaType();
    }

    void list(ResourceRequest call, ObjectList list) throws IOException {
        unreadable(call, list.unreadable());
        objects(call, list.items(), metadata(list));
    }

    /** Sends a stale list with other content and another resourceVersion than the stored ones. */
    void list(ResourceRequest call, ObjectList list, UnaryOperator<StoredObject> view, Revision revision)
            throws IOException {
        unreadable(call, list.unreadable());
        objects(call, MappedList.of(list.items(), view), metadata(list).put("resourceVersion", revision.toString()));
    }

    void deleted(ResourceRequest call, List<StoredObject> objects, ObjectList selected) throws IOException {
        objects(call, objects, metadata(selected));
    }

    private void objects(ResourceRequest call, List<StoredObject> stored, ObjectNode metadata) throws IOException {
        ObjectFormat format = registry.format(call.type());
        NegotiatedFormat accepted = call.accepted();
        if (accepted.representation() == Representation.METADATA_LIST && accepted.encoding() == Encoding.PROTOBUF) {
            new ListResponse(call, false)
                    .protobuf(
                            MetadataOnly.listOf(List.of(), metadata, accepted.metaVersion()),
                            MappedList.of(stored, format::protobufMetadata));
        } else if (isOfMetadata(accepted)) {
            trees(call, MappedList.of(stored, format::metadata), metadata);
        } else if (goesAsStored(call, accepted)) {
            List<StoredObject> items = format.converted(stored);
            new ListResponse(call, false).json(plainList(call, metadata), "items", items, format::writeItem);
        } else if (isWholeProtobuf(accepted)) {
            new ListResponse(call, false)
                    .protobuf(
                            plainList(call, metadata), MappedList.of(stored, item -> registry.protobuf(format, item)));
        } else {
            trees(call, MappedList.of(format.converted(stored), format::tree), metadata);
        }
    }

    /** Sends a list one item at a time, in any representation. */
    void trees(ResourceRequest call, List<ObjectNode> items, ObjectNode metadata) throws IOException {
        NegotiatedFormat accepted = call.accepted();
        if (accepted.representation() == Representation.METADATA) {
            throw ApiException.notAcceptable("you requested PartialObjectMetadata, but the requested object is a list");
        }
        String version = accepted.metaVersion();
        ListResponse response = new ListResponse(call, isPretty(call, accepted));
        switch (accepted.representation()) {
            case OBJECT -> response.send(plainList(call, metadata), call.type().schema(), items);
            case METADATA, METADATA_LIST ->
                response.send(
                        MetadataOnly.listOf(List.of(), metadata, version),
                        ObjectFormat.METADATA_SCHEMA,
                        MappedList.of(items, item -> MetadataOnly.of(item, version)));
            case TABLE -> {
                IncludeObject include = include(call);
                TableLayout columns = columns(call);
                response.json(
                        tables.ofList(columns, List.of(), metadata, include, version),
                        "rows",
                        MappedList.of(items, item -> tables.row(columns, item, include, version)));
            }
        }
    }

    private static ObjectNode plainList(ResourceRequest call, ObjectNode metadata) {
        ObjectNode list = Tree.object();
        list.put("kind", call.type().listKind());
        list.put("apiVersion", call.type().groupVersion().apiVersion());
        list.set("metadata", metadata);
        return list;
    }

    private static ObjectNode metadata(ObjectList list) {
        ObjectNode metadata = Tree.object();
        metadata.put("resourceVersion", list.revision().toString());
        if (!list.continuation().isEmpty()) {
            metadata.put("continue", list.continuation());
        }
        Long remaining = list.remaining();
        if (remaining != null) {
            metadata.put("remainingItemCount", remaining.longValue());
        }
        return metadata;
    }

    private static void unreadable(ResourceRequest call, List<String> paths) {
        if (!paths.isEmpty()) {
            String first = String.join(", ", paths.subList(0, Math.min(MAX_NAMED, paths.size())));
            call.warn("%d %s cannot be read and are omitted from this list: %s%s; get one by name to see why"
                    .formatted(
                            paths.size(),
                            call.type().id().qualified(),
                            first,
                            paths.size() > MAX_NAMED ? ", ..." : ""));
        }
    }

    /** Warns that the response may be stale, because this server cannot read the latest revision. */
    void staleness(ResourceRequest call, @Nullable Instant staleSince) {
        if (staleSince != null) {
            long seconds =
                    Math.max(0, Duration.between(staleSince, clock.instant()).toSeconds());
            call.warn("%s %s; this server was last known to be up to date %d s ago (%s)"
                    .formatted(StaleReadWarning.PREFIX, registry.outageReason(), seconds, staleSince));
        }
    }
}
