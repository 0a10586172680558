package io.kvorum.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs in a separate JVM with a server's options. */
final class SerialHeapTest {
    private static final long MB = 1 << 20;

    @Test
    void youngGenerationHasSeparateSizesForIdleAndLoad() throws IOException, InterruptedException {
        List<Long> sizes = edenSizes("@../../dist/launcher/jvm.options", "@../../dist/launcher/server.options");

        assertThat(sizes).hasSize(3);
        assertThat(sizes.get(0)).isBetween(8 * MB, 12 * MB);
        assertThat(sizes.get(1)).isBetween(18 * MB, 28 * MB);
        assertThat(sizes.get(2)).isEqualTo(sizes.get(0));
    }

    @Test
    void otherGarbageCollectorsAreNotTuned() throws IOException, InterruptedException {
        assertThat(edenSizes("-XX:+UseParallelGC")).isEmpty();
    }

    private static List<Long> edenSizes(String... options) throws IOException, InterruptedException {
        var command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.command().addAll(List.of(options));
        command.command().addAll(List.of("-cp", System.getProperty("java.class.path"), SerialHeapTest.class.getName()));
        Process java = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        var printed = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(java.waitFor()).isZero();
        return printed.lines().map(Long::parseLong).toList();
    }

    /** Prints the size of the eden space at startup, under load, and after the load. */
    public static void main(String[] args) {
        // as much as a server retains, because the young generation's size depends on it
        var held = new byte[30][(int) MB];
        try {
            SerialHeap.ofThisProcess().ifPresent(SerialHeapTest::printSizes);
        } finally {
            Reference.reachabilityFence(held);
        }
    }

    private static void printSizes(HeapSizeController.Heap heap) {
        System.out.println(edenBytes());
        for (boolean isYoungLarge : List.of(true, false)) {
            heap.collect(isYoungLarge);
            System.out.println(edenBytes());
        }
    }

    private static long edenBytes() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Eden Space"))
                .mapToLong(pool -> pool.getUsage().getCommitted())
                .sum();
    }
}
