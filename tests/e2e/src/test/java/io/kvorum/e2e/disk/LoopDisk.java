package io.kvorum.e2e.disk;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Lab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A file system on a loop device that only the lab host h1 mounts. It disappears with the host. */
record LoopDisk(Lab lab, String directory) {
    static LoopDisk mount(Lab lab, String type, int mebibytes, String directory) {
        assumeTrue(Files.exists(Path.of("/dev/loop-control")), "this machine has no loop devices");
        var disk = new LoopDisk(lab, directory);
        disk.run("""
                image=/var/lib/rancher/disk.img
                truncate -s %dM $image
                mkfs.%s -q $image
                (umask 077; mkdir -p "$1")
                mount -o loop $image "$1"
                rm $image
                chmod 700 "$1"
                mkdir "$1/ballast"
                fallocate -l 16M "$1/ballast/little"
                """.formatted(mebibytes, type));
        return disk;
    }

    /** Takes every block that root can get. File systems release some at each sync, so this needs several rounds. */
    void fill() {
        run("""
                cd "$1/ballast"
                touch large small 2>/dev/null || true
                for size in 64M 4M 256K; do
                  while fallocate -o "$(stat -c %s large)" -l $size large; do :; done
                done
                for round in $(seq 20); do
                  sync -f .
                  before=$(stat -c %s small)
                  dd if=/dev/zero of=small bs=1k oflag=append conv=notrunc || true
                  [ "$(stat -c %s small)" != "$before" ] || exit 0
                done
                exit 1
                """);
    }

    /** Frees 16 MiB. */
    void freeALittle() {
        run("rm \"$1/ballast/little\"; sync -f \"$1\"");
    }

    long blocksForOrdinaryUsers() {
        return Long.parseLong(run("stat -f -c %a \"$1\"").strip());
    }

    private String run(String script) {
        return lab.exec("h1", Duration.ofMinutes(2), "sh", "-ec", script, "sh", directory)
                .expectSuccess();
    }
}
