package io.kvorum.engine;

import io.kvorum.backend.BackendException;
import io.kvorum.engine.defrag.DatabaseFile;
import io.kvorum.engine.state.CurrentReplica;
import io.kvorum.engine.state.Replica;
import io.kvorum.engine.state.SpareSpace;
import io.kvorum.mvcc.Alarm;
import io.kvorum.store.StoreException;
import java.util.Optional;
import java.util.function.Supplier;

/** Presents the current replica's file to automatic defragmentation. Thread-safe. */
record ReplicaFile(CurrentReplica current, Maintenance maintenance, Supplier<Optional<String>> trouble)
        implements DatabaseFile {
    @Override
    public Usage usage() {
        Replica replica = current.get();
        boolean[] isCompacting = {false};
        replica.write(writer -> isCompacting[0] = writer.hasToSweep());
        try {
            return new Usage(
                    replica.sizeBytes(),
                    replica.sizeInUseBytes(),
                    SpareSpace.bytesIn(current.scratch()),
                    isCompacting[0]);
        } catch (BackendException e) {
            throw new StoreException.Stopped(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public boolean isHealthy() {
        return trouble.get().isEmpty()
                && maintenance.alarms().stream().noneMatch(alarm -> alarm.kind() == Alarm.Kind.CORRUPT);
    }

    @Override
    public boolean isDefragmenting() {
        return current.isDefragmenting();
    }

    @Override
    public long appliedIndex() {
        return current.get().applied().index();
    }

    @Override
    public void defragment() {
        maintenance.defragment();
    }
}
