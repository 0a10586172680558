package io.kvorum.nodestate.replaced;

import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.time.Duration;

/** Erases the entries of {@link ReplacedData} whose time has ended. A process has one. Thread-safe. */
public final class ReplacedDataUpkeep implements AutoCloseable {
    private final BackgroundTask task;

    public ReplacedDataUpkeep(ReplacedData store) {
        var counter = new HourCounter(store);
        this.task = BackgroundTask.named("replaced-data")
                .every(Duration.ofMinutes(10))
                .deadline(Duration.ofHours(6))
                .expecting(IOException.class)
                .start(() -> {
                    for (KeptEntry entry : counter.count(store.list(), System.nanoTime())) {
                        store.erase(entry, HourCounter.grounds());
                    }
                    counter.sweep(System.nanoTime());
                });
    }

    @Override
    public void close() {
        task.close();
    }
}
