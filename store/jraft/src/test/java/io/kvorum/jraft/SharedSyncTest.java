package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SharedSyncTest {
    private final AtomicLong nanos = new AtomicLong();
    private final List<Runnable> timers = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private final SharedSync sync = new SharedSync((task, _) -> timers.add(task), nanos::get);

    @BeforeEach
    void becomeIdle() {
        nanos.addAndGet(SharedSync.IDLE.toNanos());
    }

    private void add(String entry, boolean canWait) {
        sync.add(canWait, () -> log.add(entry));
    }

    @Test
    void anIdleLeaderAppendsRenewalsTogetherAfterTheWindow() {
        add("a", true);
        add("b", true);
        assertThat(log).isEmpty();
        assertThat(timers).hasSize(1);

        timers.getFirst().run();

        assertThat(log).containsExactly("a", "b");
    }

    @Test
    void anotherWriteReleasesTheHeldEntriesOnce() {
        add("a", true);
        add("write", false);
        assertThat(log).containsExactly("a", "write");

        timers.getFirst().run();

        assertThat(log).containsExactly("a", "write");
    }

    @Test
    void aClientThatRenewsContinuouslyWaitsOnlyOnce() {
        add("first", true);
        timers.getFirst().run();

        for (int i = 0; i < 10; i++) {
            nanos.addAndGet(SharedSync.IDLE.toNanos() / 2);
            add("next", true);
        }

        assertThat(log).hasSize(11);
    }
}
