package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.architecture.Repository.TextFile;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Rejects words for which Kubernetes has a standard term, in the documentation and in everything that users read. */
class WordingTest {
    /** A word that is part of a flag, path or identifier does not count, and neither does K3s's term "S3 folder". */
    private static final Pattern NONSTANDARD =
            Pattern.compile("(?i)(?<![-\\w/.$={])(anew|doors?|(?<!S3 )folders?|vouch\\w*|believe[sd]?"
                    + "|wish(es|ed)?|rooms?|house|somebody|anybody|everybody|whoever|(?<!\\(R\\) )processors?|node agents?|change[sd]? over|will do"
                    + "|complain\\w*|relief|stands? in the store)(?![-\\w/=(])");

    /** Matches a word of a name in camel case or upper case. */
    private static final Pattern NONSTANDARD_NAME =
            Pattern.compile("((?<![A-Za-z])(?:complain|door|relief|said|throwOut)"
                    + "|Complain|Door|Relief|Said|ToldBy|(?<![A-Z])(?:COMPLAIN|DOOR|RELIEF|SAID))");

    private static final Pattern QUESTION =
            Pattern.compile("(?m)^/\\*\\*[\\s*]*+((?:What|Who|Whoever|Whether|How|Where|When|Which|Why) \\S+)");

    private static final List<TextFile> SOURCES = Repository.productSources();

    private static Stream<String> findings(Pattern pattern, String path, String text) {
        return pattern.matcher(text).results().map(found -> path + ": " + found.group(1));
    }

    private static List<String> findingsIn(String suffix, String... paths) {
        List<TextFile> files = Stream.of(paths)
                .flatMap(path -> Repository.files(path, suffix).stream())
                .toList();
        assertThat(files).hasSizeGreaterThan(paths.length);
        return files.stream()
                .flatMap(file -> findings(NONSTANDARD, file.path(), file.text()))
                .toList();
    }

    @Test
    void wordingCheckFindsBannedWordsButIgnoresFlags() {
        assertThat(findings(NONSTANDARD, "page", "Open the folder anew. Set --etcd-s3-folder to the S3 folder."))
                .containsExactly("page: folder", "page: anew");
    }

    @Test
    void documentationUsesStandardTerms() {
        assertThat(findingsIn(
                        ".md",
                        "README.md",
                        "CONTRIBUTING.md",
                        "SECURITY.md",
                        "docs",
                        "examples",
                        "tests/bench/README.md",
                        "tests/bench/results"))
                .isEmpty();
    }

    @Test
    void scriptsThatUsersRunUseStandardTerms() {
        assertThat(findingsIn("", "quickstart", "check", "dev", "dist/install", "dist/launcher"))
                .isEmpty();
    }

    @Test
    void messagesAndHelpUseStandardTerms() {
        assertThat(SOURCES).hasSizeGreaterThan(1000);
        assertThat(SOURCES.stream()
                        .flatMap(file -> file.literals().stream()
                                .filter(literal -> literal.contains(" "))
                                .flatMap(literal -> findings(NONSTANDARD, file.path(), literal))))
                .isEmpty();
    }

    @Test
    void namesInTheProductAndItsTestsUseStandardTerms() {
        assertThat(findings(NONSTANDARD_NAME, "code", "anyDoor(complaints, NOT_SAID, indoor)"))
                .containsExactly("code: Door", "code: complain", "code: SAID");
        assertThat(Repository.allSources().stream()
                        .flatMap(file -> findings(NONSTANDARD_NAME, file.path(), file.code())))
                .isEmpty();
    }

    @Test
    void noClassCommentBeginsWithAQuestionWord() {
        assertThat(SOURCES.stream().flatMap(file -> findings(QUESTION, file.path(), file.text())))
                .isEmpty();
    }
}
