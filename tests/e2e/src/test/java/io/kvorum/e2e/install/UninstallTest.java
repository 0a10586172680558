package io.kvorum.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the uninstaller treats data on other disks, which may also hold unrelated files. */
final class UninstallTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String DISK = "/var/lib/disk";
    private static final String VERSION = "1a2b".repeat(16);

    @RegisterExtension
    private final Lab lab = new Lab("remove", "10.112.0", 1);

    @BeforeEach
    void fillDisk() {
        run("""
                mkdir -p /etc/systemd/system %1$s/server/db %1$s/agent/etc %1$s/data/%2$s/bin %1$s/data/cni %1$s/data/photos
                touch %1$s/data/%2$s/complete %1$s/data/photos/complete
                ln -s %2$s %1$s/data/current
                """.formatted(DISK, VERSION));
    }

    private String run(String script) {
        return lab.exec("h1", LIMIT, "sh", "-euc", script).expectSuccess();
    }

    private void uninstall(String variables) {
        uninstall(variables, "");
    }

    private String uninstall(String variables, String argument) {
        return run("""
                {
                  echo '#!/bin/sh'
                  echo 'service=k3s bin=/usr/local/bin systemd=/etc/systemd/system environment=/etc/systemd/system/k3s.service.env'
                  cat %1$s/uninstall.sh
                } >/usr/local/bin/k3s-uninstall.sh
                cp %1$s/killall.sh /usr/local/bin/k3s-killall.sh
                chmod 755 /usr/local/bin/k3s-*.sh
                %2$s k3s-uninstall.sh %3$s
                """.formatted(Lab.repository().resolve("dist/install"), variables, argument));
    }

    @Test
    void onlyKvorumsFilesAreRemovedFromAnotherDisk() {
        uninstall("K3S_DATA_DIR=" + DISK);

        assertThat(run("find " + DISK + " -type f -o -type l -o -type d -empty"))
                .isEqualTo(DISK + "/data/photos/complete\n");
    }

    @Test
    void uninstallReadsTheDataDirectoryFromTheServiceEnvironmentFile() {
        run("echo 'K3S_DATA_DIR=\"%s\"' >/etc/systemd/system/k3s.service.env".formatted(DISK));

        uninstall("");

        assertThat(run("ls " + DISK)).isEqualTo("data\n");
    }

    @Test
    void killallReadsTheDataDirectoryFromTheServiceEnvironmentFile() {
        String mount = DISK + "/agent/containerd/tmpmounts/layer";
        run("mkdir -p %1$s; mount -t tmpfs layer %1$s".formatted(mount));
        run("echo 'K3S_DATA_DIR=\"%s\"' >/etc/systemd/system/k3s.service.env".formatted(DISK));

        run("sh %s/killall.sh".formatted(Lab.repository().resolve("dist/install")));

        assertThat(run("cat /proc/self/mounts")).doesNotContain(mount);
    }

    @Test
    void filesOnMountsBelowTheKubeletDirectoryAreKept() {
        run("mkdir -p /var/lib/kubelet/share /var/lib/kubelet/pods; mount -t tmpfs share /var/lib/kubelet/share");
        run("touch /var/lib/kubelet/share/photo.jpg");

        uninstall("");

        assertThat(run("ls /var/lib/kubelet /var/lib/kubelet/share"))
                .isEqualTo("/var/lib/kubelet:\nshare\n\n/var/lib/kubelet/share:\nphoto.jpg\n");
    }

    @Test
    void mountsInTheDataDirectoryKeepTheirFilesUnlessTheyHoldTheNodesState() {
        run("""
                mkdir -p /var/lib/rancher/k3s /var/lib/rancher/nas; mount -t tmpfs data /var/lib/rancher/k3s; cd /var/lib/rancher/k3s
                mkdir -p server/db 'storage/my nas' storage/pvc-1; mount -t tmpfs db server/db
                mkdir server/db/etcd server/db/snapshots; mount -t tmpfs usb server/db/snapshots
                mount --bind ../nas 'storage/my nas'
                touch .lock server/db/etcd/name server/db/snapshots/daily 'storage/my nas/photo.jpg' storage/pvc-1/table
                """);

        uninstall("");

        assertThat(run("cd /var/lib/rancher/k3s; find . -type f | sort"))
                .matches(
                        "./server/db/snapshots/daily\n./storage/my nas/photo.jpg\n./uninstalled-volumes.\\w+/pvc-1/table\n");
    }

    @ParameterizedTest
    @CsvSource({"'', 4711", "--delete-only-copies, ''"})
    void localVolumesAreKeptUnlessTheCommandSaysOtherwise(String argument, String kept) {
        run("mkdir -p /var/lib/rancher/k3s/storage/pvc-1; printf 4711 >/var/lib/rancher/k3s/storage/pvc-1/receipt");

        String output = uninstall("", argument);

        assertThat(run("test ! -e /var/lib/rancher/k3s; find /var/lib/rancher -name receipt -exec cat {} +"))
                .isEqualTo(kept);
        assertThat(output.contains("/var/lib/rancher/uninstalled-volumes.")).isEqualTo(!kept.isEmpty());
    }

    @ParameterizedTest
    @CsvSource({
        "0, changed deleted newer peer replicated unsaved",
        "1, changed deleted newer peer replicated saved unsaved"
    })
    void onlyVolumesThatAreUnchangedSinceAnExternalBackupAreDeleted(int exitCode, String kept) {
        run("""
                mkdir -p /var/lib/rancher/k3s; cd /var/lib/rancher/k3s
                mkdir -p storage/.kvorum storage/.replaced/a replicated/.replaced/a server/backup/peers/volumes
                touch storage/.replaced/a/deleted replicated/.replaced/a/replicated server/backup/peers/volumes/peer server/token
                echo https://h2:6443 >server/cluster
                for name in saved changed newer unsaved; do
                  mkdir "storage/$name data"; touch "storage/$name data/$name"; printf 7 >storage/.kvorum/$name
                done
                printf 8 >storage/.kvorum/newer
                until [ -n "$(find 'storage/changed data' -cnewer storage/.kvorum/changed)" ]; do
                  touch -d 2020-01-01 'storage/changed data/changed'
                done
                install /dev/stdin /usr/local/bin/k3s <<'END'
                #!/bin/sh
                for name in saved changed newer; do echo "$name 7 /var/lib/rancher/k3s/storage/$name data"; done
                exit %d
                END
                """.formatted(exitCode));

        uninstall("");

        assertThat(run("find /var/lib/rancher -type f -printf '%f\\n' | sort | xargs"))
                .isEqualTo(kept + "\n");
    }

    @Test
    void onlyTheKubeletsFilesAreRemovedFromAnotherRootDirectory() {
        run("""
                mkdir -p /var/lib/kubelet /var/lib/other/pods/a /var/lib/other/plugins /var/lib/other/photos
                mount -t tmpfs secret /var/lib/other/pods/a
                ln -s /var/lib/other /var/lib/kubelet/root-dir
                """);

        uninstall("");

        assertThat(run("ls /var/lib/other")).isEqualTo("photos\n");
    }

    @ParameterizedTest
    @CsvSource({"1, ''", "2, b2", "3, ''"})
    void onlyOneOfTwoServersRemovesItsMember(int voters, String removed) {
        run("""
                mkdir %s/server/db/etcd; touch /run/removed
                install /dev/stdin /usr/local/bin/k3s <<'END'
                #!/bin/sh
                case "$2 $3" in
                  'member list') seq -f 'b%%g, started, h, https://peer, https://client, false' %d; echo 'c1, started, h, , , true' ;;
                  'endpoint status') echo 'https://127.0.0.1:2379, b2, 3.6.0, 1 MB, false, false, 2, 9, 9, ' ;;
                  'member remove') printf $4 >/run/removed ;;
                esac
                END
                """.formatted(DISK, voters));

        uninstall("K3S_DATA_DIR=" + DISK);

        assertThat(run("cat /run/removed")).isEqualTo(removed);
    }

    /** It outlives the service, for the containers' sake. */
    @Test
    void uninstallStopsTheContainerdThatUsesTheDataDirectory() {
        lab.spawn(
                "h1",
                "runtime",
                List.of("sh", "-c", "sleep 600; : containerd --config " + DISK + "/agent/etc/containerd/config.toml"));

        uninstall("K3S_DATA_DIR=" + DISK);

        assertThat(lab.isRunning("h1", "runtime")).isFalse();
    }
}
