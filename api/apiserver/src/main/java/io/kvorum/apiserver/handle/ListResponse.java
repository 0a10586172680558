package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.codec.Encoding;
import io.kvorum.apimachinery.codec.JsonText;
import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.protobuf.ProtobufList;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.model.Bytes;
import io.kvorum.model.MappedList;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Writes a list response item by item, so that the whole response is never held in memory. Used once, by the request's thread. */
final class ListResponse {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ResourceRequest call;
    private final boolean isPretty;

    interface ItemWriter<T> {
        void write(T item, OutputStream out) throws IOException;
    }

    ListResponse(ResourceRequest call, boolean isPretty) {
        this.call = call;
        this.isPretty = isPretty;
    }

    /**
     * @param envelope the list without its items
     * @param schema of the items
     */
    void send(ObjectNode envelope, String schema, List<ObjectNode> items) throws IOException {
        if (call.accepted().encoding() != Encoding.PROTOBUF) {
            json(envelope, "items", items);
            return;
        }
        protobuf(envelope, MappedList.of(items, item -> ProtobufCodec.builtIn().message(item, schema)));
    }

    void protobuf(ObjectNode envelope, List<Bytes> messages) throws IOException {
        ProtobufList list = new ProtobufList(ProtobufCodec.builtIn(), messages);
        list.measure(envelope.withObjectProperty("metadata"));
        OutputStream out = open();
        list.write(Tree.text(envelope, "apiVersion"), Tree.text(envelope, "kind"), out);
        out.close();
    }

    /** @param field of the envelope that receives the items */
    void json(ObjectNode envelope, String field, List<ObjectNode> items) throws IOException {
        json(
                envelope,
                field,
                items,
                (item, out) -> out.write(isPretty ? indented(JsonText.pretty(item)) : JsonText.bytes(item)));
    }

    <T> void json(ObjectNode envelope, String field, List<T> items, ItemWriter<T> writer) throws IOException {
        envelope.remove(field);
        envelope.putArray(field);
        String empty =
                new String(isPretty ? JsonText.pretty(envelope) : JsonText.bytes(envelope), StandardCharsets.UTF_8);
        int itemsAt = empty.lastIndexOf('[') + 1;
        // The stream is not closed after a failure: the client must see a broken response, not a truncated one that
        // looks complete.
        OutputStream out = open();
        out.write(empty.substring(0, itemsAt).getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < items.size(); i++) {
            if (i > 0) {
                out.write(',');
            }
            writer.write(items.get(i), out);
        }
        String lineBreak = isPretty && !items.isEmpty() ? "\n  " : "";
        out.write((lineBreak + empty.substring(itemsAt)).getBytes(StandardCharsets.UTF_8));
        if (!isPretty) {
            out.write('\n');
        }
        out.close();
    }

    private static byte[] indented(byte[] item) {
        return ("\n" + new String(item, StandardCharsets.UTF_8))
                .replace("\n", "\n    ")
                .getBytes(StandardCharsets.UTF_8);
    }

    private OutputStream open() throws IOException {
        call.exchange().responseHeaders().set("Cache-Control", "no-cache, private");
        call.exchange()
                .responseHeaders()
                .set("Content-Type", call.accepted().encoding().mediaType());
        return new BufferedOutputStream(call.exchange().respond(200), BUFFER_BYTES);
    }
}
