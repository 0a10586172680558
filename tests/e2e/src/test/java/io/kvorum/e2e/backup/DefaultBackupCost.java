package io.kvorum.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ResultTable;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.json.JsonMapper;

/** The part of {@link BackupBenchmark} that compares a server without flags with one that has no backups. Used once. */
final class DefaultBackupCost {
    private static final String ON = "h1";
    private static final String OFF = "h2";
    private static final List<String> HOSTS = List.of(ON, OFF);
    private static final Duration SETTLING = Duration.ofSeconds(Long.getLong("site.settling", 25));
    private static final Duration WINDOW = Duration.ofSeconds(Long.getLong("site.window", 40));
    private static final int MILLIS_PER_TICK = 10;

    /** Runs a command on the first host, and enters its duration. */
    interface Sampler {
        BackupBenchmark.Sample sample(ResultTable table, String name, String command) throws Exception;
    }

    /** The counters of a server's process. The CPU time and the writes include those of its finished children, such as restic. */
    private record Usage(long cpuMillis, long writtenBytes, long residentBytes, long threads) {}

    private final BackupSite site;
    private final ResultTable table = new ResultTable("Default backups", InstantSource.system());

    DefaultBackupCost(BackupSite site) {
        this.site = site;
    }

    /** @param fill puts 1 GB into the claim {@code shop-data} */
    void measure(Runnable fill, Sampler sampler) throws Exception {
        site.cluster.start(ON, List.of());
        site.cluster.start(OFF, List.of("--backup-disable-default"));
        HOSTS.forEach(site.cluster::awaitReady);
        table.remark("`./dev bench backup --only default`; see the [method](../README.md#backups).\n");
        table.remark(
                "| at rest | backups | CPU per minute | disk writes per minute | memory | threads |\n|---|---|---|---|---|---|");
        atRest("no volume");
        site.run("test ! -e " + BackupSite.DATA + "/server/backup");
        for (String host : HOSTS.reversed()) {
            site.server = host;
            site.startPod("shop", host, "busybox:1", "sleep 99999", "data");
        }
        site.run("k3s backup save");
        atRest("one volume");
        fill.run();
        table.remark("\n| 1 GB | CPU | most extra memory | disk space | freeze |\n|---|---|---|---|---|");
        save("first backup", sampler);
        save("unchanged", sampler);
        write();
        site.destroy(HOSTS);
    }

    private void atRest(String name) throws InterruptedException {
        Thread.sleep(SETTLING);
        List<Usage> before = HOSTS.stream().map(this::usage).toList();
        Thread.sleep(WINDOW);
        for (String host : HOSTS) {
            Usage first = before.get(HOSTS.indexOf(host));
            Usage last = usage(host);
            table.remark("| %s | %s | %d ms | %d KB | %d MB | %d |"
                    .formatted(
                            name,
                            host.equals(ON) ? "default" : "off",
                            (last.cpuMillis() - first.cpuMillis()) * 60 / WINDOW.toSeconds(),
                            (last.writtenBytes() - first.writtenBytes()) * 60 / WINDOW.toSeconds() / 1000,
                            last.residentBytes() / 1_000_000,
                            last.threads()));
        }
    }

    private void save(String name, Sampler sampler) throws Exception {
        long cpuMillis = usage(ON).cpuMillis();
        long bytes = diskBytes();
        BackupBenchmark.Sample sample = sampler.sample(table, "1 GB, " + name, "k3s backup save -o json");
        var volume = BackupSite.volume(JsonMapper.shared().readTree(sample.output()), "shop-data");
        assertThat(volume.path("bytes").asLong()).isGreaterThan(1_000_000_000);
        table.remark(String.format(
                Locale.ROOT,
                "| %s | %.1f s | %d MB | %.1f MB | %d ms |",
                name,
                (usage(ON).cpuMillis() - cpuMillis) / 1000.0,
                sample.extraBytes() / 1_000_000,
                (diskBytes() - bytes) / 1e6,
                volume.path("freezeMillis").asLong()));
    }

    private long diskBytes() {
        return Long.parseLong(site.run("du -sB1 " + BackupSite.DATA + "/server/backup | cut -f1"));
    }

    private Usage usage(String host) {
        long[] values = site.on(host, """
                        cd /proc/%s
                        sed 's/.*) //' stat | awk '{ print $12 + $13 + $14 + $15 }'
                        awk '/^(write_bytes|VmRSS|Threads):/ { print $2 }' io status
                        """.formatted(site.cluster.pid(host)))
                .lines()
                .mapToLong(Long::parseLong)
                .toArray();
        return new Usage(values[0] * MILLIS_PER_TICK, values[1], values[2] << 10, values[3]);
    }

    private void write() throws IOException {
        table.write(Lab.repository().resolve("tests/bench/results"), "backups-default");
    }
}
