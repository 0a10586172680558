package io.kvorum.raft;

import io.kvorum.model.Bytes;
import java.nio.file.Path;
import java.util.List;

/** The state machine that the log drives. Unless documented otherwise, all calls are sequential and come from one thread of the log. */
public interface StateMachine {
    /** The last position whose effect is durable. Called at startup and after {@link #loadSnapshot}. */
    LogPosition applied();

    /**
     * Applies committed entries, and returns when readers see their effect. The effect may be only in memory: after a crash, the log
     * delivers the entries after {@link #applied} again.
     */
    void apply(List<Committed> batch);

    /**
     * Makes the applied entries durable and returns the position of the last one; later entries must stay in the log. May be called on
     * any thread, concurrently with apply. A state machine whose apply is already durable need not override this method.
     */
    default LogPosition persist() {
        return applied();
    }

    /** Reports a leadership change. Must not block. */
    void leadershipChanged(Leadership leadership);

    /** Reports a change of the committed membership. Must not block. */
    void membersChanged(List<Member> members);

    /** The name of a member for log messages; its ID if it has no name yet. Called on any thread. Must not block. */
    default String nameOf(MemberId member) {
        return member.toString();
    }

    /** The disk space that {@link #saveSnapshot} needs; 0 if unknown. Called on any thread. */
    default long stateBytes() {
        return 0;
    }

    /** Writes a copy of the state into an existing, empty directory. Runs on a separate thread, concurrently with apply. */
    LogPosition saveSnapshot(Path directory);

    /**
     * Replaces the whole state with the copy that another member's {@link #saveSnapshot} wrote into the directory. The state machine may
     * take ownership of the files: they are not modified or loaded again.
     */
    void loadSnapshot(Path directory);

    /** The log has failed, for example because of a disk error or corruption. The member must stop serving and report why. */
    void failed(String reason, Throwable cause);

    /** A committed entry. An empty entry is internal to the log and only advances the position. */
    record Committed(LogPosition position, Bytes entry) {}
}
