package io.kvorum.apimachinery.protobuf;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Builds a protobuf message of string, boolean and message fields, in the order in which they are added. Not thread-safe. */
public final class ProtoMessage {
    private final List<Consumer<WireWriter>> fields = new ArrayList<>();

    public ProtoMessage text(int field, String value) {
        fields.add(out -> out.string(field, value));
        return this;
    }

    public ProtoMessage flag(int field, boolean value) {
        fields.add(out -> out.number(field, value ? 1 : 0));
        return this;
    }

    public ProtoMessage message(int field, ProtoMessage value) {
        List<Consumer<WireWriter>> nested = List.copyOf(value.fields);
        fields.add(out -> {
            int size = out.size();
            nested.reversed().forEach(each -> each.accept(out));
            out.closeField(field, size);
        });
        return this;
    }

    public byte[] bytes() {
        WireWriter out = new WireWriter();
        fields.reversed().forEach(each -> each.accept(out));
        return out.toByteArray();
    }
}
