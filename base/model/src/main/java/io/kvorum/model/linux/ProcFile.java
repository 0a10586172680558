package io.kvorum.model.linux;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A procfs file with one named value per line. Each call reads the file; a value is empty if it is missing or the file is unreadable. */
public record ProcFile(Path path) {
    public static final ProcFile MEMINFO = new ProcFile(Path.of("/proc/meminfo"));

    /** Returns the value of a line such as {@code MemTotal: 1000 kB}, in bytes. */
    public Optional<Long> bytes(String field) {
        return number(field + ":").map(kibibytes -> kibibytes << 10);
    }

    /** Returns the number that follows the title at the start of a line. */
    Optional<Long> number(String title) {
        try {
            Matcher line = Pattern.compile("(?m)^" + title + "\\s+(\\d{1,18})\\b")
                    .matcher(Files.readString(path, StandardCharsets.ISO_8859_1));
            return line.find() ? Optional.of(Long.valueOf(line.group(1))) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
