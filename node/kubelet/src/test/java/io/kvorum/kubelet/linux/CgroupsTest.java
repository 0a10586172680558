package io.kvorum.kubelet.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CgroupsTest {
    private static final CgroupValues WITHOUT_LIMIT = CgroupValues.of(100, 0, 0);

    @TempDir
    Path root;

    @Test
    void aPodWithoutAMemoryLimitDoesNotSwapEither() throws IOException {
        Files.createFile(root.resolve("cgroup.controllers"));
        Path pod = Files.createDirectories(root.resolve("kubepods/pod1"));
        Path swap = Files.writeString(pod.resolve("memory.swap.max"), "max");

        new Cgroups(root).create("/kubepods/pod1", WITHOUT_LIMIT);

        assertThat(swap).hasContent("0");
    }

    @Test
    void enablesEachAvailableControllerSeparatelyFromTheRootDown() throws IOException {
        Files.writeString(root.resolve("cgroup.controllers"), "cpuset cpu io pids\n");
        Path control = Files.writeString(root.resolve("cgroup.subtree_control"), "pids\n");

        new Cgroups(root).create("/kubepods", WITHOUT_LIMIT);

        assertThat(control).hasContent("pids\n+cpu\n");
    }

    @Test
    void emptyMountPointIsNotACgroupHierarchy() throws IOException {
        Path hugetlb = Files.createDirectory(root.resolve("hugetlb"));

        new Cgroups(root).create("/kubepods", WITHOUT_LIMIT);

        assertThat(hugetlb).isEmptyDirectory();
        assertThat(new Cgroups(root).hasController("hugetlb")).isFalse();
    }

    @Test
    void cgroupV1IsAlsoConfigured() throws IOException {
        Path pod = Files.createDirectories(root.resolve("memory/kubepods/pod1"));
        Files.createFile(root.resolve("memory/cgroup.procs"));
        Path swappiness = Files.writeString(pod.resolve("memory.swappiness"), "60");

        new Cgroups(root).create("/kubepods/pod1", WITHOUT_LIMIT);

        assertThat(swappiness).hasContent("0");
    }
}
