package io.kvorum.status.rule;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Measures the time to append one page to a file and sync it. Stateless. */
public final class FsyncTime {
    private static final Duration BUDGET = Duration.ofSeconds(2);
    private static final int SYNCS = 21;
    private static final int PAGE_BYTES = 4096;

    private FsyncTime() {}

    /** Uses a temporary file. It is unlinked as soon as it is open, so nothing remains even if the process is killed. */
    public static Duration median(Path directory) throws IOException {
        Path file = directory.resolve(".doctor-" + ProcessHandle.current().pid() + "-"
                + Thread.currentThread().threadId());
        List<Duration> times = new ArrayList<>();
        try (var channel = FileChannel.open(
                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            long end = System.nanoTime() + BUDGET.toNanos();
            do {
                long begun = System.nanoTime();
                channel.write(ByteBuffer.allocate(PAGE_BYTES));
                channel.force(false);
                times.add(Duration.ofNanos(System.nanoTime() - begun));
            } while (times.size() < SYNCS && System.nanoTime() - end < 0);
        }
        Collections.sort(times);
        return times.get(times.size() / 2);
    }
}
