package io.kvorum.model.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Timeout(60)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CarrierWatchdogTest {
    private static final CompletableFuture<Integer> RELEASE = new CompletableFuture<>();

    /** A virtual thread keeps its carrier while it initializes this class or waits for that. */
    private static final class Blocking {
        static final int VALUE = RELEASE.join();

        static void load() {
            assertThat(VALUE).isOne();
        }
    }

    @Test
    void deadlockOfAllCarriersEndsAndTheAddedCarriersAreRemoved() throws Exception {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int carriers = scheduler.getParallelism();
        var mounted = new CountDownLatch(carriers);
        for (int i = 0; i < carriers + 10; i++) {
            Threads.start("loader", () -> {
                mounted.countDown();
                Blocking.load();
            });
        }
        var watchdog = new CarrierWatchdog(Duration.ofSeconds(1));
        try {
            mounted.await();
            Thread releaser = Threads.start("releaser", () -> RELEASE.complete(1));
            assertThat(releaser.join(Duration.ofMillis(200)))
                    .as("ran without a carrier")
                    .isFalse();

            while (!RELEASE.isDone()) {
                watchdog.check();
            }
        } finally {
            RELEASE.complete(1);
        }

        while (scheduler.getParallelism() > carriers && !Thread.interrupted()) {
            watchdog.check();
        }
        assertThat(scheduler.getParallelism()).isEqualTo(carriers);
    }

    @Test
    @Order(1)
    @EnabledOnOs(OS.LINUX)
    void busyCarriersAreNotMultiplied() throws InterruptedException {
        var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        int carriers = scheduler.getParallelism();
        int limit = Math.max(16 * carriers, 4 * scheduler.getPoolSize());
        var isBusy = new AtomicBoolean(true);
        for (int i = 0; i < 200; i++) {
            Threads.start("busy", () -> {
                while (isBusy.get()) {
                    Thread.onSpinWait();
                }
            });
        }
        var watchdog = new CarrierWatchdog(Duration.ofMillis(200));
        var check = new FutureTask<>(() -> {
            while (isBusy.get()) {
                watchdog.check();
            }
            return true;
        });
        Thread checker = Thread.ofPlatform().start(check);
        try {
            checker.join(Duration.ofSeconds(3));

            assertThat(scheduler.getParallelism()).isLessThanOrEqualTo(limit);
        } finally {
            isBusy.set(false);
            checker.join();
            scheduler.setParallelism(carriers);
            while (scheduler.getMountedVirtualThreadCount() + scheduler.getQueuedVirtualThreadCount() > 0
                    && !Thread.interrupted()) {
                Thread.onSpinWait();
            }
        }
    }
}
