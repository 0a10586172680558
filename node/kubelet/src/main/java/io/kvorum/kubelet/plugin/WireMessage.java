package io.kvorum.kubelet.plugin;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Accesses protobuf-java's {@link UnknownFieldSet} by field number, so that a dozen small messages need no generated classes.
 * As in proto3, empty fields are not written and missing fields read as empty. Immutable.
 */
public record WireMessage(UnknownFieldSet fields) {
    public static final WireMessage EMPTY = new WireMessage(UnknownFieldSet.getDefaultInstance());

    public static WireMessage parse(InputStream bytes) {
        try {
            return new WireMessage(UnknownFieldSet.parseFrom(bytes));
        } catch (IOException malformed) {
            throw new UncheckedIOException("not a protobuf message", malformed);
        }
    }

    public InputStream bytes() {
        return fields.toByteString().newInput();
    }

    public WireMessage with(int number, String text) {
        return text.isEmpty() ? this : withBytes(number, ByteString.copyFromUtf8(text));
    }

    public WireMessage with(int number, long value) {
        return value == 0
                ? this
                : with(number, Field.newBuilder().addVarint(value).build());
    }

    public WireMessage with(int number, boolean flag) {
        return with(number, flag ? 1L : 0L);
    }

    /** Written even if it is empty, because its presence is significant. */
    public WireMessage with(int number, WireMessage message) {
        return withBytes(number, message.fields.toByteString());
    }

    public WireMessage with(int number, List<String> texts) {
        WireMessage all = this;
        for (String text : texts) {
            all = all.withBytes(number, ByteString.copyFromUtf8(text));
        }
        return all;
    }

    public WireMessage with(int number, Map<String, String> entries) {
        WireMessage all = this;
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            all = all.with(number, EMPTY.with(1, entry.getKey()).with(2, entry.getValue()));
        }
        return all;
    }

    private WireMessage withBytes(int number, ByteString bytes) {
        return with(number, Field.newBuilder().addLengthDelimited(bytes).build());
    }

    private WireMessage with(int number, Field field) {
        return new WireMessage(
                UnknownFieldSet.newBuilder(fields).mergeField(number, field).build());
    }

    public String text(int number) {
        List<String> all = texts(number);
        return all.isEmpty() ? "" : all.getLast();
    }

    public List<String> texts(int number) {
        return fields.getField(number).getLengthDelimitedList().stream()
                .map(ByteString::toStringUtf8)
                .toList();
    }

    public long number(int number) {
        List<Long> all = fields.getField(number).getVarintList();
        return all.isEmpty() ? 0 : all.getLast();
    }

    public boolean flag(int number) {
        return number(number) != 0;
    }

    public Optional<WireMessage> message(int number) {
        List<WireMessage> all = messages(number);
        return all.isEmpty() ? Optional.empty() : Optional.of(all.getLast());
    }

    public List<WireMessage> messages(int number) {
        return fields.getField(number).getLengthDelimitedList().stream()
                .map(bytes -> parse(bytes.newInput()))
                .toList();
    }

    public SortedMap<String, String> map(int number) {
        SortedMap<String, String> entries = new TreeMap<>();
        messages(number).forEach(entry -> entries.put(entry.text(1), entry.text(2)));
        return entries;
    }

    /** Omits the content, which may be secret. */
    @Override
    public String toString() {
        return "message of %d bytes".formatted(fields.getSerializedSize());
    }
}
