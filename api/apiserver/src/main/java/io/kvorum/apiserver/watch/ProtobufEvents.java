package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.cache.WatchEvent;
import io.kvorum.registry.storage.ObjectFormat;
import java.io.IOException;
import java.io.OutputStream;

/** Writes events as length-prefixed protobuf frames. Not thread-safe. */
final class ProtobufEvents implements EventWriter {
    private static final String PLAIN = "protobuf";

    private final Registry registry;
    private final ObjectFormat format;
    private final EventEncoding encoding;
    private final ProtobufCodec codec;
    private final Object frameKey;

    ProtobufEvents(Registry registry, ObjectFormat format, EventEncoding encoding, ProtobufCodec codec) {
        this.registry = registry;
        this.format = format;
        this.encoding = encoding;
        this.codec = codec;
        this.frameKey = switch (encoding) {
            case EventEncoding.Plain _ -> PLAIN + " " + format.type().id();
            case EventEncoding.Transformed transformed -> new FrameKey(PLAIN, transformed.key());
        };
    }

    private record FrameKey(String encoding, Object form) {}

    @Override
    public String contentType() {
        return "application/vnd.kubernetes.protobuf;stream=watch";
    }

    @Override
    public int lengthBytes() {
        return Integer.BYTES;
    }

    @Override
    public void event(WatchEvent event, OutputStream out) throws IOException {
        event.frame(frameKey, () -> frame(event)).writeTo(out);
    }

    private Bytes frame(WatchEvent event) {
        StoredObject object = event.object();
        byte[] enveloped = switch (encoding) {
            // Initial events share their messages with lists. A change keeps its whole frame instead.
            case EventEncoding.Plain _ ->
                format.inEnvelope(event.isShared() ? format.protobuf(object) : registry.protobuf(format, object));
            case EventEncoding.Transformed transformed ->
                transformed.isOfMetadata()
                        ? ProtobufCodec.wrap(
                                "meta.k8s.io/" + transformed.metadataVersion(),
                                "PartialObjectMetadata",
                                format.protobufMetadata(object))
                        : codec.encode(transformed.form().of(format.tree(object), false));
        };
        return Bytes.wrap(ProtobufCodec.frame(event.type().name(), enveloped));
    }

    @Override
    public void bookmark(Revision at, boolean endsInitial, OutputStream out) throws IOException {
        out.write(codec.frame("BOOKMARK", Bookmark.of(format.type(), encoding, at, endsInitial)));
    }

    @Override
    public void error(ApiStatus status, OutputStream out) throws IOException {
        out.write(codec.frame("ERROR", status.toJson()));
    }
}
