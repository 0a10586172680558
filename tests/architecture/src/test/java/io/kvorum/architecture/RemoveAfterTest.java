package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.architecture.Repository.TextFile;
import io.kvorum.model.release.ReleaseWindow;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Ends the code for an upgrade from the previous release when the window has moved on. */
class RemoveAfterTest {
    /** Java has the annotation, and scripts the comment {@code # RemoveAfter 1.2: reason}. */
    private static final Pattern MARK = Pattern.compile("(?:@RemoveAfter\\(|# RemoveAfter )([^):\n]*)");

    /** A later release is no valid mark either, because the window is one release wide. */
    private static List<String> invalidMarks(Stream<TextFile> files, String current) {
        return files.flatMap(file -> MARK.matcher(file.text())
                        .results()
                        .map(mark -> mark.group(1).replace("\"", ""))
                        .filter(release -> !release.equals(current))
                        .map(release -> file.path() + ": " + release))
                .toList();
    }

    @Test
    void aMarkExpiresWithItsRelease() {
        List<TextFile> files = List.of(
                new TextFile("A.java", "@RemoveAfter(\"1.2\") class A {}"),
                new TextFile("a.sh", "# RemoveAfter 1.2: the unit has no such line"));

        assertThat(invalidMarks(files.stream(), "1.2")).isEmpty();
        assertThat(invalidMarks(files.stream(), "1.3")).containsExactly("A.java: 1.2", "a.sh: 1.2");
    }

    @Test
    void noCodeOutlivesItsRelease() {
        Stream<TextFile> scripts = Stream.of("dist/install", "dist/launcher", "dist/images")
                .flatMap(directory -> Repository.files(directory, "").stream());

        assertThat(invalidMarks(
                        Stream.concat(Repository.productSources().stream(), scripts), ReleaseWindow.CURRENT.name()))
                .as("delete this code")
                .isEmpty();
    }
}
