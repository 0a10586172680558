package io.kvorum.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The hosts of {@link BackupSequenceTest}: a server, and either an agent, or a spare host and two backup disks. Not thread-safe. */
final class SequenceSite {
    static final String USB = "/var/lib/usb";

    final BackupSite site;
    int disk;
    String token = "token-0";
    String other = "h2";

    private final Lab lab;
    private final Path images;
    private final Set<Integer> sharedDisks = new HashSet<>();

    SequenceSite(Lab lab, Path images) {
        this.lab = lab;
        this.images = images;
        this.site = new BackupSite(lab);
    }

    void startServer() {
        site.cluster.start(site.server, List.of());
        site.cluster.awaitReady(site.server);
    }

    void joinAgent() {
        site.start(other, "agent", "--server", lab.url(site.server), "--token", site.cluster.token(site.server));
        site.await(site.server, "kubectl wait --for=condition=Ready --timeout=5s node/" + other);
    }

    void connectDisk(String host) {
        site.on(
                host,
                "[ -e %1$s ] || mkfs.ext4 -q -m0 %1$s 400M; mkdir -p %2$s; ! mountpoint -q %2$s || umount %2$s; mount -o loop %1$s %2$s"
                        .formatted(images.resolve(disk + ".img"), USB));
    }

    /** Moves the disk to the spare host, on which scripts then run. Returns the previous server. */
    String moveToSpare() {
        String previous = site.server;
        site.await(previous, "! mountpoint -q %1$s || umount %1$s".formatted(USB));
        site.server = other;
        connectDisk(other);
        return previous;
    }

    /** Wipes the spare host, and returns the disk to the server. */
    void returnTo(String server) {
        site.await(other, "umount " + USB);
        site.cluster.reinstall(other);
        site.server = server;
        connectDisk(server);
    }

    /** Restores the site on the host that has the disk, and waits for its volumes. A disk of two clusters needs the backup's name. */
    void restoreSite(String backup, String savedOn, String flags) {
        site.run("k3s backup restore %s --backup-target %s --token %s --map %s=%s %s"
                .formatted(sharedDisks.contains(disk) ? backup : "", USB, token, savedOn, site.server, flags));
        startServer();
        site.awaitOutput("k3s status | grep -q 'wait for their restore' || echo restored", "restored");
    }

    /** Starts another cluster with the site's token and disk, which saves a backup, rotates its token, and prunes. */
    void runSecondCluster() {
        String server = moveToSpare();
        sharedDisks.add(disk);
        site.configure(other, "token: %s\nbackup-target: [%s]\nbackup-retention: 1".formatted(token, USB));
        startServer();
        site.run("k3s backup save; k3s token rotate --new-token of-the-neighbour; k3s backup save; k3s backup prune");
        returnTo(server);
        assertThat(site.run("k3s backup list --backup-target %s --token %s".formatted(USB, token)))
                .contains("step-");
    }
}
