package io.kvorum.torture.fault;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/** Flips a bit anywhere in a stopped member's database, in a used or an unused page. */
final class StateDamage {
    private StateDamage() {}

    /**
     * @param state the directory with the databases and the marker of the current one
     * @param where the position in the file, between 0 and 1
     * @return false if there is no database
     */
    static boolean flip(Path state, double where, Random random) {
        try {
            Path current = state.resolve("current");
            if (!Files.exists(current)) {
                return false;
            }
            Path file = state.resolve(Files.readString(current).strip()).resolve("data.mdb");
            try (var content = new RandomAccessFile(file.toFile(), "rw")) {
                if (content.length() == 0) {
                    return false;
                }
                long at = (long) (where * content.length());
                content.seek(at);
                int old = content.read();
                content.seek(at);
                content.write(old ^ (1 << random.nextInt(8)));
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
