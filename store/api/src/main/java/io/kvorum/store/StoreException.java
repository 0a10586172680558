package io.kvorum.store;

import io.kvorum.model.Revision;
import io.kvorum.mvcc.auth.AuthProblem;
import java.time.Duration;
import java.time.Instant;

/** A failed store request. Each subclass documents whether anything changed and what the caller can do. */
public abstract sealed class StoreException extends RuntimeException {
    private StoreException(String message) {
        super(message);
    }

    /** The requested revision has been compacted; history starts after {@link #compacted()}. */
    public static final class Compacted extends StoreException {
        private final Revision compacted;

        public Compacted(Revision compacted) {
            super("revision is compacted; history starts after revision " + compacted);
            this.compacted = compacted;
        }

        public Revision compacted() {
            return compacted;
        }
    }

    /** The requested revision does not exist yet. */
    public static final class FutureRevision extends StoreException {
        public FutureRevision(Revision asked, Revision newest) {
            super("revision " + asked + " is in the future; the current revision is " + newest);
        }
    }

    /** There is no quorum. Nothing was written, and serializable reads still work. */
    public static final class NoQuorum extends StoreException {
        private final Instant since;

        public NoQuorum(Instant since) {
            this(since, "no quorum since " + since + "; writes are rejected until quorum is restored");
        }

        /** With a custom message, for an external datastore. */
        public NoQuorum(Instant since, String message) {
            super(message);
            this.since = since;
        }

        public Instant since() {
            return since;
        }
    }

    /** The write may or may not have happened; read to find out. */
    public static final class OutcomeUnknown extends StoreException {
        public OutcomeUnknown(String reason) {
            super("the write may or may not have happened: " + reason);
        }
    }

    /** The request timed out; a write may or may not have happened. */
    public static final class TimedOut extends StoreException {
        public TimedOut(String act, Duration limit) {
            super(act + " took longer than " + limit);
        }
    }

    /** Too many requests are in flight; nothing was written. */
    public static final class Busy extends StoreException {
        public Busy() {
            super("too many requests in flight; try again");
        }
    }

    /** The space quota is exceeded; only deletes and compaction are accepted. */
    public static final class Full extends StoreException {
        public Full(long usedBytes, long quotaBytes) {
            super("database space exceeded: %d of %d bytes; delete, compact and defragment"
                    .formatted(usedBytes, quotaBytes));
        }
    }

    /** The request is larger than the limit. */
    public static final class TooLarge extends StoreException {
        public TooLarge(long bytes, long limitBytes) {
            this("request is too large: %d bytes, limit %d".formatted(bytes, limitBytes));
        }

        public TooLarge(String message) {
            super(message);
        }
    }

    /** The request reads more than one response may contain. The message reports whether its writes were still applied. */
    public static final class ResponseTooLarge extends StoreException {
        public ResponseTooLarge(String message) {
            super(message);
        }
    }

    /** The transaction is malformed, for example writes a key twice. */
    public static final class Invalid extends StoreException {
        public Invalid(String message) {
            super(message);
        }
    }

    /** The fenced write came from a former leader; nothing was written. */
    public static final class Deposed extends StoreException {
        public Deposed(Fence fence, long term) {
            super("term %d has ended; the current term is %d".formatted(fence.term(), term));
        }
    }

    /** There is no such lease. */
    public static final class LeaseNotFound extends StoreException {
        public LeaseNotFound() {
            super("requested lease not found");
        }
    }

    /** A lease with this ID already exists. */
    public static final class LeaseExists extends StoreException {
        public LeaseExists() {
            super("lease already exists");
        }
    }

    /** The CORRUPT alarm is active because the members' states differ. Keys are not served until an operator repairs the cluster. */
    public static final class Corrupt extends StoreException {
        public Corrupt() {
            super("corrupt cluster");
        }
    }

    /** Authentication or authorization rejected the request. */
    public static final class AuthRejected extends StoreException {
        private final AuthProblem problem;

        public AuthRejected(AuthProblem problem) {
            super("refused: " + problem);
            this.problem = problem;
        }

        public AuthProblem problem() {
            return problem;
        }
    }

    /** The cluster's membership was not changed. */
    public static final class MembersRejected extends StoreException {
        private final Reason reason;

        public MembersRejected(Reason reason, String message) {
            super(message);
            this.reason = reason;
        }

        public Reason reason() {
            return reason;
        }

        /** The reason for the rejection. */
        public enum Reason {
            NOT_FOUND,
            BAD_ADDRESS,
            ADDRESS_TAKEN,
            NOT_A_LEARNER,
            LEARNER_NOT_READY,
            BAD_SUCCESSOR,
            NOT_LEADER,
            UNAVAILABLE
        }
    }

    /** Another long operation is in progress; retry later. */
    public static final class Occupied extends StoreException {
        public Occupied(String why) {
            super(why);
        }
    }

    /** The disk is full. Nothing was written, and serializable reads still work. */
    public static final class DiskFull extends StoreException {
        public DiskFull(String reason) {
            super("the datastore is not accepting writes: " + reason);
        }
    }

    /** The store is stopped or has failed. */
    public static final class Stopped extends StoreException {
        private final boolean isDamaged;

        public Stopped(String reason) {
            this(reason, false);
        }

        private Stopped(String reason, boolean isDamaged) {
            super("the datastore is unavailable: " + reason);
            this.isDamaged = isDamaged;
        }

        public static Stopped damaged(String reason) {
            return new Stopped("the database is damaged: " + reason, true);
        }

        /** Returns true if a SQL database reported damage, which a restart does not repair. */
        public boolean isDamaged() {
            return isDamaged;
        }
    }
}
