package io.kvorum.model.linux;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A procfs file with one named value per line. Each call reads the file; a value is empty if it is missing or the file is unreadable. */
public record ProcFile(Path path) {
    private static final int MAX_BYTES = 64 << 10;
    /** Bounded, because all patterns are constants of the callers. */
    private static final Map<String, Pattern> PATTERNS = new ConcurrentHashMap<>();

    /** Returns the value of a line such as {@code MemTotal: 1000 kB}, in bytes. */
    public Optional<Long> bytes(String field) {
        return number(field + ":").map(kibibytes -> kibibytes << 10);
    }

    /** Returns the number that follows the title, a regular expression, at the start of a line. */
    public Optional<Long> number(String title) {
        return match(title + "\\s+(\\d{1,18})\\b");
    }

    /** Returns the number that is the file's content; empty for {@code max}, and for a number of 19 digits, which also means no limit. */
    Optional<Long> value() {
        return match("(\\d{1,18})$");
    }

    /** @param pattern matches at the start of a line, and has the number as its group */
    Optional<Long> match(String pattern) {
        return matches(pattern).findFirst();
    }

    /** Returns the numbers of a file that has one in each line. */
    List<Long> values() {
        return matches("(\\d{1,18})\\n").toList();
    }

    private Stream<Long> matches(String pattern) {
        // A file in /proc/sys returns data only to the first read, which must therefore be large enough.
        try (InputStream in = Files.newInputStream(path)) {
            return PATTERNS.computeIfAbsent(pattern, _ -> Pattern.compile("(?m)^" + pattern))
                    .matcher(new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1))
                    .results()
                    .map(line -> Long.valueOf(line.group(1)));
        } catch (IOException e) {
            return Stream.empty();
        }
    }
}
