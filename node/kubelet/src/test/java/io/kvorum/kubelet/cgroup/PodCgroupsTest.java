package io.kvorum.kubelet.cgroup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.cri.runtime.LinuxContainerResources;
import io.kvorum.kubelet.config.IsolationSettings;
import io.kvorum.kubelet.config.ReservedResources;
import io.kvorum.kubelet.desired.PodResources;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.linux.CgroupDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodCgroupsTest {
    private static final IsolationSettings PID_LIMIT = new IsolationSettings(200, true, false);
    private static final String SLICE = "kubepods-burstable-poda_1.slice";

    @TempDir
    private Path root;

    private static Container container(String resource, String limit) {
        return new ContainerBuilder()
                .withName("main")
                .withNewResources()
                .addToLimits(resource, new Quantity(limit))
                .endResources()
                .build();
    }

    private static Pod pod(String uid, Container... containers) {
        return new PodBuilder()
                .withNewMetadata()
                .withUid(uid)
                .endMetadata()
                .withNewSpec()
                .withContainers(containers)
                .endSpec()
                .build();
    }

    private static void apply(PodCgroups pods, Pod pod) {
        pods.apply(pod, new PodResources(pod).total());
    }

    @Test
    void allPodsTogetherGetTheCapacityMinusWhatIsReserved() throws IOException {
        CgroupFixture host = new CgroupFixture(root, CgroupDriver.CGROUPFS);
        host.provide("kubepods");

        host.classes(ReservedResources.NOTHING
                        .plus("memory", new Quantity("512Mi"))
                        .plus("cpu", new Quantity("1"))
                        .plus("pid", new Quantity("768")))
                .update();

        assertThat(host.read("kubepods/memory.max")).isEqualTo(Long.toString(1536L << 20));
        assertThat(host.read("kubepods/cpu.weight")).isEqualTo("39");
        assertThat(host.read("kubepods/pids.max")).isEqualTo("32000");
        assertThat(host.read("kubepods/hugetlb.2MB.max")).isEqualTo(Long.toString(64L << 20));
    }

    @Test
    void aNewReservationTakesNoMemoryFromRunningPods() throws IOException {
        CgroupFixture host = new CgroupFixture(root, CgroupDriver.CGROUPFS);
        host.provide("kubepods");
        QosCgroups classes = host.classes(ReservedResources.NOTHING.plus("memory", new Quantity("512Mi")));
        List<Long> limits = new ArrayList<>();

        for (long used : List.of(1700L, 1800L, 1500L, 100L, 1530L)) {
            Files.writeString(root.resolve("kubepods/memory.current"), Long.toString(used << 20));
            classes.update();
            limits.add(Long.parseLong(host.read("kubepods/memory.max")) >> 20);
        }

        assertThat(limits).containsExactly(1860L, 1860L, 1660L, 1536L, 1536L);
    }

    @Test
    void burstableCpuWeightFollowsActivePodRequestsAndBestEffortGetsTheMinimum() throws IOException {
        CgroupFixture host = new CgroupFixture(root, CgroupDriver.CGROUPFS);
        host.provide("kubepods/burstable", "kubepods/besteffort");
        QosCgroups classes = host.classes(ReservedResources.NOTHING);
        PodCgroups pods = host.pods(IsolationSettings.DEFAULT);
        Pod second = pod("b", container("cpu", "300m"));

        pods.account(pod("a", container("cpu", "700m")), true);
        pods.account(second, true);
        classes.update();
        assertThat(host.read("kubepods/burstable/cpu.weight")).isEqualTo("39");
        assertThat(host.read("kubepods/besteffort/cpu.weight")).isEqualTo("1");

        pods.account(second, false);
        classes.update();
        assertThat(host.read("kubepods/burstable/cpu.weight")).isEqualTo("28");

        pods.remove("a");
        classes.update();
        assertThat(host.read("kubepods/burstable/cpu.weight")).isEqualTo("1");
    }

    @Test
    void podGetsItsPidLimitAndOnlyTheHugePagesItRequests() throws IOException {
        CgroupFixture host = new CgroupFixture(root, CgroupDriver.CGROUPFS);
        host.provide("kubepods/besteffort/poda");
        Pod pod = pod("a", container("hugepages-2Mi", "4Mi"), container("hugepages-2Mi", "2Mi"));
        pod.getSpec().setInitContainers(List.of(container("hugepages-2Mi", "4Mi")));

        apply(host.pods(PID_LIMIT), pod);

        assertThat(host.read("kubepods/besteffort/poda/pids.max")).isEqualTo("200");
        assertThat(host.read("kubepods/besteffort/poda/hugetlb.2MB.max")).isEqualTo(Long.toString(6L << 20));
        assertThat(host.read("kubepods/besteffort/poda/hugetlb.2MB.rsvd.max")).isEqualTo(Long.toString(6L << 20));
        assertThat(host.read("kubepods/besteffort/poda/hugetlb.1GB.max")).isEqualTo("0");
    }

    @Test
    void aContainerAtSystemdsTaskLimitLeaksProcesses() throws IOException {
        CgroupFixture host = new CgroupFixture(root, CgroupDriver.SYSTEMD);
        Path slice = root.resolve("kubepods.slice/kubepods-burstable.slice/" + SLICE);
        Path scope = Files.createDirectories(slice.resolve("cri-containerd-12ab.scope"));
        Files.writeString(scope.resolve("pids.max"), "4915\n");
        PodCgroups pods = host.pods(IsolationSettings.DEFAULT);
        List<Boolean> verdicts = new ArrayList<>();

        for (int tasks : List.of(4500, 4915)) {
            Files.writeString(scope.resolve("pids.current"), tasks + "\n");
            Files.writeString(slice.resolve("pids.current"), tasks + 1 + "\n");
            verdicts.add(pods.leaksProcesses(pod("a-1", container("cpu", "1"))));
        }

        assertThat(verdicts).containsExactly(false, true);
    }

    @Test
    void podDoesNotStartIfItsPidLimitCannotBeEnforced() throws IOException {
        PodCgroups pods = new CgroupFixture(root, CgroupDriver.CGROUPFS).pods(PID_LIMIT);

        assertThatThrownBy(() -> apply(pods, pod("a", container("cpu", "1"))))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("cannot enforce pod-max-pids");
    }

    @Test
    void containerIsKilledAsAWholeUnlessConfiguredOtherwise() throws IOException {
        CgroupFixture host = new CgroupFixture(root, CgroupDriver.CGROUPFS);
        Container container = container("hugepages-2Mi", "4Mi");

        LinuxContainerResources resources = resources(host.pods(IsolationSettings.DEFAULT), container);

        assertThat(resources.getUnifiedMap()).containsEntry("memory.oom.group", "1");
        assertThat(resources.getHugepageLimitsList())
                .map(limit -> limit.getPageSize() + "=" + limit.getLimit())
                .containsExactly("1GB=0", "2MB=4194304");
        assertThat(resources(host.pods(new IsolationSettings(0, true, true)), container)
                        .getUnifiedMap())
                .isEmpty();
    }

    @Test
    void oomGroupOfARunningContainerIsRestored() throws IOException {
        CgroupFixture host = new CgroupFixture(root, CgroupDriver.SYSTEMD);
        String scope = "kubepods.slice/kubepods-burstable.slice/" + SLICE + "/cri-containerd-12ab.scope";
        host.provide(scope);

        host.pods(IsolationSettings.DEFAULT).restoreOomGroup(pod("a-1", container("cpu", "1")), "12ab");

        assertThat(host.read(scope + "/memory.oom.group")).isEqualTo("1");
    }

    private static LinuxContainerResources resources(PodCgroups pods, Container container) {
        return pods.addTo(ContainerConfig.getDefaultInstance(), pod("a", container), container)
                .getLinux()
                .getResources();
    }

    @Test
    void systemdSlicesAreCreatedOnceEachWithParentsFirst() throws IOException {
        CgroupFixture host = new CgroupFixture(root, CgroupDriver.SYSTEMD);
        PodCgroups pods = host.pods(IsolationSettings.DEFAULT);
        Pod pod = pod("a-1", container("cpu", "705m"));

        apply(pods, pod);
        apply(pods, pod);

        assertThat(host.systemdCalls)
                .map(call -> call.split(" ")[2])
                .containsExactly("kubepods.slice", "kubepods-burstable.slice", "kubepods-besteffort.slice", SLICE);
        assertThat(host.systemdCalls.getLast()).contains("CPUWeight t 28", "CPUQuotaPerSecUSec t 710000");
        assertThat(pods.path(pod)).isEqualTo("/kubepods.slice/kubepods-burstable.slice/" + SLICE);
        assertThat(pods.podUids()).containsExactly("a-1");

        pods.remove("a-1");
        assertThat(host.systemdCalls.getLast()).isEqualTo("StopUnit ss " + SLICE + " replace");
        assertThat(pods.podUids()).isEmpty();
    }

    @Test
    void existingSliceIsUpdatedAndARejectedOneFailsThePod() throws IOException {
        CgroupFixture host = new CgroupFixture(root, CgroupDriver.SYSTEMD);
        PodCgroups pods = host.pods(IsolationSettings.DEFAULT);

        host.rejectedMethods.add("StartTransientUnit");
        apply(pods, pod("a-1", container("cpu", "1")));
        assertThat(host.systemdCalls.getLast())
                .startsWith("SetUnitProperties sba(sv) " + SLICE + " true 6 CPUWeight t 39");

        host.rejectedMethods.add("SetUnitProperties");
        assertThatThrownBy(() -> apply(pods, pod("b", container("cpu", "1")))).isInstanceOf(SetupFailed.class);
    }
}
