package io.kvorum.mvcc;

import io.kvorum.model.Bytes;
import io.kvorum.model.WireReader;
import io.kvorum.mvcc.wire.WireWriter;
import java.nio.ByteBuffer;

/**
 * The replicated state of a lease.
 *
 * @param remainingSeconds the remaining TTL at the last checkpoint; 0 means the full TTL
 * @param renewals the number of renewals through the Raft log; renewals outside the log are known only to the leader
 */
public record Lease(LeaseId id, long ttlSeconds, long remainingSeconds, long renewals) {
    private static final int ID = 1;
    private static final int TTL = 2;
    private static final int REMAINING = 3;
    /** The protobuf field number of the renewal count, a Kvorum extension that etcd skips. */
    private static final int RENEWALS = 15;

    public Lease(LeaseId id, long ttlSeconds, long remainingSeconds) {
        this(id, ttlSeconds, remainingSeconds, 0);
    }

    public Lease checkpointed(long nowRemainingSeconds) {
        return new Lease(id, ttlSeconds, nowRemainingSeconds, nowRemainingSeconds == 0 ? renewals + 1 : renewals);
    }

    /** The lease's key in {@code Table.LEASES}. */
    public static Bytes keyOf(LeaseId id) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(id.value()).array());
    }

    /** Encodes the lease as the protobuf message {@code leasepb.Lease}, as in etcd's database file. */
    public Bytes encode() {
        WireWriter out = new WireWriter(32);
        out.number(ID, id.value());
        out.number(TTL, ttlSeconds);
        out.number(REMAINING, remainingSeconds);
        out.number(RENEWALS, renewals);
        return out.toBytes();
    }

    public static Lease decode(Bytes bytes) {
        long id = 0;
        long ttl = 0;
        long remaining = 0;
        long renewals = 0;
        WireReader in = new WireReader(bytes);
        while (in.next()) {
            switch (in.field()) {
                case ID -> id = in.varint();
                case TTL -> ttl = in.varint();
                case REMAINING -> remaining = in.varint();
                case RENEWALS -> renewals = in.varint();
                default -> in.skip();
            }
        }
        return new Lease(new LeaseId(id), ttl, remaining, renewals);
    }
}
