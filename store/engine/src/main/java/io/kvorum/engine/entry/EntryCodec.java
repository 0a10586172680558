package io.kvorum.engine.entry;

import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Alarm;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.MemberRecord;
import io.kvorum.mvcc.TxnRules;
import java.time.Instant;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes an entry: format version, request ID, time, fence, command and, from format 2, a CRC-32C of all these. A log keeps its
 * entries across upgrades, so every released format stays readable. Stateless.
 */
public final class EntryCodec {
    private static final int PLAIN = 1;
    /** Available from cluster version {@link ClusterVersion#ENTRY_CHECKSUMS}. */
    private static final int WITH_CHECKSUM = 2;

    private static final int TRANSACT = 1;
    private static final int COMPACT = 2;
    private static final int LEASE_GRANT = 3;
    private static final int LEASE_REVOKE = 4;
    private static final int LEASE_CHECKPOINT = 5;
    private static final int CHANGE_ALARM = 6;
    private static final int DESCRIBE_MEMBER = 7;
    private static final int FORGET_MEMBER = 8;
    private static final int CHANGE_AUTH = 9;
    private static final int AUTHORIZED = 10;
    private static final int LEASE_PROBE = 11;
    private static final int LEASE_EXPIRE = 12;
    /** Available from cluster version {@link ClusterVersion#ETCD_TXN_RULES}. */
    private static final int TRANSACT_AS_ETCD = 13;

    private static final int RAISE_CLUSTER_VERSION = 14;

    /** The number of bytes that suffices for an entry without keys and values. */
    private static final int LITTLE = 64;

    private static final List<Alarm.Kind> ALARMS = List.of(Alarm.Kind.values());

    private EntryCodec() {}

    public static Bytes encode(Entry entry, boolean hasChecksum) {
        ByteWriter out = new ByteWriter(expectedBytes(entry.command()) + Long.BYTES);
        out.octet(hasChecksum ? WITH_CHECKSUM : PLAIN);
        out.fixed(entry.id().run());
        out.number(entry.id().number());
        out.number(entry.at().toEpochMilli());
        out.number(entry.fenceTerm());
        write(entry.command(), out);
        if (hasChecksum) {
            out.fixed(checksum(out.toBytes()));
        }
        return out.toBytes();
    }

    private static long checksum(Bytes bytes) {
        var crc = new CRC32C();
        crc.update(bytes.asReadOnlyBuffer());
        return crc.getValue();
    }

    private static int expectedBytes(Command command) {
        return switch (command) {
            case Command.Transact transact -> TxnCodec.expectedBytes(transact.txn());
            case Command.Authorized authorized -> expectedBytes(authorized.command());
            case Command.Compact _,
                    Command.LeaseGrant _,
                    Command.LeaseRevoke _,
                    Command.LeaseExpire _,
                    Command.LeaseCheckpoint _,
                    Command.LeaseProbe _,
                    Command.ChangeAlarm _,
                    Command.DescribeMember _,
                    Command.ForgetMember _,
                    Command.RaiseClusterVersion _,
                    Command.ChangeAuth _ -> LITTLE;
        };
    }

    private static void write(Command command, ByteWriter out) {
        switch (command) {
            case Command.Transact transact -> {
                out.octet(transact.rules() == TxnRules.ETCD ? TRANSACT_AS_ETCD : TRANSACT);
                TxnCodec.write(transact.txn(), out);
            }
            case Command.Compact compact -> {
                out.octet(COMPACT);
                out.number(compact.revision().value());
            }
            case Command.LeaseGrant grant -> {
                out.octet(LEASE_GRANT);
                out.number(grant.id().value());
                out.number(grant.ttlSeconds());
            }
            case Command.LeaseRevoke revoke -> {
                out.octet(LEASE_REVOKE);
                out.number(revoke.id().value());
            }
            case Command.LeaseExpire expire -> {
                out.octet(LEASE_EXPIRE);
                out.number(expire.id().value());
                out.number(expire.renewals());
            }
            case Command.LeaseCheckpoint checkpoint -> {
                out.octet(LEASE_CHECKPOINT);
                out.number(checkpoint.id().value());
                out.number(checkpoint.remainingSeconds());
            }
            case Command.LeaseProbe probe -> {
                out.octet(LEASE_PROBE);
                out.number(probe.id().value());
            }
            case Command.ChangeAlarm change -> {
                out.octet(CHANGE_ALARM);
                out.number(change.alarm().member());
                out.octet(ALARMS.indexOf(change.alarm().kind()));
                out.flag(change.isRaised());
            }
            case Command.DescribeMember describe -> {
                out.octet(DESCRIBE_MEMBER);
                out.bytes(describe.member().encode());
            }
            case Command.ForgetMember forget -> {
                out.octet(FORGET_MEMBER);
                out.number(forget.id());
            }
            case Command.RaiseClusterVersion raise -> {
                out.octet(RAISE_CLUSTER_VERSION);
                out.number(raise.version());
            }
            case Command.ChangeAuth change -> {
                out.octet(CHANGE_AUTH);
                AuthCodec.write(change.change(), out);
            }
            case Command.Authorized authorized -> {
                out.octet(AUTHORIZED);
                out.number(authorized.authRevision());
                write(authorized.command(), out);
            }
        }
    }

