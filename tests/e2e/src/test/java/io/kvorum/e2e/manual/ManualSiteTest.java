package io.kvorum.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the manual with docs/build-site, and checks the generated pages. */
final class ManualSiteTest {
    private static final int SKIPPED = 77;

    @TempDir
    private static Path site;

    private static final Map<Path, String> pages = new HashMap<>();

    @BeforeAll
    static void build() throws IOException {
        Shell.Outcome outcome = buildSite(site);
        assumeTrue(outcome.exitCode() != SKIPPED, () -> outcome.err().strip());
        outcome.expectSuccess();
        try (Stream<Path> files = Files.walk(site)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".html")).toList()) {
                pages.put(page, Files.readString(page));
            }
        }
        assertThat(pages).containsKeys(site.resolve("index.html"), site.resolve("search.html"));
    }

    @Test
    void linksAndAnchorsResolve() {
        assertThat(pages)
                .allSatisfy((page, html) -> assertThat(find(html, " (?:href|src|action)=\"(?![a-z]+:)([^\"]+)\""))
                        .filteredOn(link -> !resolves(page, link))
                        .isEmpty());
    }

    @Test
    void linksThatReleasedNodesPrintResolve() throws IOException {
        String links =
                Files.readString(Lab.repository().resolve("tests/architecture/src/test/resources/released-links.txt"));

        assertThat(find(links, "(?m)^(docs/.+)"))
                .isNotEmpty()
                .allMatch(link -> resolves(site.resolve("index.html"), link.replace(".md", ".html")));
    }

    @Test
    void pagesLoadNothingFromOtherHosts() {
        assertThat(pages.values().stream().flatMap(html -> find(html, "(<(?:script|link|img)[^>]*//[^>]*>)").stream()))
                .isEmpty();
    }

    /** Unlike GitHub, MkDocs needs an empty line before a list or table. */
    @Test
    void noListOrTableIsRenderedAsAParagraph() {
        assertThat(pages.values().stream()
                        .flatMap(html -> find(html, "(?s)<p>(.*?)</p>").stream())
                        .flatMap(paragraph -> find(paragraph, "(?m)^ *((?:- |\\d+\\. |\\|).*)").stream()))
                .isEmpty();
    }

    @Test
    void theSearchIndexHasTheSectionsOfTheManual() {
        assertThat(site.resolve("search/documents.js"))
                .content()
                .startsWith("const searchIndex = {")
                .contains("docs/operating/troubleshooting.html#clearing-a-nospace-alarm");
    }

    @Test
    void aDirectoryWithOtherFilesIsNotReplaced(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("notes.txt"), "keep");

        assertThat(buildSite(directory).expectFailure()).contains("is not empty");
        assertThat(file).hasContent("keep");
    }

    private static Shell.Outcome buildSite(Path out) {
        return new Shell()
                .run(
                        Duration.ofMinutes(2),
                        List.of(Lab.repository().resolve("docs/build-site").toString(), out.toString()));
    }

    private static boolean resolves(Path page, String link) {
        String[] pathAndAnchor = link.split("#", 2);
        Path target = pathAndAnchor[0].isEmpty()
                ? page
                : page.resolveSibling(pathAndAnchor[0]).normalize();
        return pathAndAnchor.length == 1
                ? target.startsWith(site) && Files.isRegularFile(target)
                : pages.getOrDefault(target, "").contains(" id=\"" + pathAndAnchor[1] + "\"");
    }

    private static List<String> find(String text, String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
