package io.kvorum.kubelet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import io.kvorum.kubelet.volume.VolumeFixture;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ContainerLookupTest {
    private final Pod pod = VolumeFixture.pod().build();

    @Test
    void containersOfAnEarlierPodWithTheSameNameAreNotSelected() {
        assertThat(ContainerLookup.labels(List.of(pod), "shop", "till")).containsEntry(PodLabels.POD_UID, "1234");
    }

    @Test
    void containersOfAMirrorPodAreSelectedByName() {
        pod.getMetadata().setAnnotations(Map.of("kubernetes.io/config.mirror", "abc"));

        assertThat(ContainerLookup.labels(List.of(pod), "shop", "till")).doesNotContainKey(PodLabels.POD_UID);
    }

    @Test
    void theSourceAnnotationDoesNotMakeAMirrorPod() {
        pod.getMetadata().setAnnotations(Map.of("kubernetes.io/config.source", "file"));

        assertThat(ContainerLookup.labels(List.of(pod), "shop", "till")).containsKey(PodLabels.POD_UID);
    }
}
