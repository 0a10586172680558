package io.kvorum.mvcc;

import io.kvorum.model.Bytes;
import io.kvorum.model.WireReader;
import io.kvorum.mvcc.wire.WireWriter;
import java.util.List;

/** An etcd alarm: a problem of one member that restricts the whole cluster until an operator disarms it. */
public record Alarm(long member, Kind kind) {
    private static final int MEMBER = 1;
    private static final int KIND = 2;
    private static final List<Kind> KINDS = List.of(Kind.values());

    /** The alarm type, in the order of etcd's numbers. */
    public enum Kind {
        NONE,
        NO_SPACE,
        CORRUPT
    }

    /** Encodes the alarm as the protobuf message {@code AlarmMember}, which etcd's database file uses as a key. */
    public Bytes encode() {
        WireWriter out = new WireWriter(16);
        out.number(MEMBER, member);
        out.number(KIND, KINDS.indexOf(kind));
        return out.toBytes();
    }

    public static Alarm decode(Bytes bytes) {
        long member = 0;
        Kind kind = Kind.NONE;
        WireReader in = new WireReader(bytes);
        while (in.next()) {
            switch (in.field()) {
                case MEMBER -> member = in.varint();
                case KIND -> kind = kind((int) in.varint());
                default -> in.skip();
            }
        }
        return new Alarm(member, kind);
    }

    private static Kind kind(int number) {
        return number >= 0 && number < KINDS.size() ? KINDS.get(number) : Kind.NONE;
    }
}
