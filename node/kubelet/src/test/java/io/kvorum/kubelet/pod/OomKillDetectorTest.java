package io.kvorum.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.kubelet.cgroup.CgroupFixture;
import io.kvorum.kubelet.cgroup.PodCgroups;
import io.kvorum.kubelet.config.IsolationSettings;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.pod.state.ObservedContainer;
import io.kvorum.kubelet.pod.state.PodObservation;
import io.kvorum.kubelet.volume.VolumeFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OomKillDetectorTest {
    @TempDir
    private Path root;

    private Pod pod = VolumeFixture.pod().build();
    private PodCgroups cgroups;
    private OomKillDetector detector;

    @BeforeEach
    void createDetector() throws IOException {
        useSettings(IsolationSettings.DEFAULT);
    }

    @Test
    void aKillThatTheRuntimeMissedIsReportedUntilTheContainerIsRemoved() throws IOException {
        assertThat(reasons()).isEmpty();
        countKills(3);

        assertThat(reasons(running("a"))).containsExactly("");
        assertThat(reasons(exited("a", 137, "Error"))).containsExactly("OOMKilled");
        assertThat(reasons(exited("a", 137, "Error"), running("b"))).containsExactly("OOMKilled", "");
    }

    @Test
    void aLaterSigkillIsNoOomKill() throws IOException {
        reasons(running("a"));
        countKills(1);
        reasons(exited("a", 137, "Error"));

        assertThat(reasons(exited("a", 137, "Error"), exited("b", 137, "Error")))
                .containsExactly("OOMKilled", "Error");
    }

    @Test
    void aKillThatTheRuntimeReportedIsNotCountedAgain() throws IOException {
        reasons(running("a"));
        countKills(1);
        reasons(exited("a", 1, "OOMKilled"));

        assertThat(reasons(exited("b", 137, "Error"))).containsExactly("Error");
    }

    @Test
    void anotherContainersExitDoesNotHideTheKill() throws IOException {
        reasons(running("a"), running("b"));
        countKills(1);

        assertThat(reasons(running("a"), exited("b", 1, "Error"))).containsExactly("", "Error");
        assertThat(reasons(exited("a", 137, "Error"), exited("b", 1, "Error"))).containsExactly("OOMKilled", "Error");
    }

    @Test
    void afterARestartOfTheKubeletOnlyPublishedKillsAreReported() throws IOException {
        countKills(1);
        pod = new PodBuilder(pod)
                .withNewStatus()
                .addNewContainerStatus()
                .withNewLastState()
                .withNewTerminated()
                .withContainerID("containerd://a")
                .withReason("OOMKilled")
                .endTerminated()
                .endLastState()
                .endContainerStatus()
                .endStatus()
                .build();

        assertThat(reasons(exited("a", 137, "Error"), exited("b", 137, "Error"), running("c")))
                .containsExactly("OOMKilled", "Error", "");
        assertThat(reasons(exited("c", 137, "Error"))).containsExactly("Error");
    }

    @Test
    void theKillOfASingleProcessExplainsNoExit() throws IOException {
        useSettings(new IsolationSettings(0, true, true));
        reasons(running("a"));
        countKills(1);

        assertThat(reasons(exited("a", 137, "Error"))).containsExactly("Error");
    }

    private void useSettings(IsolationSettings settings) throws IOException {
        cgroups = new CgroupFixture(root, CgroupDriver.CGROUPFS).pods(settings);
        detector = new OomKillDetector(cgroups);
    }

    private void countKills(int kills) throws IOException {
        Path cgroup = Files.createDirectories(root.resolve(cgroups.path(pod).substring(1)));
        Files.writeString(
                cgroup.resolve("memory.events"), "max 44\noom 7\noom_kill %d\noom_group_kill 0\n".formatted(kills));
    }

    private List<String> reasons(ObservedContainer... containers) {
        return detector.correct(pod, new PodObservation(List.of(), List.of(containers))).containers().stream()
                .map(ObservedContainer::reason)
                .toList();
    }

    private static ObservedContainer running(String id) {
        return container(id, ObservedContainer.State.RUNNING, 0, "");
    }

    private static ObservedContainer exited(String id, int exitCode, String reason) {
        return container(id, ObservedContainer.State.EXITED, exitCode, reason);
    }

    private static ObservedContainer container(String id, ObservedContainer.State state, int exitCode, String reason) {
        Instant time = Instant.EPOCH;
        return new ObservedContainer(
                id, "sandbox", id, 0, state, time, time, time, exitCode, reason, "", "", "", "", "", Optional.empty());
    }
}
