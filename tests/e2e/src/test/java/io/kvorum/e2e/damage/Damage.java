package io.kvorum.e2e.damage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** A way to damage a file. */
enum Damage {
    DELETE,
    EMPTY,
    HALVE,
    ZERO,
    FLIP,
    MIDDLE;

    private static final int PAGE_BYTES = 4096;

    /** Links and empty files can only be deleted. */
    boolean appliesTo(Path file) throws IOException {
        return this == DELETE || (!Files.isSymbolicLink(file) && Files.size(file) > 0);
    }

    /** Keeps the modification time, as a faulty disk does. */
    void apply(Path file, long seed) throws IOException {
        if (this == DELETE) {
            Files.delete(file);
            return;
        }
        var modified = Files.getLastModifiedTime(file);
        byte[] content = Files.readAllBytes(file);
        Files.write(
                file,
                switch (this) {
                    case DELETE, EMPTY -> new byte[0];
                    case HALVE -> Arrays.copyOf(content, content.length / 2);
                    case ZERO -> new byte[content.length];
                    case FLIP -> flip(content, new SplittableRandom(seed));
                    case MIDDLE -> zeroMiddle(content);
                });
        Files.setLastModifiedTime(file, modified);
    }

    /** Zeroes the page in the middle of the used bytes, or about a third of a small file. */
    private static byte[] zeroMiddle(byte[] content) {
        int[] used =
                IntStream.range(0, content.length).filter(i -> content[i] != 0).toArray();
        int middle = used.length == 0 ? 0 : used[used.length / 2];
        int length = Math.clamp(content.length / 3, 1, PAGE_BYTES);
        int start = middle / length * length;
        Arrays.fill(content, start, Math.min(content.length, start + length), (byte) 0);
        return content;
    }

    /** Prefers bytes that are not zero, because most of a preallocated file is unused. */
    private static byte[] flip(byte[] content, SplittableRandom random) {
        int[] used =
                IntStream.range(0, content.length).filter(i -> content[i] != 0).toArray();
        int offset = used.length == 0 ? 0 : used[(int) (random.nextDouble() * used.length)];
        content[offset] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        return content;
    }
}
