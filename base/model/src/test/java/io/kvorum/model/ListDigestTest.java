package io.kvorum.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ListDigestTest {
    @Test
    void theOrderDoesNotMatter() {
        assertThat(digest("a", "1", "b", "2")).isEqualTo(digest("b", "2", "a", "1"));
    }

    @Test
    void similarCollectionsHaveDifferentDigests() {
        Set<String> digests = new HashSet<>();
        for (int first = 0; first < 200; first++) {
            for (int second = 0; second < 200; second++) {
                digests.add(digest("web-1", "" + first, "web-2", "" + second));
            }
        }
        digests.addAll(List.of(digest("1a", "1"), digest("a", "11"), digest()));

        assertThat(digests).hasSize(200 * 200 + 3);
    }

    /** Nodes of different releases compare digests. */
    @Test
    void theFormatIsStable() {
        assertThat(digest("default/a", "7")).isEqualTo("7449238db5221014");
    }

    private static String digest(String... pathsAndVersions) {
        var digest = new ListDigest();
        for (int i = 0; i < pathsAndVersions.length; i += 2) {
            digest.add(pathsAndVersions[i], pathsAndVersions[i + 1]);
        }
        return digest.text();
    }
}
