package io.kvorum.apimachinery.openapi;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersion;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Serves {@code /openapi/v2}, a single document for older clients, as JSON and as the protobuf that Go clients require. Both are
 * streamed and cached in compressed form while memory allows. Thread-safe.
 */
public final class OpenApiV2 {
    /** The media type with which clients request protobuf. */
    public static final String PROTOBUF_ASKED = "application/com.github.proto-openapi.spec.v2@v1.0+protobuf";

    /** The media type of the protobuf response. Clients cannot parse the media type that they request, because it contains {@code @}. */
    public static final String PROTOBUF_ANSWERED = "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

    private final Catalogue catalogue;
    private final Supplier<List<RemoteSchemas>> remote;
    private final String serverVersion;
    private final JsonMapper mapper = new JsonMapper();
    private final CompressedDocuments packed = new CompressedDocuments();

    /**
     * @param remote the schemas of aggregated API servers; local definitions win if names collide
     * @param serverVersion such as v1.36.3+k3s1
     */
    public OpenApiV2(Catalogue catalogue, Supplier<List<RemoteSchemas>> remote, String serverVersion) {
        this.catalogue = catalogue;
        this.remote = remote;
        this.serverVersion = serverVersion;
    }

    /** Returns a hash of the document, for the ETag. */
    public String hash() {
        StringBuilder all = new StringBuilder(serverVersion);
        for (GroupVersion each : catalogue.groupVersions()) {
            all.append(catalogue.contentHash(each));
        }
        remote.get().forEach(other -> all.append(other.hash()));
        return Integer.toHexString(all.toString().hashCode()).toUpperCase(Locale.ROOT) + "-" + all.length();
    }

    /** Returns the gzip-compressed JSON document. */
    public byte[] gzip() {
        return packed.document("json", hash(), this::write);
    }

    /** Returns the gzip-compressed protobuf document. */
    public byte[] gzipProtobuf() {
        return packed.document("protobuf", hash(), this::writeProtobuf);
    }

    /** Writes the JSON document; leaves the stream open. */
    public void write(OutputStream target) {
        List<PathItem> all = paths();
        try (JsonGenerator out = mapper.createGenerator(new UnclosedStream(target))) {
            out.writeStartObject();
            out.writeStringProperty("swagger", "2.0");
            out.writeObjectPropertyStart("info");
            out.writeStringProperty("title", "Kubernetes");
            out.writeStringProperty("version", serverVersion);
            out.writeEndObject();
            out.writeObjectPropertyStart("paths");
            all.forEach(item -> PathJsonV2.writePath(out, item, catalogue));
            remotePaths(all).forEachEntry(out::writePOJOProperty);
            out.writeEndObject();
            out.writeObjectPropertyStart("definitions");
            SchemaJson schemas = new SchemaJson(catalogue, OpenApiVersion.V2, out);
            SchemaClosure.of(catalogue, all).forEach(schemas::write);
            schemas.writeForms();
            remoteDefinitions(all).forEachEntry(out::writePOJOProperty);
            out.writeEndObject();
            out.writeEndObject();
        }
    }

    /** Writes the protobuf document, one path and one schema at a time; leaves the stream open. */
    public void writeProtobuf(OutputStream target) {
        DocumentProto document = new DocumentProto(target);
        document.begin("2.0", "Kubernetes", serverVersion);
        List<PathItem> all = paths();
        all.forEach(item -> document.paths(tree(out -> PathJsonV2.writePath(out, item, catalogue))));
        for (String schema : SchemaClosure.of(catalogue, all)) {
            document.definitions(tree(out -> new SchemaJson(catalogue, OpenApiVersion.V2, out).write(schema)));
        }
        document.definitions(forms());
        document.paths(remotePaths(all));
        document.definitions(remoteDefinitions(all));
    }

    private List<PathItem> paths() {
        List<PathItem> all = new ArrayList<>(DiscoveryPaths.roots(catalogue));
        catalogue.groupVersions().forEach(each -> all.addAll(ResourcePaths.of(catalogue, each)));
        return all;
    }

    private JsonNode forms() {
        return tree(out -> new SchemaJson(catalogue, OpenApiVersion.V2, out).writeForms());
    }

    private ObjectNode remotePaths(List<PathItem> own) {
        Set<String> known = own.stream().map(PathItem::path).collect(Collectors.toSet());
        return unknown(remote.get().stream().map(RemoteSchemas::paths).toList(), known);
    }

    private ObjectNode remoteDefinitions(List<PathItem> own) {
        Set<String> known = new HashSet<>(forms().propertyNames());
        known.addAll(SchemaClosure.of(catalogue, own));
        return unknown(remote.get().stream().map(RemoteSchemas::definitions).toList(), known);
    }

    private static ObjectNode unknown(List<ObjectNode> others, Set<String> known) {
        ObjectNode merged = Tree.object();
        for (ObjectNode other : others) {
            other.forEachEntry((name, value) -> {
                if (!known.contains(name) && !merged.has(name)) {
                    merged.set(name, value);
                }
            });
        }
        return merged;
    }

    private JsonNode tree(Consumer<JsonGenerator> properties) {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = mapper.createGenerator(bytes)) {
            out.writeStartObject();
            properties.accept(out);
            out.writeEndObject();
        }
        return mapper.readTree(bytes.toByteArray());
    }
}