    /** The bytes are not an entry that this release can decode. */
    public static final class Unreadable extends IllegalArgumentException {
        Unreadable(RuntimeException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** @throws Unreadable if this release cannot decode the bytes */
    public static Entry decode(Bytes bytes) {
        try {
            return read(bytes);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new Unreadable(e);
        }
    }

    private static Entry read(Bytes bytes) {
        ByteReader in = new ByteReader(verified(bytes));
        int format = in.octet();
        if (format != PLAIN && format != WITH_CHECKSUM) {
            throw new IllegalArgumentException(
                    "an entry has format %d, and this release supports up to %d; upgrade this server"
                            .formatted(format, WITH_CHECKSUM));
        }
        Entry.Id id = new Entry.Id(in.fixed(), in.number());
        Instant at = Instant.ofEpochMilli(in.number());
        Entry entry = new Entry(id, at, in.number(), command(in));
        if (!in.isAtEnd()) {
            throw new IllegalArgumentException("an entry has trailing bytes");
        }
        return entry;
    }

    /** Returns the entry without its checksum. */
    private static Bytes verified(Bytes entry) {
        if (entry.at(0) != WITH_CHECKSUM) {
            return entry;
        }
        int end = Math.max(0, entry.length() - Long.BYTES);
        Bytes content = entry.slice(0, end);
        if (new ByteReader(entry.slice(end, entry.length())).fixed() != checksum(content)) {
            throw new IllegalArgumentException(
                    "an entry does not match its checksum: it was damaged after it was proposed");
        }
        return content;
    }

    private static Command raiseClusterVersion(long version) {
        ClusterVersion.problemWith(version).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        return new Command.RaiseClusterVersion(version);
    }

    private static Command command(ByteReader in) {
        int kind = in.octet();
        return switch (kind) {
            case TRANSACT -> new Command.Transact(TxnCodec.read(in));
            case TRANSACT_AS_ETCD -> new Command.Transact(TxnCodec.read(in), TxnRules.ETCD);
            case COMPACT -> new Command.Compact(new Revision(in.number()));
            case LEASE_GRANT -> new Command.LeaseGrant(new LeaseId(in.number()), in.number());
            case LEASE_REVOKE -> new Command.LeaseRevoke(new LeaseId(in.number()));
            case LEASE_EXPIRE -> new Command.LeaseExpire(new LeaseId(in.number()), in.number());
            case LEASE_CHECKPOINT -> new Command.LeaseCheckpoint(new LeaseId(in.number()), in.number());
            case CHANGE_ALARM -> new Command.ChangeAlarm(new Alarm(in.number(), ALARMS.get(in.octet())), in.flag());
            case DESCRIBE_MEMBER -> new Command.DescribeMember(MemberRecord.decode(in.bytes()));
            case FORGET_MEMBER -> new Command.ForgetMember(in.number());
            case RAISE_CLUSTER_VERSION -> raiseClusterVersion(in.number());
            case CHANGE_AUTH -> new Command.ChangeAuth(AuthCodec.read(in));
            case LEASE_PROBE -> new Command.LeaseProbe(new LeaseId(in.number()));
            case AUTHORIZED -> new Command.Authorized(in.number(), command(in));
            default ->
                throw new IllegalArgumentException(
                        "an entry contains command %d, which this release does not support; upgrade this server"
                                .formatted(kind));
        };
    }
}
