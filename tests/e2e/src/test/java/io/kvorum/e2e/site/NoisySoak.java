package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs each kind of {@link Noise} beside the single replica of a site with default settings, on hosts with 2 GiB and 2,000 tasks. */
class NoisySoak {
    private static final Pattern ONLY = Pattern.compile(System.getProperty("site.only", ""), Pattern.CASE_INSENSITIVE);
    private static final Duration WRITE_LIMIT = Duration.ofSeconds(5);
    private static final Duration NAMING_LIMIT = Duration.ofMinutes(1);
    /** Covers the restarts of the noisy pod. */
    private static final Duration AFTERMATH = Duration.ofSeconds(30);
    /** A node rejects pods for five minutes after pressure, so the next case can start that much later. */
    private static final Duration LIMIT = Duration.ofMinutes(8);

    private static final String RUNNING =
            "-o=jsonpath={..containerStatuses[?(@.restartCount==0)].state.running.startedAt}";

    @RegisterExtension
    private static final Lab lab = new Lab("noise", "10.182.4", 3).withLoopDisks();

    private final Site site = new Site(lab);
    private final InstantSource clock = InstantSource.system();
    private final List<String> violations = new ArrayList<>();

    @Test
    void noisyPodsHarmNeitherTheirNeighboursNorTheApi() {
        Site.HOSTS.forEach(this::prepare);
        site.startServers();
        site.deploy();
        site.awaitComplete();
        String host = site.hostsOf("single").getFirst();
        for (Noise noise : Noise.values()) {
            if (ONLY.matcher(noise.name()).find()) {
                run(noise, host);
            }
        }
        assertThat(violations).isEmpty();
    }

    private void prepare(String host) {
        site.run(host, """
            gcc -static -O1 -o /run/noise %s -lpthread
            cd /sys/fs/cgroup
            if [ -d memory ]; then echo 2G >memory/memory.limit_in_bytes; cd pids; else echo 2G >memory.max; fi
            echo 2000 >pids.max
            """.formatted(Lab.repository().resolve("tests/e2e/src/test/resources/noise.c")));
    }

    private void run(Noise noise, String host) {
        int known = violations.size();
        String other = Site.others(host).getFirst();
        List<Pod> neighbours = site.pods();
        Instant start = clock.instant();
        var isOver = new AtomicBoolean();
        try (var client = new Client(site.virtualIp(), Duration.ofMillis(250), WRITE_LIMIT)) {
            var slowest = CompletableFuture.supplyAsync(() -> slowestWrite(host, isOver), Thread::startVirtualThread);
            Optional<Duration> naming;
            try {
                site.apply(noise.manifest(host));
                naming = awaitNaming(noise, other);
                Site.pause(AFTERMATH);
                site.retry("delete", "deployment,pvc", noise.workload(), "--ignore-not-found", "--wait=false");
                check(noise, "the site is healthy again", comesTrue(() -> isHealthy(noise, other)));
            } finally {
                isOver.set(true);
            }
            check(
                    noise,
                    "the status names the pod in time",
                    naming.filter(time -> time.compareTo(NAMING_LIMIT) <= 0).isPresent());
            check(noise, "each write is accepted in time", slowest.join().compareTo(WRITE_LIMIT) <= 0);
            check(noise, "the neighbours stay", site.pods().equals(neighbours));
            for (Target target : Target.values()) {
                List<Outage> outages = client.outages(target, start);
                check(noise, "%s fails no request: %s".formatted(target, outages), outages.isEmpty());
            }
            System.out.printf(
                    "%s: named after %s s, slowest write %d ms, over after %d s%n",
                    noise,
                    naming.map(time -> Long.toString(time.toSeconds())).orElse("more than " + LIMIT.toSeconds()),
                    slowest.join().toMillis(),
                    Duration.between(start, clock.instant()).toSeconds());
        }
        if (violations.size() > known) {
            site.saveDiagnostics(noise.workload(), Site.HOSTS);
        }
    }

    /** Counts from the end of the pod's first container, or from its start if the node lets it run. */
    private Optional<Duration> awaitNaming(Noise noise, String observer) {
        BooleanSupplier isNamed = () -> site.cluster()
                .command(observer, "k3s", "status")
                .out()
                .contains("default/" + noise.workload() + (noise.isOfClaim() ? " was" : "-"));
        BooleanSupplier runs = () -> !site.cluster()
                .tryKubectl(observer, "get", "pods", "-l=app=" + noise.workload(), RUNNING)
                .out()
                .isBlank();
        comesTrue(() -> runs.getAsBoolean() || isNamed.getAsBoolean());
        if (noise.isStopped) {
            comesTrue(() -> !runs.getAsBoolean() || isNamed.getAsBoolean());
        }
        Instant begin = clock.instant();
        return comesTrue(isNamed) ? Optional.of(Duration.between(begin, clock.instant())) : Optional.empty();
    }

    private boolean isHealthy(Noise noise, String observer) {
        return site.retry("get", "pods", "-l=app=" + noise.workload(), "-o=name")
                        .isBlank()
                && site.cluster().command(observer, "k3s", "status").exitCode() == 0;
    }

    /** Returns the longest time from the first attempt of a write to its success. */
    private Duration slowestWrite(String host, AtomicBoolean isOver) {
        Duration slowest = Duration.ZERO;
        Instant begin = clock.instant();
        while (!isOver.get()) {
            boolean isAccepted = site.cluster()
                            .tryKubectl(host, "annotate", "--overwrite", "namespace", "default", "probe=" + begin)
                            .exitCode()
                    == 0;
            Duration took = Duration.between(begin, clock.instant());
            slowest = took.compareTo(slowest) > 0 ? took : slowest;
            if (isAccepted) {
                Site.pause(Duration.ofSeconds(1));
                begin = clock.instant();
            }
        }
        return slowest;
    }

    /** Asks every two seconds, because each question starts a program that competes with the site. */
    private boolean comesTrue(BooleanSupplier condition) {
        Instant end = clock.instant().plus(LIMIT);
        while (!condition.getAsBoolean()) {
            if (clock.instant().isAfter(end)) {
                return false;
            }
            Site.pause(Duration.ofSeconds(2));
        }
        return true;
    }

    private void check(Noise noise, String rule, boolean holds) {
        if (!holds) {
            violations.add(noise + ": " + rule);
            System.out.println("violation: " + violations.getLast());
        }
    }
}
