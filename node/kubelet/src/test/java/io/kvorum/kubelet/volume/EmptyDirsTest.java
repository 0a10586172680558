package io.kvorum.kubelet.volume;

import static io.kvorum.kubelet.volume.VolumeFixture.pod;
import static io.kvorum.kubelet.volume.VolumeFixture.volume;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.kubelet.desired.SetupFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmptyDirsTest {
    private static final long MIB = 1L << 20;

    @TempDir
    Path directory;

    private VolumeFixture node;

    @BeforeEach
    void aNode() {
        node = new VolumeFixture(directory);
    }

    private static Volume inMemory(String sizeLimit) {
        return volume().withNewEmptyDir()
                .withMedium("Memory")
                .withSizeLimit(sizeLimit.isEmpty() ? null : new Quantity(sizeLimit))
                .endEmptyDir()
                .build();
    }

    private static Pod limited(Volume volume) {
        return pod(volume)
                .editSpec()
                .editFirstContainer()
                .withNewResources()
                .addToLimits("memory", new Quantity("64Mi"))
                .endResources()
                .endContainer()
                .endSpec()
                .build();
    }

    private long size(Pod pod) {
        return node.mounts.tmpfs.get(node.begin(pod).path()).sizeBytes();
    }

    @Test
    void memoryVolumeIsCappedAtThePodMemoryLimit() {
        assertThat(size(limited(inMemory("1Gi")))).isEqualTo(64 * MIB);
    }

    @Test
    void memoryVolumeSizeDefaultsToThePodMemoryLimit() {
        assertThat(size(limited(inMemory("")))).isEqualTo(64 * MIB);
    }

    @Test
    void memoryVolumeIsCappedAtItsSizeLimit() {
        assertThat(size(limited(inMemory("16Mi")))).isEqualTo(16 * MIB);
    }

    @Test
    void memoryVolumeWithoutLimitsDefaultsToTheNodeMemory() {
        assertThat(size(pod(inMemory("")).build())).isEqualTo(VolumeFixture.NODE_BYTES);
    }

    @Test
    void aDiskVolumeIsWorldWritableAndKeepsItsContent() throws IOException {
        Volume onDisk = volume().withNewEmptyDir().endEmptyDir().build();
        PreparedVolume made = node.begin(onDisk);
        assertThat((int) Files.getAttribute(made.path(), "unix:mode") & 07777).isEqualTo(0777);
        assertThat(made.readOnly()).isFalse();
        Files.writeString(made.path().resolve("a"), "kept");

        node.begin(onDisk);

        assertThat(made.path().resolve("a")).hasContent("kept");
    }

    @Test
    void hugePagesHaveTheSizeThatAContainerRequests() {
        Pod asking = pod(onMedium("HugePages"))
                .editSpec()
                .editFirstContainer()
                .withNewResources()
                .addToLimits("hugepages-1Gi", new Quantity("1Gi"))
                .endResources()
                .endContainer()
                .endSpec()
                .build();

        assertThat(node.mounts.shares.get(node.begin(asking).path()))
                .isEqualTo("hugetlbfs hugepages [pagesize=1G, mode=777]");
    }

    @Test
    void mediumCanSpecifyTheHugePageSize() {
        assertThat(node.mounts.shares.get(node.begin(onMedium("HugePages-2Mi")).path()))
                .isEqualTo("hugetlbfs hugepages [pagesize=2M, mode=777]");
    }

    @Test
    void aMediumWithoutAPageSizeIsRejected() {
        for (String medium : List.of("HugePages", "HugePages-2Mi,min_size=1G", "Paper")) {
            assertThatThrownBy(() -> node.begin(onMedium(medium)))
                    .isInstanceOf(SetupFailed.class)
                    .hasMessageContaining("medium " + medium);
        }
    }

    private static Volume onMedium(String medium) {
        return volume().withNewEmptyDir().withMedium(medium).endEmptyDir().build();
    }
}
