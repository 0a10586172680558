package io.kvorum.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ResultTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;

/** Compares backups with plain restic, measures the default backups, and times a site restore; tests/bench/README.md has the method. */
class BackupBenchmark {
    private static final int RUNS = Integer.getInteger("site.runs", 3);
    private static final String ONLY = System.getProperty("site.only", "");
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");
    private static final int SITES = 1000;
    private static final String DISK = "/var/lib/disk";
    private static final String PLAIN = "/var/lib/plain";
    private static final String ASIDE = BackupSite.DATA + "/files";

    @RegisterExtension
    private static final Lab lab = new Lab("bkb", "10.94.74", 4);

    private final BackupSite site = new BackupSite(lab);
    private final ResultTable table = new ResultTable("Backups", InstantSource.system());
    private final String files = "$(echo " + site.directory("shop-data") + ")/files";
    private S3Server s3;

    @Test
    void measure() throws Exception {
        if (isSelected("default")) {
            new DefaultBackupCost(site).measure(() -> fill(1), this::sample);
        }
        if (ONLY.equals("default")) {
            return;
        }
        s3 = S3Server.start(site, "h4");
        site.run("mkdir " + DISK);
        HOSTS.forEach(host -> site.configure(
                host,
                "site-name: shop\ntoken: shop\nbackup-disable-default: true\n"
                        + s3.configuration().replace(S3Server.TARGET, S3Server.TARGET + ", " + DISK)));
        site.cluster.form(HOSTS);
        site.startPod("shop", "h1", "busybox:1", "while sleep 1; do date >>/data/log; done", "data");
        table.remark("`./dev bench backup`; see the [method](../README.md#backups).\n");
        table.remark(
                "| case | time relative to plain restic | most extra memory | plain restic's memory | leader changes |\n|---|---|---|---|---|");
        compare("1 GB to a directory", 1, DISK, "h1");
        compare("1 GB to a directory on another host", 1, DISK, "h2");
        compare("10 GB to a directory", 10, DISK, "h1");
        compare("1 GB to S3", 1, S3Server.TARGET, "h1");
        if (isSelected("site list")) {
            listSites();
        }
        if (isSelected("restore")) {
            restoreSite();
        }
        Path results = Lab.repository().resolve(ONLY.isEmpty() && RUNS >= 3 ? "tests/bench/results" : "target/results");
        table.write(results, "backups");
        System.out.println(Files.readString(results.resolve("backups.md")));
    }

    private void compare(String name, int gigabytes, String target, String diskHost) throws Exception {
        if (!isSelected(name)) {
            return;
        }
        HOSTS.forEach(host -> site.on(host, "rm -rf " + DISK));
        site.on(diskHost, "mkdir " + DISK);
        fill(gigabytes);
        String save = "k3s backup save --backup-target " + target;
        long term = raftTerm();
        List<Double> ratios = new ArrayList<>();
        long memory = 0;
        long plainMemory = 0;
        for (int run = 0; run < RUNS; run++) {
            site.run("mv %1$s %2$s; %3$s; k3s backup prune --retention 1 --backup-target %4$s; mv %2$s %1$s"
                    .formatted(files, ASIDE, save, target));
            String restic = "%s RESTIC_PASSWORD=shop k3s restic --cache-dir %s/cache -r %s "
                    .formatted(
                            S3Server.CREDENTIALS,
                            PLAIN,
                            target.equals(DISK)
                                    ? PLAIN + "/repository"
                                    : "s3:http://" + s3.endpoint() + "/site/plain" + run);
            site.run(restic + "init");
            Sample plain = sample(name + ": plain restic", restic + "backup " + files);
            sample(name + ", repeated: plain restic", restic + "backup " + files);
            site.run("rm -rf " + PLAIN);
            Sample own = sample(name + ": Kvorum", save + " -o json");
            sample(name + ", repeated: Kvorum", save);
            table.add(
                    name + ": freeze",
                    Duration.ofMillis(JsonMapper.shared()
                            .readTree(own.output())
                            .findValue("freezeMillis")
                            .asLong()));
            ratios.add((double) own.nanos() / plain.nanos());
            memory = Math.max(memory, own.extraBytes());
            plainMemory = Math.max(plainMemory, plain.extraBytes());
        }
        table.remark(String.format(
                Locale.ROOT,
                "| %s | %.2f | %d MB | %d MB | %d |",
                name,
                ratios.stream().sorted().toList().get(RUNS / 2),
                memory / 1_000_000,
                plainMemory / 1_000_000,
                raftTerm() - term));
    }

