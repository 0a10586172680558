package io.kvorum.engine;

import io.kvorum.backend.ReadView;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.engine.state.LayeredState;
import io.kvorum.engine.state.Layers;
import io.kvorum.model.Bytes;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.statemachine.Mvcc;
import io.kvorum.mvcc.storage.StoredState;
import io.kvorum.mvcc.storage.Table;
import io.kvorum.raft.LogPosition;
import java.nio.file.Path;
import java.util.List;

/**
 * A point-in-time view of one member's whole state on disk, while writes continue. Not thread-safe. Close it soon: the file cannot reuse
 * its free pages while the view is open.
 */
public final class StateSnapshot implements AutoCloseable {
    private final ReadView view;
    private final List<ClusterMember> members;
    private final Path scratch;
    private final long sizeInUseBytes;
    private final Runnable release;
    private boolean isClosed;

    StateSnapshot(ReadView view, List<ClusterMember> members, Path scratch, long sizeInUseBytes, Runnable release) {
        this.release = release;
        this.view = view;
        this.members = List.copyOf(members);
        this.scratch = scratch;
        this.sizeInUseBytes = sizeInUseBytes;
    }

    /** Visits all entries of the table in key order. */
    public void scan(Table table, Visitor visitor) {
        view.scan(table.text(), Bytes.EMPTY, (key, value) -> {
            visitor.visit(key, value);
            return true;
        });
    }

    /** Returns the position of the last log entry that the snapshot includes. */
    public LogPosition applied() {
        return new LogPosition(view.applied().term(), view.applied().index());
    }

    /** The revision of the last requested compaction; {@link Revision#ZERO} if there was none. */
    public Revision compacted() {
        return Mvcc.compactedIn(state());
    }

    /** The revision up to which compacted history is deleted from disk; {@link Revision#ZERO} if there is none. */
    public Revision swept() {
        return Mvcc.sweptIn(state());
    }

    private StoredState state() {
        return new LayeredState(Layers.none(), () -> view);
    }

    /** The members when the view was created, ordered by ID. */
    public List<ClusterMember> members() {
        return members;
    }

    /** The approximate size on disk. */
    public long sizeInUseBytes() {
        return sizeInUseBytes;
    }

    /** A directory for temporary files on the state's disk. It is emptied whenever the store is opened. */
    public Path scratch() {
        return scratch;
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            view.close();
            release.run();
        }
    }

    /** Visits entries. */
    @FunctionalInterface
    public interface Visitor {
        void visit(Bytes key, Bytes value);
    }
}
