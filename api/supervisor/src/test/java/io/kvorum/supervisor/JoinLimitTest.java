package io.kvorum.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class JoinLimitTest {
    @Test
    void oneClientLeavesSeatsForOthersAtItsAddress() throws Exception {
        var limit = new JoinLimit(10);
        var started = new Semaphore(0);
        var finish = new CompletableFuture<String>();
        var busy = new JoinClient("system:node:h3", "10.0.0.9", false);
        List<FutureTask<String>> requests = Stream.generate(() -> new FutureTask<>(() -> limit.run(busy, () -> {
                    started.release();
                    return finish.join();
                })))
                .limit(50)
                .toList();
        for (Thread thread : requests.stream().map(Thread::startVirtualThread).toList()) {
            while (thread.getState() == Thread.State.RUNNABLE) {
                Thread.onSpinWait();
            }
        }
        started.acquire(JoinLimit.SEATS_PER_CLIENT);

        assertThat(limit.run(new JoinClient("10.0.0.9", "10.0.0.9", false), () -> "joined"))
                .isEqualTo("joined");
        assertThat(started.availablePermits()).isZero();
        finish.complete("served");
        assertThat(requests).allSatisfy(request -> assertThat(request.get()).isEqualTo("served"));
    }
}
