package io.kvorum.server.node;

import io.kvorum.model.task.Threads;
import io.kvorum.network.standby.StandbyProcess;
import io.kvorum.server.host.Logging;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** The entry point of a node's standby, which only that node's watchdog starts. The argument is the directory of its state. */
final class StandbyMain {
    private static final Duration STOP_DEADLINE = Duration.ofSeconds(10);

    private StandbyMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        // Scripts that look for the node's JVM by its name must not find this one.
        Files.writeString(Path.of("/proc/self/comm"), "kvorum-standby");
        Logging.start(false);
        var stopRequest = new CountDownLatch(1);
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(Threads.platform("standby-stop").newThread(() -> {
            stopRequest.countDown();
            try {
                var _ = main.join(STOP_DEADLINE);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }));
        new StandbyProcess(Path.of(arguments[0]), stopRequest).run();
    }
}
