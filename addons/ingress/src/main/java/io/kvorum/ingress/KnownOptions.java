package io.kvorum.ingress;

import java.util.List;
import java.util.regex.Pattern;

/** The command-line options of the packaged Traefik, which exits when it is given any other. Immutable. */
final class KnownOptions {
    private static final List<Pattern> PATTERNS = JsonTrees.resource("options.txt")
            .lines()
            .filter(line -> !line.startsWith("#"))
            .map(KnownOptions::pattern)
            .toList();

    private KnownOptions() {}

    static boolean contain(String name) {
        return PATTERNS.stream().anyMatch(pattern -> pattern.matcher(name).matches());
    }

    private static Pattern pattern(String line) {
        String name = line.replace(".**", "")
                .replace(".", "\\.")
                .replace("[*]", "\\[\\d+]")
                .replace("*", "[^.]+");
        return Pattern.compile(name + (line.endsWith(".**") ? "(\\..+)?" : ""), Pattern.CASE_INSENSITIVE);
    }
}