    /** Copies this site's summary into the layout that needs the most requests. */
    private void listSites() {
        site.await("h1", "%s/shop/sites/shop/summary.json -o /run/summary".formatted(s3.curl()));
        site.run("""
      for name in $(seq -f shop-%%g %d); do
        sed "s/\\"shop\\"/\\"$name\\"/" /run/summary | %s/all/$name/backups/sites/$name/summary.json -X PUT --data-binary @-
      done
      """.formatted(SITES, s3.curl()));
        for (int run = 0; run < RUNS; run++) {
            long start = System.nanoTime();
            String listed = site.run("k3s site list s3://site/all");
            table.add(
                    "`k3s site list` with %d sites in S3".formatted(SITES),
                    Duration.ofNanos(System.nanoTime() - start));
            assertThat(listed).hasLineCount(SITES + 1).doesNotContain("invalid");
        }
    }

    private void restoreSite() {
        fill(1);
        site.run("k3s backup save --backup-target " + S3Server.TARGET);
        for (int run = 0; run < RUNS; run++) {
            site.destroy(HOSTS);
            long start = System.nanoTime();
            site.run(s3.restoreCommand("shop"));
            site.cluster.start("h1", List.of("--node-name=new"));
            site.awaitOutput("kubectl exec shop -- find /data/files -type f | wc -l", "10000");
            table.add(
                    "site with 1 GB from S3: restore command to running pod",
                    Duration.ofNanos(System.nanoTime() - start));
        }
    }

    private void fill(int gigabytes) {
        site.run(
                "rm -rf %1$s; mkdir %1$s; cd %1$s; for i in $(seq %2$d); do mkdir $i; head -c 10MB /dev/urandom | split -b 100KB - $i/; done"
                        .formatted(files, gigabytes * 100));
    }

    record Sample(long nanos, long extraBytes, String output) {}

    private Sample sample(String name, String command) throws Exception {
        return sample(table, name, command);
    }

    private Sample sample(ResultTable results, String name, String command) throws Exception {
        site.run("sync -f " + BackupSite.DATA);
        Path proc = lab.path("h1", "/proc");
        long before = residentBytes(proc);
        var peak = new AtomicLong(before);
        try (ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor()) {
            var _ = sampler.scheduleWithFixedDelay(
                    () -> peak.accumulateAndGet(residentBytes(proc), Math::max), 0, 200, TimeUnit.MILLISECONDS);
            long start = System.nanoTime();
            String output = site.run(command);
            long nanos = System.nanoTime() - start;
            results.add(name, Duration.ofNanos(nanos));
            return new Sample(nanos, peak.get() - before, output);
        }
    }

    private static long residentBytes(Path proc) {
        return Stream.of(proc.toFile().list((_, name) -> name.matches("[0-9]+")))
                .mapToLong(pid -> {
                    try {
                        return Files.readAllLines(proc.resolve(pid + "/status")).stream()
                                .filter(line -> line.startsWith("VmRSS"))
                                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) << 10)
                                .sum();
                    } catch (IOException _) { // The process has ended.
                        return 0;
                    }
                })
                .sum();
    }

    private long raftTerm() {
        return JsonMapper.shared()
                .readTree(site.cluster.etcdctl("h1", "endpoint", "status", "-w", "json"))
                .findValue("raftTerm")
                .asLong();
    }

    private static boolean isSelected(String name) {
        return Pattern.compile(ONLY).matcher(name).find();
    }
}
