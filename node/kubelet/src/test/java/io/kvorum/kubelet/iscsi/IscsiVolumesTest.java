package io.kvorum.kubelet.iscsi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ISCSIPersistentVolumeSource;
import io.fabric8.kubernetes.api.model.ISCSIPersistentVolumeSourceBuilder;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.disk.Disks;
import io.kvorum.kubelet.volume.FakeMounts;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a fake iscsiadm script that records its arguments and creates and removes the session's sysfs files. */
class IscsiVolumesTest {
    private static final String IQN = "iqn.2026-12.nas:orders";
    private static final String PROGRAM = """
        #!/bin/sh
        echo "$*" >>FOLDER/output
        session=FOLDER/class/iscsi_session/session1
        case "$*" in
          "-m node"*"-o new")
            port=${6##*:} address=${6%:*} address=${address#"["} address=${address%"]"}
            mkdir -p FOLDER/nodes/$4
            printf 'node.conn[0].port = %s\\nnode.session.auth.authmethod = None\\n' $port >FOLDER/nodes/$4/$address,$port ;;
          *192.0.2.66*--login) echo "no route" >&2; exit 8 ;;
          *--login)
            [ ! -e $session ] || exit 15
            mkdir -p $session/device/target0/0:0:0:1/block/sdx && echo TARGET >$session/targetname ;;
          *--logout) [ -e $session ] || exit 21; rm -r $session ;;
        esac
        """;

    @TempDir
    Path directory;

    private final FakeMounts mounts = new FakeMounts();
    private boolean isMounted = true;
    private List<String> unmounted = List.of();
    private boolean isHeld;
    private List<String> free = List.of();
    private Consumer<Path> check = _ -> {};
    private IscsiVolumes volumes;

    @BeforeEach
    void aNodeWithOpenIscsi() throws IOException {
        Path program = directory.resolve("iscsiadm");
        Files.writeString(
                program, PROGRAM.replace("FOLDER", directory.toString()).replace("TARGET", IQN));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        Disks disks = new Disks() {
            @Override
            public Path whole(String device) {
                return Path.of("/dev", device);
            }

            @Override
            protected void prepare(Path device, String type, boolean readOnly) {
                check.accept(device);
            }

            @Override
            protected void grow(Path device, String type, Path place) {}

            @Override
            public boolean isAnyHeld(List<String> devices) {
                return isHeld && !devices.isEmpty() && !devices.equals(free);
            }

            @Override
            public boolean isAnyMounted(List<String> devices) {
                return isMounted && !devices.equals(unmounted);
            }
        };
        volumes = new IscsiVolumes(
                new IscsiSessions(
                        directory.resolve("class"), program, new TargetSettings(List.of(directory.resolve("nodes")))),
                disks,
                mounts,
                directory.resolve("records"),
                Duration.ofMillis(1));
    }

    private static ISCSIPersistentVolumeSourceBuilder source() {
        return new ISCSIPersistentVolumeSourceBuilder()
                .withTargetPortal("192.0.2.7")
                .withIqn(IQN)
                .withLun(1);
    }

    private Path mount(ISCSIPersistentVolumeSource source, String pod) throws IOException {
        Path place = Files.createDirectories(directory.resolve(pod));
        Map<String, String> secret = Map.of(
                "node.session.auth.username", "shop",
                "node.session.auth.password", "open sesame\n",
                "discovery.sendtargets.auth.x", "y");
        volumes.mount(IscsiDisk.of(source, List.of("noatime"), "shop"), secret, place);
        return place;
    }

    private String calls() throws IOException {
        return Files.readString(directory.resolve("output"));
    }

    @Test
    void aDiskIsMountedAndItsTargetLoggedOutAfterTheLastUnmount() throws IOException {
        Path place = mount(source().build(), "a");
        assertThat(mounts.isMounted(place)).isTrue();
        mount(source().build(), "b");

        volumes.letGo(IQN, List.of(1));
        assertThat(calls()).doesNotContain("--logout");
        isMounted = false;
        volumes.letGo(IQN, List.of(1));
        assertThat(calls()).endsWith("-m node -T %1$s --logout\n-m node -T %1$s -o delete\n".formatted(IQN));
        assertThat(directory.resolve("records")).isEmptyDirectory();
    }

    @Test
    void aTargetIsNotLoggedOutWhileItsDiskIsBeingFlushed() throws IOException {
        mount(source().build(), "a");
        isMounted = false;
        isHeld = true;

        assertThatThrownBy(() -> volumes.letGo(IQN, List.of(1))).hasMessageContaining("still has files open on it");

        assertThat(calls()).doesNotContain("--logout");
    }

    /** Another node may mount it as soon as this one has released it. */
    @Test
    void diskIsFlushedEvenIfAnotherDiskOfItsTargetIsInUse() throws IOException {
        mount(source().build(), "a");
        Files.createDirectories(directory.resolve("class/iscsi_session/session1/device/target0/0:0:0:2/block/sdy"));
        unmounted = List.of("sdx");
        isHeld = true;

        assertThatThrownBy(() -> volumes.letGo(IQN, List.of(1))).hasMessageContaining("still has files open on it");

        isHeld = false;
        volumes.letGo(IQN, List.of(1));
        assertThat(calls()).doesNotContain("--logout");
    }

    @Test
    void releasingATargetDoesNotWaitForAnotherTargetsDisk() throws IOException {
        mount(source().build(), "a");
        isMounted = false;
        isHeld = true;

        volumes.letGo("iqn.2026-12.nas:tills", List.of(1));

        assertThat(calls()).doesNotContain("--logout");
    }

