package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.codec.JsonText;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.registry.cache.WatchEvent;
import io.kvorum.registry.storage.ObjectFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.node.ObjectNode;

/** Events as lines of JSON. Not thread-safe. */
final class JsonEvents implements EventWriter {
    private static final Bytes ADDED = head("ADDED");
    private static final Bytes MODIFIED = head("MODIFIED");
    private static final Bytes DELETED = head("DELETED");
    private static final Bytes END = Bytes.utf8("}\n");

    private final ObjectFormat format;
    private final EventEncoding encoding;
    private boolean isFirst = true;

    JsonEvents(ObjectFormat format, EventEncoding encoding) {
        this.format = format;
        this.encoding = encoding;
    }

    private record FrameKey(Object form, boolean isFirst) {}

    @Override
    public String contentType() {
        return "application/json";
    }

    @Override
    public int lengthBytes() {
        return 0;
    }

    @Override
    public void event(WatchEvent event, OutputStream out) throws IOException {
        Bytes head = switch (event.type()) {
            case ADDED -> ADDED;
            case MODIFIED -> MODIFIED;
            case DELETED -> DELETED;
        };
        head.writeTo(out);
        switch (encoding) {
            case EventEncoding.Plain _ -> format.write(event.object(), out);
            case EventEncoding.Transformed transformed ->
                frame(event, transformed).writeTo(out);
        }
        END.writeTo(out);
    }

    private Bytes frame(WatchEvent event, EventEncoding.Transformed transformed) {
        Bytes metadata = transformed.isOfMetadata()
                ? format.partialMetadata(event.object(), transformed.metadataVersion())
                : null;
        if (metadata != null) {
            return metadata;
        }
        boolean first = isFirst;
        isFirst = false;
        return event.frame(
                new FrameKey(transformed.key(), first),
                () -> JsonText.stored(transformed.form().of(tree(event), first)));
    }

    private ObjectNode tree(WatchEvent event) {
        return encoding.isOfMetadata() ? format.metadata(event.object()) : format.tree(event.object());
    }

    private static Bytes head(String type) {
        return Bytes.utf8("{\"type\":\"" + type + "\",\"object\":");
    }

    @Override
    public void bookmark(Revision at, boolean endsInitial, OutputStream out) throws IOException {
        write(out, "{\"type\":\"BOOKMARK\",\"object\":");
        out.write(JsonText.bytes(Bookmark.of(format.type(), encoding, at, endsInitial)));
        write(out, "}\n");
    }

    @Override
    public void error(ApiStatus status, OutputStream out) throws IOException {
        write(out, "{\"type\":\"ERROR\",\"object\":");
        out.write(JsonText.bytes(status.toJson()));
        write(out, "}\n");
    }

    private static void write(OutputStream out, String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }
}
