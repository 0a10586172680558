package io.kvorum.apimachinery.protobuf;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.model.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * Streams a list as protobuf. The total length comes first, so every item is encoded once to measure it; the later items of a long list
 * are then read again instead of being kept in memory. Single-use and not thread-safe.
 */
public final class ProtobufList {
    private static final long KEPT_BYTES = 4 << 20;
    private static final int METADATA = 1;
    private static final int ITEMS = 2;
    private static final String LIST_META = "io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta";

    private final ProtobufCodec codec;
    private final List<Bytes> items;
    private final int[] lengths;
    private final List<Bytes> kept = new ArrayList<>();
    private byte[] listMeta = {};
    private int length;

    /** @param items the messages of the items; each may be read twice */
    public ProtobufList(ProtobufCodec codec, List<Bytes> items) {
        this.codec = codec;
        this.items = items;
        this.lengths = new int[items.size()];
    }

    /** Must be called first. Encodes every item, so that encoding errors occur before anything is sent. */
    public void measure(ObjectNode metadata) {
        listMeta = codec.message(metadata, LIST_META).toByteArray();
        long total = fieldLength(listMeta.length);
        for (int i = 0; i < lengths.length; i++) {
            Bytes item = items.get(i);
            lengths[i] = item.length();
            total += fieldLength(item.length());
            if (total <= KEPT_BYTES && kept.size() == i) {
                kept.add(item);
            }
        }
        if (total > Integer.MAX_VALUE) {
            throw ApiException.tooLarge(
                    "the list has %d bytes, which exceeds the protobuf size limit; request it in pages"
                            .formatted(total));
        }
        length = (int) total;
    }

    /** @param kind the kind of the list, such as PodList */
    public void write(String apiVersion, String kind, OutputStream out) throws IOException {
        WireWriter head = new WireWriter();
        head.bytes(METADATA, listMeta);
        Envelope.writeHead(head, apiVersion, kind, length);
        out.write(head.toByteArray());
        WireWriter itemHead = new WireWriter();
        for (int i = 0; i < lengths.length; i++) {
            itemHead.clear();
            itemHead.varint(lengths[i]);
            itemHead.tag(ITEMS, WireType.LENGTH);
            out.write(itemHead.toByteArray());
            (i < kept.size() ? kept.get(i) : items.get(i)).writeTo(out);
        }
        WireWriter tail = new WireWriter();
        Envelope.writeTail(tail);
        out.write(tail.toByteArray());
    }

    private static long fieldLength(int length) {
        return 1L + WireWriter.varintLength(length) + length;
    }
}
