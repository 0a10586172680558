package io.kvorum.kubelet.server;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** A bounded cache whose entries expire. When it is full, the oldest entries are evicted. Thread-safe. */
final class ExpiringCache<Q, A> {
    private static final int MOST = 1024;

    private record Answer<A>(A value, Instant until) {}

    private final Function<A, Duration> lifetime;
    private final InstantSource clock;
    private final Map<Q, Answer<A>> answers = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Q, Answer<A>> eldest) {
            return size() > MOST;
        }
    };

    ExpiringCache(Function<A, Duration> lifetime, InstantSource clock) {
        this.lifetime = lifetime;
        this.clock = clock;
    }

    /**
     * Returns the cached value, or loads it from {@code source}. No lock is held while loading, so concurrent callers may both load the
     * value.
     */
    A get(Q question, Function<Q, A> source) {
        Optional<A> known = known(question);
        if (known.isPresent()) {
            return known.get();
        }
        A fresh = source.apply(question);
        synchronized (answers) {
            answers.remove(question);
            answers.put(question, new Answer<>(fresh, clock.instant().plus(lifetime.apply(fresh))));
        }
        return fresh;
    }

    Optional<A> known(Q question) {
        synchronized (answers) {
            return Optional.ofNullable(answers.get(question))
                    .filter(answer -> clock.instant().isBefore(answer.until()))
                    .map(Answer::value);
        }
    }
}
