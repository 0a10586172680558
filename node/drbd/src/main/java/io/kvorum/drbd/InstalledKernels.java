package io.kvorum.drbd;

import io.kvorum.files.Directories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a kernel update that lacks DRBD before the host boots it. Thread-safe. */
record InstalledKernels(Path boot, Path modules) {
    static final InstalledKernels OF_HOST = new InstalledKernels(Path.of("/boot"), Path.of("/lib/modules"));

    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

    /** Considers only the kernels of the running one's flavour. */
    Optional<String> newestWithoutDrbd(String running) throws IOException {
        Optional<String> newest = (Files.isDirectory(modules) ? Directories.names(modules) : List.<String>of())
                .stream()
                        .filter(release -> flavour(release).equals(flavour(running))
                                && Files.exists(boot.resolve("vmlinuz-" + release)))
                        .max(InstalledKernels::compare)
                        .filter(release -> compare(release, running) > 0);
        return newest.isPresent() && (lists(newest.get(), "modules.dep") || lists(newest.get(), "modules.builtin"))
                ? Optional.empty()
                : newest;
    }

    private boolean lists(String release, String name) throws IOException {
        Path file = modules.resolve(release).resolve(name);
        if (Files.notExists(file)) {
            return false;
        }
        try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.anyMatch(line -> line.contains("/drbd.ko"));
        }
    }

    private static String flavour(String release) {
        return release.replaceAll("[^a-z]", "");
    }

    private static int compare(String first, String second) {
        return Arrays.compare(numbers(first), numbers(second));
    }

    private static long[] numbers(String release) {
        return NUMBER.matcher(release)
                .results()
                .mapToLong(found -> Long.parseLong(found.group()))
                .toArray();
    }
}