    /** Without a name, iscsiadm closes the sessions of all targets. */
    @Test
    void aRecordLeftEmptyByAFullDiskClosesNoSession() throws IOException {
        mount(source().build(), "a");
        Files.createFile(directory.resolve("records/%s.new".formatted(Sha256.hex(IQN))));
        isMounted = false;

        volumes.letGo(IQN, List.of(1));

        assertThat(calls().lines().filter(line -> line.endsWith("--logout")))
                .containsExactly("-m node -T %s --logout".formatted(IQN));
    }

    @Test
    void aSessionOpenedByOthersIsNotLoggedOut() throws IOException {
        somebodyElseLogsIn(1, IQN, "sdx");

        mount(source().build(), "a");
        isMounted = false;
        volumes.letGo(IQN, List.of(1));

        assertThat(calls()).doesNotContain("--logout");
    }

    /** Without multipathd the kernel treats two paths as two disks. */
    @Test
    void aSecondPodGetsADiskInUseByTheSamePath() throws IOException {
        List<Path> used = new ArrayList<>();
        check = used::add;
        mount(source().build(), "a");
        somebodyElseLogsIn(2, IQN, "sda");
        isHeld = true;
        free = List.of("sda");

        mount(source().build(), "b");

        assertThat(used).containsExactly(Path.of("/dev/sdx"), Path.of("/dev/sdx"));
    }

    private void somebodyElseLogsIn(int number, String iqn, String device) throws IOException {
        Path session = directory.resolve("class/iscsi_session/session" + number);
        Files.createDirectories(session.resolve("device/target0/0:0:0:1/block").resolve(device));
        Files.writeString(session.resolve("targetname"), iqn);
    }

    @Test
    void slowDiskCheckBlocksNoOtherDiskAndKeepsItsTargetLoggedIn() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Void> end = new CompletableFuture<>();
        check = device -> {
            if (device.endsWith("sdx")) {
                begun.countDown();
                end.join();
            }
        };
        isMounted = false;
        FutureTask<Path> checked = new FutureTask<>(() -> mount(source().build(), "a"));
        Thread.startVirtualThread(checked);
        assertThat(begun.await(1, TimeUnit.MINUTES)).isTrue();

        String other = "iqn.2026-12.nas:tills";
        somebodyElseLogsIn(2, other, "sdy");
        assertThat(mounts.isMounted(mount(source().withIqn(other).build(), "b")))
                .isTrue();
        volumes.letGo(IQN, List.of(1));
        assertThat(calls()).doesNotContain("--logout");

        end.complete(null);
        assertThat(mounts.isMounted(checked.get(1, TimeUnit.MINUTES))).isTrue();
    }

    @Test
    void loginUsesTheVolumesInitiatorNameAndKeepsTheSecretOutOfArguments() throws IOException {
        mount(
                source().withChapAuthSession(true)
                        .withNewSecretRef("nas", "shop")
                        .withInitiatorName("iqn.2026-12.node:till")
                        .build(),
                "a");

        assertThat(calls())
                .contains("-n iface.initiatorname -v iqn.2026-12.node:till\n")
                .doesNotContain("node.session.auth", "sesame");
        Path settings = directory.resolve("nodes/%s/192.0.2.7,3260".formatted(IQN));
        assertThat(settings).hasContent("""
                node.conn[0].port = 3260
                node.session.auth.authmethod = CHAP
                node.session.auth.password = open sesame
                node.session.auth.username = shop
                """);
        assertThat(Files.getPosixFilePermissions(settings)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void theLoginUsesTheNamedInterface() throws IOException {
        mount(source().withIscsiInterface("storage0").build(), "a");

        assertThat(calls()).contains("-I storage0 --login");
    }

    @Test
    void aPortalMayHaveAnIpv6Address() throws IOException {
        mount(
                source().withTargetPortal("fd00::7")
                        .withPortals("[fd00::8]", "[::9]:3261")
                        .withChapAuthSession(true)
                        .withNewSecretRef("nas", "shop")
                        .build(),
                "a");

        assertThat(calls()).contains("-p [fd00::7]:3260 ", "-p [fd00::8]:3260 ", "-p [::9]:3261 ");
        assertThat(directory.resolve("nodes/%s/::9,3261".formatted(IQN)))
                .content()
                .contains("= CHAP");
    }

    @Test
    void oneReachablePortalIsSufficient() throws IOException {
        mount(
                source().withTargetPortal("192.0.2.66")
                        .withPortals("192.0.2.7:3261")
                        .build(),
                "a");

        assertThat(calls()).contains("-p 192.0.2.66:3260 ", "-p 192.0.2.7:3261 ");
        isMounted = false;
        volumes.letGo(IQN, List.of(1));
        assertThatThrownBy(() -> mount(source().withTargetPortal("192.0.2.66").build(), "b"))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining("failed to log in to target " + IQN + " at 192.0.2.66:3260: no route");
        volumes.letGo(IQN, List.of(1));
        assertThat(calls()).as("what open-iscsi noted of the target").endsWith("-o delete\n");
    }

    @Test
    void theSecretDefaultsToThePodsNamespace() {
        ISCSIPersistentVolumeSource source =
                source().withChapAuthSession(true).withNewSecretRef("nas", null).build();

        assertThat(IscsiDisk.of(source, List.of(), "shop").secret()).contains(new IscsiDisk.SecretName("shop", "nas"));
    }

    @Test
    void aNameWithPathTraversalIsRejected() {
        assertThatThrownBy(() -> IscsiDisk.of(source().withIqn("../../etc").build(), List.of(), "shop"))
                .isInstanceOf(SetupFailed.class);
    }
}
