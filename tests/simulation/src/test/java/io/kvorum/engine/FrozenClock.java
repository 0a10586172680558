package io.kvorum.engine;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.raft.ReplicatedLog;
import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * Opens a store whose lease clock is stopped and that flushes only on request. Both normally run in real time on their own threads,
 * which a seed cannot reproduce, so the simulation drives them in virtual time.
 */
public final class FrozenClock {
    private FrozenClock() {}

    /** @param flushes receives each flush, to be run once; closing the store simulates a crash and writes nothing */
    public static EmbeddedStore open(
            EngineConfig config, ReplicatedLog log, InstantSource clock, Consumer<Runnable> flushes) {
        return EmbeddedStore.open(config, log, clock, () -> 0L, new Handed(flushes));
    }

    private record Handed(Consumer<Runnable> flushes) implements FlushSchedule {
        @Override
        public void due(Runnable flush) {
            flushes.accept(flush);
        }

        @Override
        public void plenty(Runnable flush) {
            flushes.accept(flush);
        }

        @Override
        public void swept(Runnable flush) {
            // Caused by a thread that the simulation does not control; the next flush includes it.
        }

        @Override
        public void close(Runnable flush) {
            // A crash.
        }
    }
}
