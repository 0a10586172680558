package io.kvorum.sql.dialect;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a PostgreSQL password file, whose lines are {@code host:port:database:user:password}. Stateless. */
final class PostgresPasswordFile {
    private static final Logger LOG = LoggerFactory.getLogger(PostgresPasswordFile.class);
    private static final Pattern LINE = Pattern.compile("((?:[^:\\\\]|\\\\.)*+):".repeat(4) + "(.*)");

    private PostgresPasswordFile() {}

    /** Returns the password of the first line that matches the endpoint's first host. */
    static Optional<String> find(Path file, PostgresAddress address) {
        String[] server = address.hosts().split(",", 2)[0].split(":(?=\\d+$)", 2);
        List<String> wanted = List.of(
                server[0].replaceAll("[\\[\\]]", ""),
                server.length == 2 ? server[1] : "5432",
                address.database(),
                address.user());
        try {
            return Files.readAllLines(file).stream()
                    .map(LINE::matcher)
                    .filter(line -> line.matches() && applies(line, wanted))
                    .findFirst()
                    .map(line -> unescape(line.group(5)));
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", e.toString())
                    .log("failed to read the PostgreSQL password file");
            return Optional.empty();
        }
    }

    private static boolean applies(Matcher line, List<String> wanted) {
        return IntStream.range(0, wanted.size())
                .allMatch(i -> line.group(i + 1).equals("*")
                        || unescape(line.group(i + 1)).equals(wanted.get(i)));
    }

    private static String unescape(String field) {
        return field.replaceAll("\\\\(.)", "$1");
    }
}
