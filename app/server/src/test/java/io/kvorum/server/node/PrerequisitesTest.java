package io.kvorum.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.containerd.NodePrograms;
import io.kvorum.server.node.Prerequisites.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrerequisitesTest {
    @TempDir
    private Path host;

    @BeforeEach
    void makeHealthyHost() throws IOException {
        write("sys/fs/cgroup/cgroup.controllers", "cpuset cpu io memory pids\n");
        write("proc/sys/kernel/osrelease", "5.15.0-raspi\n");
        write("sys/module/overlay/version", "");
        write("lib/modules/5.15.0-raspi/modules.builtin", "net/bridge.ko\nnet/veth.ko\n");
        write(
                "lib/modules/5.15.0-raspi/modules.dep",
                "a/br_netfilter.ko.zst:\na/vxlan.ko:\na/nf_tables.ko:\na/nf_conntrack.ko:\n");
    }

    private Path write(String file, String text) throws IOException {
        Files.createDirectories(host.resolve(file).getParent());
        return Files.writeString(host.resolve(file), text);
    }

    private Prerequisites prerequisites() {
        return new Prerequisites(host, new NodePrograms(host, host.resolve("bundle"), NodePrograms.Bundled.RUNTIME));
    }

    private List<String> problems() {
        return prerequisites().system().stream()
                .filter(finding -> finding.status() != Status.OK)
                .map(finding -> finding.status() + " " + finding.what() + ": " + finding.detail())
                .toList();
    }

    @Test
    void healthyHostHasNoProblems() {
        assertThat(problems()).isEmpty();
    }

    @Test
    void missingMemoryControllerIsReportedWithTheKernelFlags() throws IOException {
        write("sys/fs/cgroup/cgroup.controllers", "cpuset cpu io pids\n");

        assertThat(problems())
                .singleElement()
                .asString()
                .contains("MISSING memory limits", "cgroup_memory=1 cgroup_enable=memory");
    }

    @Test
    void controllersAreFoundOnCgroupV1() throws IOException {
        Files.delete(host.resolve("sys/fs/cgroup/cgroup.controllers"));
        assertThat(problems()).hasSize(4);

        for (String controller : List.of("cpu", "memory", "pids")) {
            write("sys/fs/cgroup/" + controller + "/cgroup.procs", "");
        }
        assertThat(problems()).isEmpty();
    }

    @Test
    void missingModuleIsReportedWithThePackageOfTheDistribution() throws IOException {
        write("lib/modules/5.15.0-raspi/modules.dep", "a/br_netfilter.ko:\na/nf_tables.ko:\na/nf_conntrack.ko:\n");

        write("etc/os-release", "ID=ubuntu\n");
        assertThat(problems()).containsExactly("MISSING module vxlan: run: apt-get install linux-modules-extra-raspi");

        write("etc/os-release", "ID=rocky\nID_LIKE=\"rhel centos fedora\"\n");
        assertThat(problems()).singleElement().asString().contains("dnf install kernel-modules-extra");
    }

    @Test
    void appArmorWithoutItsParserIsAWarning() throws IOException {
        write("sys/kernel/security/apparmor/profiles", "");
        assertThat(problems()).singleElement().asString().contains("WARNING AppArmor", "apt-get install apparmor");

        assertThat(write("sbin/apparmor_parser", "").toFile().setExecutable(true))
                .isTrue();
        assertThat(problems()).isEmpty();
    }

    @Test
    void seLinuxFlagIsComparedWithTheModeOfTheHost() throws IOException {
        assertThat(Prerequisites.seLinux(host, false)).isEmpty();
        assertThat(Prerequisites.seLinux(host, true)).get().asString().contains("is disabled");

        write("sys/fs/selinux/enforce", "0");
        assertThat(Prerequisites.seLinux(host, false)).isEmpty();
        assertThat(Prerequisites.seLinux(host, true)).get().asString().contains("is permissive");

        write("sys/fs/selinux/enforce", "1");
        assertThat(Prerequisites.seLinux(host, false)).get().asString().contains("set --selinux");
        assertThat(Prerequisites.seLinux(host, true)).isEmpty();
    }

    @Test
    void cloudSetupOfNetworkManagerIsAWarning() throws IOException {
        Files.createSymbolicLink(
                Files.createDirectories(host.resolve("etc/systemd/system/timers.target.wants"))
                        .resolve("nm-cloud-setup.timer"),
                Path.of("/usr/lib/systemd/system/nm-cloud-setup.timer"));

        assertThat(problems()).singleElement().asString().contains("WARNING nm-cloud-setup", "systemctl disable");
    }

    @Test
    void missingProgramsAreNamed() {
        assertThat(prerequisites().programs().getFirst().detail()).contains("runc, nft, iptables", "CNI plugins");
    }
}
