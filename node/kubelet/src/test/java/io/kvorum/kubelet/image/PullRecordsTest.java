package io.kvorum.kubelet.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cri.runtime.AuthConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PullRecordsTest {
    private static final String ID = "sha256:" + "a".repeat(64);
    private static final AuthConfig SECRET =
            AuthConfig.newBuilder().setUsername("shop").setPassword("right").build();

    @TempDir
    Path directory;

    private PullRecords records() {
        return new PullRecords(directory, _ -> Optional.of(ID));
    }

    @Test
    void privateImageIsLimitedToItsNamespaceAndCredentials() {
        records().pulledWith(SECRET, ID, "a", false);

        assertThat(records().allows(ID, "a", List::of)).isTrue();
        assertThat(records().allows(ID, "c", () -> List.of(SECRET))).isTrue();
        assertThat(records().allows(ID, "c")).isTrue();
        assertThat(records().allows(ID, "b", List::of)).isFalse();
        assertThat(records()
                        .allows(
                                ID,
                                "b",
                                () -> List.of(
                                        SECRET.toBuilder().setPassword("wrong").build())))
                .isFalse();
    }

    @Test
    void preloadedImageStaysAvailableToAll() {
        records().pulledWith(SECRET, ID, "a", true);

        assertThat(records().allows(ID, "b", List::of)).isTrue();
    }

    @Test
    void anonymousPullMakesTheImageAvailableToAllPods() {
        records().pulledWith(SECRET, ID, "a", false);
        records().pulledByNode(ID);

        assertThat(records().allows(ID, "b", List::of)).isTrue();
    }

    @Test
    void crashDuringThePullLeavesTheImageRestricted() {
        records().begin("registry.example/private:1", "a");

        assertThat(records().allows(ID, "b", List::of)).isFalse();
        assertThat(records().allows(ID, "a", List::of)).isTrue();
    }

    @Test
    void imageIsRestrictedBeforeItsPullReturns() {
        PullRecords records = records();
        records.begin("registry.example/private:1", "a");

        assertThat(records.allows(ID, "a", List::of)).isTrue();
        assertThat(records.allows(ID, "b", List::of)).isFalse();
    }
}
