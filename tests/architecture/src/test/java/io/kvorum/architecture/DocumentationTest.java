package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.architecture.Repository.TextFile;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the links in Markdown files and messages, the manual's navigation, and the messages that the troubleshooting page quotes. */
class DocumentationTest {
    private static final Set<String> GENERATED_DIRECTORIES = Set.of("target", "node_modules", "__pycache__");

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern INLINE_CODE = Pattern.compile("`([^`\n]+)`");
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?![a-z]+:)([^)\\s]+)\\)");
    private static final Pattern PRINTED_LINK = Pattern.compile("\\bdocs/[\\w/.-]+\\.md(?:#[\\w-]+)?");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)");
    /** The rows of a table whose first column is titled "message". */
    private static final Pattern MESSAGE_TABLE = Pattern.compile("(?m)^\\| message.*\n.*\n((?:\\|.*\n)++)");

    @Test
    void relativeLinksAndAnchorsResolve() throws IOException {
        List<TextFile> pages = markdownFiles();

        assertThat(pages).extracting(TextFile::path).contains("README.md", "docs/operating/README.md");
        assertThat(pages.stream().flatMap(DocumentationTest::brokenLinks)).isEmpty();
    }

    @Test
    void missingFilesAndAnchorsAreReported() {
        var page = new TextFile(
                "docs/page.md",
                "[a](../README.md#quick-start) [b](../README.md#none) [c](none.md) [d](https://example.com) `[e](code)`");

        assertThat(brokenLinks(page)).containsExactly("docs/page.md: ../README.md#none", "docs/page.md: none.md");
    }

    @Test
    void linksInMessagesScriptsAndAlertsResolve() {
        Stream<TextFile> scripts = Stream.of(
                        "dist/images",
                        "dist/install",
                        "dist/launcher",
                        "dist/monitoring",
                        "tests/lab/prepare",
                        "quickstart")
                .flatMap(path -> Repository.files(path, "").stream());
        List<String> links = Stream.concat(Repository.productSources().stream(), scripts)
                .flatMap(DocumentationTest::printedLinks)
                .toList();

        assertThat(links)
                .contains("docs/operating/recovery.md#rejoining-a-server", "docs/operating/limits.md#heap-limit");
        assertThat(links).filteredOn(link -> !resolvesFromRoot(link)).isEmpty();
    }

    @Test
    void linksThatReleasedNodesPrintResolve() {
        List<String> links = printedLinks(Repository.read(
                        Repository.ROOT.resolve("tests/architecture/src/test/resources/released-links.txt")))
                .toList();

        assertThat(links).hasSizeGreaterThan(20);
        assertThat(links).filteredOn(link -> !resolvesFromRoot(link)).isEmpty();
    }

    @Test
    void everyPageOfTheManualIsInItsIndexAndInTheSiteNavigation() {
        String navigation =
                Repository.read(Repository.ROOT.resolve("mkdocs.yml")).text();

        for (String directory : List.of("docs/operating/", "docs/reference/")) {
            String index = Repository.read(Repository.ROOT.resolve(directory + "README.md"))
                    .text();
            List<String> pages = Repository.files(directory, ".md").stream()
                    .map(TextFile::path)
                    .toList();

            assertThat(pages)
                    .isNotEmpty()
                    .filteredOn(page -> !navigation.contains("- " + page + "\n"))
                    .as("pages that mkdocs.yml lacks")
                    .isEmpty();
            assertThat(pages)
                    .filteredOn(page -> !index.contains("](" + page.substring(directory.length())))
                    .as("pages that the index does not link")
                    .containsExactly(directory + "README.md");
        }
    }

    @Test
    void troubleshootingQuotesOnlyMessagesThatExist() {
        List<TextFile> sources = Repository.productSources();
        List<TextFile> scripts = Stream.of("dist/install", "dist/launcher")
                .flatMap(path -> Repository.files(path, "").stream())
                .toList();
        List<String> quoted =
                quotedMessages(Repository.read(Repository.ROOT.resolve("docs/operating/troubleshooting.md")));

        assertThat(quoted).hasSizeGreaterThan(50);
        assertThat(quoted.stream().filter(message -> !isPrinted(message, sources, scripts)))
                .as(
                        "messages that are in no string literal or script; write ... for a variable part or between two literals")
                .isEmpty();
    }

    private static List<String> quotedMessages(TextFile page) {
        return MESSAGE_TABLE
                .matcher(page.text())
                .results()
                .flatMap(table -> table.group(1).lines())
                .flatMap(row -> INLINE_CODE.matcher(row.split("\\|", 3)[1]).results())
                .map(code -> code.group(1))
                .toList();
    }

    /** Returns true if one file has all constant parts of the message. Java comments do not count. */
    private static boolean isPrinted(String message, List<TextFile> sources, List<TextFile> scripts) {
        List<String> parts =
                Stream.of(message.split("\\.\\.\\.")).map(String::strip).toList();
        Stream<String> literals = sources.stream()
                .filter(source -> source.text().contains(parts.getFirst()))
                .map(source -> String.join("\n", source.literals()));
        return Stream.concat(scripts.stream().map(TextFile::text), literals)
                .anyMatch(text -> parts.stream().allMatch(text::contains));
    }

    private static Stream<String> printedLinks(TextFile file) {
        return PRINTED_LINK.matcher(file.text()).results().map(MatchResult::group);
    }

    private static boolean resolvesFromRoot(String link) {
        return resolves(Repository.ROOT.resolve("README.md"), link);
    }

    private static Stream<String> brokenLinks(TextFile page) {
        String prose = INLINE_CODE.matcher(withoutCodeBlocks(page)).replaceAll("");
        return RELATIVE_LINK
                .matcher(prose)
                .results()
                .map(link -> link.group(1))
                .filter(link -> !resolves(Repository.ROOT.resolve(page.path()), link))
                .map(link -> page.path() + ": " + link);
    }

    private static boolean resolves(Path page, String link) {
        String[] pathAndAnchor = link.split("#", 2);
        Path target = pathAndAnchor[0].isEmpty() ? page : page.resolveSibling(pathAndAnchor[0]);
        if (pathAndAnchor.length == 1) {
            return Files.exists(target);
        }
        return Files.isRegularFile(target) && anchors(Repository.read(target)).contains(pathAndAnchor[1]);
    }

    /** The anchors that GitHub derives from the headings. */
    private static List<String> anchors(TextFile page) {
        return HEADING.matcher(withoutCodeBlocks(page))
                .results()
                .map(heading -> heading.group(1).strip().toLowerCase(Locale.ROOT))
                .map(title -> title.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    private static String withoutCodeBlocks(TextFile page) {
        return CODE_BLOCK.matcher(page.text()).replaceAll("");
    }

    private static List<TextFile> markdownFiles() throws IOException {
        List<TextFile> pages = new ArrayList<>();
        Files.walkFileTree(Repository.ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                String name = directory.getFileName().toString();
                boolean isHidden = name.startsWith(".") && !directory.equals(Repository.ROOT);
                return isHidden || GENERATED_DIRECTORIES.contains(name)
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(".md")) {
                    pages.add(Repository.read(file));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return pages;
    }
}
