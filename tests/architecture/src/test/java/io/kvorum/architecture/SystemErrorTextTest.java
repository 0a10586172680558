package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.architecture.Repository.TextFile;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Bans comparisons with the C library's error texts, which depend on the locale. */
class SystemErrorTextTest {
    private static final Pattern COMPARISON = Pattern.compile(
            "\\.(contains|startsWith|endsWith|equals|matches)\\(\\s*\"[^\"\n]*("
                    + "No space|Disk quota|Permission denied|not permitted|No such|File exists|in use|requested address|"
                    + "Connection re|Broken pipe|resource busy|Read-only file|Input/output|Too many open|is unreachable|No route)");

    /** Reads the output of a command that runs in the C locale. */
    private static final String ALLOWED = "node/network/src/main/java/io/kvorum/network/overlay/OverlayLinks.java";

    @Test
    void noCodeComparesTranslatedErrorTexts() {
        assertThat(Repository.productSources().stream()
                        .filter(file -> COMPARISON.matcher(file.text()).find())
                        .map(TextFile::path))
                .as("use Errno or DiskSpace.isShortage")
                .containsExactly(ALLOWED);
    }
}
