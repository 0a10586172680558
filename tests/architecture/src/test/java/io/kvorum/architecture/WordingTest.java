package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.architecture.Repository.TextFile;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Rejects words for which Kubernetes has a standard term, in the scripts that users run. */
class WordingTest {
    /** A word that is part of a flag, path or identifier does not count, and neither does K3s's term "S3 folder". */
    private static final Pattern NONSTANDARD = Pattern.compile(
            "(?i)(?<![-\\w/.$={])(anew|doors?|(?<!S3 )folders?|vouch\\w*|believe[sd]?"
                    + "|wish(es|ed)?|rooms?|house|somebody|anybody|everybody|whoever|processors?|node agents?|change[sd]? over|will do)(?![-\\w/=(])");

    private static Stream<String> findings(String path, String text) {
        return NONSTANDARD.matcher(text).results().map(found -> path + ": " + found.group(1));
    }

    private static List<String> findingsIn(String... paths) {
        List<TextFile> files = Stream.of(paths)
                .flatMap(path -> Repository.files(path, "").stream())
                .toList();
        assertThat(files).hasSizeGreaterThan(paths.length);
        return files.stream()
                .flatMap(file -> findings(file.path(), file.text()))
                .toList();
    }

    @Test
    void theGuardFindsWordsButNotFlags() {
        assertThat(findings("page", "Open the folder anew. Set --etcd-s3-folder to the S3 folder."))
                .containsExactly("page: folder", "page: anew");
    }

    @Test
    void scriptsThatUsersRunUseStandardTerms() {
        assertThat(findingsIn("quickstart", "check", "dev", "dist/install", "dist/launcher"))
                .isEmpty();
    }
}
