package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the source files and documentation of the repository. */
final class Repository {
    static final Path ROOT = Path.of("../..");

    private static final Pattern MODULE = Pattern.compile("<module>([\\w/-]+)</module>");
    private static final Pattern TOKEN =
            Pattern.compile("(?s)//[^\n]*+|/\\*.*?\\*/|'\\\\?.'|\"\"\"(.*?)\"\"\"|\"((?:[^\"\\\\\n]++|\\\\.)*+)\"");

    /** A file, with its path relative to the repository. */
    record TextFile(String path, String text) {
        /** The contents of the string literals and text blocks of a Java file. */
        List<String> literals() {
            return TOKEN.matcher(text)
                    .results()
                    .filter(token -> token.group().startsWith("\""))
                    .map(token -> token.group(1) == null ? token.group(2) : token.group(1))
                    .toList();
        }

        /** A Java file without its comments and literals. */
        String code() {
            return TOKEN.matcher(text).replaceAll(" ");
        }
    }

    private Repository() {}

    /** The Java files of the product, without tests. */
    static List<TextFile> productSources() {
        return modules()
                .filter(module -> !module.startsWith("tests/"))
                .flatMap(module -> files(module + "/src/main/java", ".java").stream())
                .toList();
    }

    /** The Java files of all modules, with their tests. */
    static List<TextFile> allSources() {
        return modules()
                .flatMap(module -> files(module + "/src", ".java").stream())
                .toList();
    }

    private static Stream<String> modules() {
        return MODULE.matcher(read(ROOT.resolve("pom.xml")).text()).results().map(module -> module.group(1));
    }

    /** The files at or below a path whose names have the suffix; none if the path does not exist. */
    static List<TextFile> files(String path, String suffix) {
        if (!Files.exists(ROOT.resolve(path))) {
            return List.of();
        }
        try (Stream<Path> found = Files.walk(ROOT.resolve(path))) {
            return found.filter(
                            file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
                    .sorted()
                    .map(Repository::read)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static TextFile read(Path file) {
        try {
            return new TextFile(ROOT.relativize(file).toString(), Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails unless a generated page has this content. With {@code -Dupdate=true}, writes the content first. */
    static void assertCurrent(Path page, String content) throws IOException {
        if (Boolean.getBoolean("update")) {
            Files.writeString(page, content);
        }
        assertThat(page).as("run this test with -Dupdate=true").hasContent(content);
    }
}
