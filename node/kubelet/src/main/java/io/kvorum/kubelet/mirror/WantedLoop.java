package io.kvorum.kubelet.mirror;

import io.kvorum.client.image.ImagePlan;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The task that fetches the missing images of the plan one after another, each with its own backoff. Not thread-safe. */
final class WantedLoop {
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);
    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(2));

    interface Fetch {
        void run(ImagePlan.Wanted wanted) throws InterruptedException;
    }

    private record Attempt(ImagePlan.Wanted wanted, int count, long nextNanos) {}

    private final KeptImages kept;
    private final Predicate<ImagePlan.Wanted> isMissing;
    private final Fetch fetch;
    private final Map<ImagePlan.Key, Attempt> attempts = new HashMap<>();

    private WantedLoop(KeptImages kept, Predicate<ImagePlan.Wanted> isMissing, Fetch fetch) {
        this.kept = kept;
        this.isMissing = isMissing;
        this.fetch = fetch;
    }

    static BackgroundTask build(
            BackgroundTask.Builder task, KeptImages kept, Predicate<ImagePlan.Wanted> isMissing, Fetch fetch) {
        var loop = new WantedLoop(kept, isMissing, fetch);
        return task.every(loop::pause).deadline(Duration.ofDays(2)).build(loop::step);
    }

    private void step() throws InterruptedException {
        List<ImagePlan.Wanted> all = kept.plan().wanted();
        attempts.values().removeIf(attempt -> !all.contains(attempt.wanted()));
        for (ImagePlan.Wanted wanted : all) {
            Attempt last = attempts.get(wanted.key());
            if (!isMissing.test(wanted)) {
                attempts.remove(wanted.key());
            } else if (last == null || System.nanoTime() - last.nextNanos() >= 0) {
                fetch.run(wanted);
                int count = last == null ? 1 : last.count() + 1;
                long nextNanos = System.nanoTime() + RETRY.after(count).toNanos();
                attempts.put(wanted.key(), new Attempt(wanted, count, nextNanos));
            }
        }
    }

    private Duration pause() {
        return attempts.values().stream()
                .map(attempt -> Duration.ofNanos(attempt.nextNanos() - System.nanoTime()))
                .map(wait -> wait.compareTo(SHORTEST_PAUSE) > 0 ? wait : SHORTEST_PAUSE)
                .reduce(CHECK_INTERVAL, (one, other) -> one.compareTo(other) < 0 ? one : other);
    }
}
