package io.kvorum.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Feeds mutations of valid inputs to a parser, under limits on time and allocation for each input. The properties {@code test.seed} and
 * {@code fuzz.scale} choose and multiply the inputs.
 */
public final class Fuzzer {
    private static final long SEED = Long.getLong("test.seed", 1);
    private static final int SCALE = Integer.getInteger("fuzz.scale", 1);
    private static final int MAX_INPUT_BYTES = 256 << 10;
    private static final long MAX_ALLOCATED_BYTES = 512 << 20;
    private static final Duration MAX_CPU_TIME = Duration.ofSeconds(10);
    private static final byte[] BOUNDARY_BYTES = {0, 1, 0x7e, 0x7f, (byte) 0x80, (byte) 0xc0, (byte) 0xff};

    /** Parses one input. It returns false when the parser rejects it in the documented way, and throws for anything else. */
    public interface Parser {
        boolean accepts(byte[] input) throws Exception;
    }

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final List<byte[]> samples;
    private final List<String> tokens;

    /** @param tokens syntax tokens to insert */
    public Fuzzer(List<byte[]> samples, String... tokens) {
        this.samples = samples;
        this.tokens = List.of(tokens);
    }

    public static List<byte[]> texts(String... samples) {
        return Stream.of(samples)
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    public void run(int rounds, Parser parser) throws Exception {
        for (byte[] sample : samples) {
            assertThat(parser.accepts(sample)).as("sample %s", show(sample)).isTrue();
        }
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        for (long round = 0; round < (long) rounds * SCALE; round++) {
            byte[] input = mutated();
            long allocated = threads.getCurrentThreadAllocatedBytes();
            long cpuNanos = threads.getCurrentThreadCpuTime();
            try {
                parser.accepts(input);
                assertThat(threads.getCurrentThreadAllocatedBytes() - allocated)
                        .as("bytes allocated")
                        .isLessThan(MAX_ALLOCATED_BYTES);
                assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - cpuNanos))
                        .as("CPU time")
                        .isLessThan(MAX_CPU_TIME);
            } catch (Exception | AssertionError | VirtualMachineError failure) {
                throw new AssertionError("seed %d, round %d, input %s".formatted(SEED, round, show(input)), failure);
            }
        }
    }

    private byte[] mutated() {
        byte[] input = sample();
        for (int steps = 1 + random.nextInt(4); steps > 0; steps--) {
            int at = random.nextInt(input.length + 1);
            int rest = input.length - at;
            input = switch (random.nextInt(8)) {
                case 0 -> replace(input, at, Math.min(rest, 1), new byte[] {(byte) random.nextInt(256)});
                case 1 ->
                    replace(input, at, Math.min(rest, 1), new byte[] {
                        BOUNDARY_BYTES[random.nextInt(BOUNDARY_BYTES.length)]
                    });
                case 2 -> replace(input, at, random.nextInt(Math.min(rest, 16) + 1), new byte[0]);
                case 3 -> replace(input, at, rest, random.nextBoolean() ? new byte[0] : piece(sample(), 4096));
                case 4 -> replace(input, at, 0, piece(sample(), 64));
                case 5 -> replace(input, at, 0, token());
                case 6 -> replace(input, at, random.nextInt(Math.min(rest, 8) + 1), token());
                default -> replace(input, at, 0, repeated(random.nextBoolean() ? token() : piece(input, 32)));
            };
        }
        return input;
    }

    private byte[] sample() {
        return samples.get(random.nextInt(samples.size()));
    }

    private byte[] token() {
        return tokens.isEmpty()
                ? piece(sample(), 8)
                : tokens.get(random.nextInt(tokens.size())).getBytes(StandardCharsets.UTF_8);
    }

    private byte[] piece(byte[] source, int maxBytes) {
        int from = random.nextInt(source.length + 1);
        return Arrays.copyOfRange(source, from, from + random.nextInt(Math.min(source.length - from, maxBytes) + 1));
    }

    /** Occasionally repeats the piece often enough for deep nesting and long lists. */
    private byte[] repeated(byte[] piece) {
        int times = 2 + random.nextInt(random.nextInt(50) == 0 ? 30_000 : 8);
        var out = new ByteArrayOutputStream();
        for (int i = 0; i < times && out.size() < MAX_INPUT_BYTES; i++) {
            out.writeBytes(piece);
        }
        return out.toByteArray();
    }

    private static byte[] replace(byte[] input, int at, int length, byte[] replacement) {
        var out = new ByteArrayOutputStream();
        out.write(input, 0, at);
        out.writeBytes(replacement);
        out.write(input, at + length, input.length - at - length);
        return out.toByteArray();
    }

    private static String show(byte[] input) {
        return "of %d bytes, in base64: %s"
                .formatted(
                        input.length,
                        Base64.getEncoder().encodeToString(Arrays.copyOf(input, Math.min(input.length, 1500))));
    }
}
