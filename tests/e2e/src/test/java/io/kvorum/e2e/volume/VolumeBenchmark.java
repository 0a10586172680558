package io.kvorum.e2e.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ResultTable;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;

/** {@code ./dev bench volumes}; tests/bench/README.md has the method. */
@Tag("volumes")
class VolumeBenchmark {
    private static final int RUNS = Integer.getInteger("site.runs", 3);
    private static final List<String> GUESTS = List.of("h2", "h3");

    @RegisterExtension
    final Lab lab = new Lab("volb", "10.89.159", 3);

    private final ResultTable table = new ResultTable("Replicated volumes", InstantSource.system());
    private GuestSite site;

    @Test
    void measure() throws IOException {
        site = new GuestSite(lab);
        site.begin("");
        site.addClass("now", "volumeBindingMode: Immediate");
        measureOutages();
        measureWrites();
        measureMemory();
        table.write(Lab.repository().resolve("tests/bench/results"), "volumes");
    }

    private void measureOutages() {
        site.deployDatabase("replicated");
        try (var ledger = new Ledger(site, "h2", "h3")) {
            for (int run = 0; run < RUNS; run++) {
                ledger.awaitCommit("h2", "h3");
                site.awaitHealthy();
                String peer = site.peer();
                site.run("kubectl cordon " + peer);
                time(
                        "pod deletion without a move, until the next commit",
                        ledger,
                        site::owner,
                        _ -> site.run("kubectl delete pod db-0"));
                site.run("kubectl uncordon " + peer);
                String drained = time(
                        "drain, until the next commit",
                        ledger,
                        site::peer,
                        owner -> site.run("kubectl drain --ignore-daemonsets " + owner));
                site.run("kubectl uncordon " + drained);
                site.powerOn(time("power loss, until the next commit", ledger, site::peer, lab::powerOff));
                site.awaitNodes();
            }
            assertThat(ledger.missing()).isEmpty();
        }
        site.run("kubectl delete statefulset db");
        site.awaitHealthy();
    }

    private String time(String event, Ledger ledger, Supplier<String> destination, Consumer<String> action) {
        ledger.awaitCommit("h2", "h3");
        site.awaitHealthy();
        String owner = site.owner();
        String next = destination.get();
        long start = System.nanoTime();
        action.accept(owner);
        ledger.awaitCommit(next);
        Duration outage = Duration.ofNanos(System.nanoTime() - start);
        System.out.printf("%s: %d ms%n", event, outage.toMillis());
        table.add(event, outage);
        return owner;
    }

    private void measureWrites() {
        String owner = site.owner();
        for (String host : GUESTS) {
            site.on(host, """
                    cd %s; fallocate -l 256M manual; fallocate -l 2M manual.meta
                    data=$(losetup -f --show --direct-io=on manual) meta=$(losetup -f --show --direct-io=on manual.meta)
                    drbdmeta --force 1 v08 $meta flex-external create-md
                    drbdsetup-84 new-resource manual; drbdsetup-84 new-minor manual 1 0; drbdsetup-84 attach 1 $data $meta flexible
                    drbdsetup-84 connect manual %s:7789 %s:7789 --protocol=C
                    """.formatted(
                            GuestSite.COPIES, lab.address(host), lab.address(host.equals("h2") ? "h3" : "h2")));
        }
        site.await(owner, "grep '^ 1: cs:Connected' /proc/drbd");
        site.on(
                owner,
                "drbdsetup-84 new-current-uuid 1 --clear-bitmap; drbdsetup-84 primary 1; mkfs.ext4 -q -b4096 -E nodiscard,lazy_itable_init=0 /dev/drbd1; mount --mkdir /dev/drbd1 /run/manual");
        var directories = new TreeMap<>(Map.of(
                "replicated",
                "/run/kvorum-volumes/by-name/*/data",
                "DRBD set up by hand",
                "/run/manual",
                "a local directory, as local-path",
                GuestSite.COPIES));
        for (int run = 0; run < RUNS; run++) {
            directories.forEach((name, directory) -> {
                String json = site.on(
                        owner,
                        "cd %s; fio --name=sync --rw=randwrite --bs=4k --size=12m --overwrite=1 --fdatasync=1 --output-format=json 2>/dev/null"
                                .formatted(directory));
                table.add(
                        "fio, 3,072 synchronous writes: " + name,
                        Duration.ofMillis(JsonMapper.shared()
                                .readTree(json)
                                .at("/jobs/0/write/runtime")
                                .asLong()));
            });
        }
    }

    private void measureMemory() {
        site.run("kubectl delete pvc --all");
        site.until("the deletion", () -> site.volumes().isEmpty());
        site.killKvorum("h2");
        site.on(
                "h2",
                "umount -l %1$s; rmdir %1$s; grep -lrx %1$s /etc/rancher/node | xargs -r rm"
                        .formatted(GuestSite.COPIES));
        site.startKvorum("h2");
        site.awaitNodes();
        long without = usedKibibytes();
        for (int count = 10; count <= 100; count += 10) {
            int total = count;
            site.apply(IntStream.range(total - 10, total)
                    .mapToObj(number -> GuestSite.claim("v" + number, "now", "32Mi"))
                    .collect(Collectors.joining("\n---\n")));
            site.until(
                    total + " healthy volumes",
                    () -> Collections.frequency(site.volumes().findValuesAsString("state"), "Healthy") == total);
            if (total == 10 || total % 50 == 0) {
                String remark = "With %d volumes, a node uses %d MiB more than with none."
                        .formatted(total, (usedKibibytes() - without) >> 10);
                System.out.println(remark);
                table.remark(remark);
            }
        }
    }

    private long usedKibibytes() {
        return Long.parseLong(
                site.on(
                        "h2",
                        "sync; echo 3 >/proc/sys/vm/drop_caches; awk '/^MemTotal/ { n = $2 } /^(MemFree|Cached|Buffers):/ { n -= $2 } END { print n }' /proc/meminfo"));
    }
}
