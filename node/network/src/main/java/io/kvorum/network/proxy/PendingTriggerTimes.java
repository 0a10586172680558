package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** The trigger times of the EndpointSlice changes that the rules do not reflect yet. Any thread adds; one thread reads and removes. */
final class PendingTriggerTimes {
    static final String ANNOTATION = "endpoints.kubernetes.io/last-change-trigger-time";
    /** The limit on pending trigger times. Further changes are not measured until a sync succeeds. */
    static final int MAX_PENDING = 1000;

    private static final String HEADLESS = "service.kubernetes.io/headless";

    private final Instant start;
    private final Queue<Instant> times = new LinkedBlockingQueue<>(MAX_PENDING);

    /** @param start earlier changes are ignored, because their latency would include the time in which the proxy was not running */
    PendingTriggerTimes(Instant start) {
        this.start = start;
    }

    void changed(@Nullable EndpointSlice before, @Nullable EndpointSlice after) {
        if (after == null || isHeadless(after)) {
            return;
        }
        Optional<Instant> time = triggerTime(after).filter(start::isBefore);
        if (time.isPresent() && !time.equals(triggerTime(before))) {
            times.offer(time.get());
        }
    }

    private static boolean isHeadless(EndpointSlice slice) {
        return slice.getMetadata().getLabels() != null
                && slice.getMetadata().getLabels().containsKey(HEADLESS);
    }

    private static Optional<Instant> triggerTime(@Nullable EndpointSlice slice) {
        try {
            return Optional.ofNullable(slice)
                    .map(each -> each.getMetadata().getAnnotations())
                    .map(annotations -> annotations.get(ANNOTATION))
                    .map(Instant::parse);
        } catch (DateTimeParseException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the times in the order of their arrival. */
    List<Instant> all() {
        return List.copyOf(times);
    }

    void removeOldest(int count) {
        for (int i = 0; i < count; i++) {
            times.poll();
        }
    }
}
