package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.WatchEvent;
import io.kvorum.registry.storage.ObjectFormat;
import java.io.IOException;
import java.io.OutputStream;
import tools.jackson.databind.node.ObjectNode;

/** Writes events as length-prefixed protobuf frames. Not thread-safe. */
final class ProtobufEvents implements EventWriter {
    private static final String PLAIN = "protobuf";

    private final Registry registry;
    private final ObjectFormat format;
    private final EventEncoding encoding;
    private final ProtobufCodec codec;

    ProtobufEvents(Registry registry, ObjectFormat format, EventEncoding encoding, ProtobufCodec codec) {
        this.registry = registry;
        this.format = format;
        this.encoding = encoding;
        this.codec = codec;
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
        Object key = switch (encoding) {
            case EventEncoding.Plain _ -> new FrameKey(PLAIN, format.type().id());
            case EventEncoding.Transformed transformed -> new FrameKey(PLAIN, transformed.key());
        };
        event.frame(key, () -> frame(event)).writeTo(out);
    }

    private Bytes frame(WatchEvent event) {
        if (!event.isShared() && encoding instanceof EventEncoding.Plain) {
            // Initial events share their messages with lists.
            return Bytes.wrap(ProtobufCodec.frame(
                    event.type().name(), format.inEnvelope(registry.protobuf(format, event.object()))));
        }
        ObjectNode object = encoding.isOfMetadata() ? format.metadata(event.object()) : format.tree(event.object());
        ObjectNode shown = switch (encoding) {
            case EventEncoding.Plain _ -> object;
            case EventEncoding.Transformed transformed -> transformed.form().of(object, false);
        };
        return Bytes.wrap(codec.frame(event.type().name(), shown));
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
