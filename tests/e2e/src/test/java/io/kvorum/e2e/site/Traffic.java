package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The application of traffic.yaml, and clients of it inside and outside the cluster. Not thread-safe. */
final class Traffic implements AutoCloseable {
    private static final Path RESOURCES = Lab.repository().resolve("tests/e2e/src/test/resources/traffic");
    private static final String DIRECTORY = "/var/lib/rancher/traffic";
    private static final int ECHO_PORT = 8084;

    /** The resolvers send a lost query again after 2.5 s or more. */
    private static final long LOST_QUERY_MILLIS = 2400;

    private static final Duration BLOCKED_OUTPUT = Duration.ofSeconds(2);

    private final Lab lab;
    private final Site site;
    private final List<String> hosts;
    private final Map<String, Flow> flows = new LinkedHashMap<>();

    /** Deploys the application on these hosts, and returns when all clients succeed. */
    Traffic(Lab lab, Site site, List<String> hosts) {
        this.lab = lab;
        this.site = site;
        this.hosts = hosts;
        site.apply(Site.resource("traffic/traffic.yaml"));
        for (String daemonSet : List.of("daemonset/echo", "daemonset/client")) {
            Await.until(
                    daemonSet,
                    Site.LIMIT,
                    () -> site.retry("get", daemonSet, "-o=jsonpath={.status.numberReady}")
                            .equals(Integer.toString(hosts.size())));
        }
        addFlows("outside", Optional.empty(), lab.address("h1"), new InetSocketAddress(site.virtualIp(), 6443));
        for (String host : hosts) {
            String pid = site.run(host, "pgrep -o -f '^./glibc lookup'").strip();
            addFlows(
                    "the pod on " + host,
                    Optional.of(lab.path(host, "/proc/" + pid + "/ns/net")),
                    clusterIp("echo"),
                    new InetSocketAddress(clusterIp("kubernetes"), 443));
        }
        awaitStable();
    }

    /** Call it before {@link #Traffic the application} is deployed on a host. */
    static void install(Lab lab, String host) {
        lab.exec(
                        host,
                        Site.LIMIT,
                        "sh",
                        "-ec",
                        "mkdir -p $1; cd $1; gcc -static -o glibc $0; musl-gcc -static -o musl $0",
                        RESOURCES.resolve("probe.c").toString(),
                        DIRECTORY)
                .expectSuccess();
    }

    private String clusterIp(String service) {
        return site.retry("get", "service", service, "-o=jsonpath={.spec.clusterIP}");
    }

    private void addFlows(String client, Optional<Path> namespace, String service, InetSocketAddress api) {
        BiConsumer<Flow.Kind, InetSocketAddress> add = (kind, target) ->
                flows.put("%s from %s to %s".formatted(kind, client, target), new Flow(kind, target, namespace));
        for (String address : List.of(service, site.virtualIp())) {
            Stream.of(Flow.Kind.NEW_TCP, Flow.Kind.OPEN_TCP, Flow.Kind.UDP)
                    .forEach(kind -> add.accept(kind, new InetSocketAddress(address, ECHO_PORT)));
        }
        Stream.of(Flow.Kind.NEW_WEBSOCKET, Flow.Kind.OPEN_WEBSOCKET)
                .forEach(kind -> add.accept(kind, new InetSocketAddress(site.virtualIp(), 80)));
        add.accept(Flow.Kind.API, api);
    }

    /** Waits until each client has succeeded for longer than a lost query takes to fail. */
    void awaitStable() {
        Instant since = InstantSource.system().instant();
        Supplier<List<String>> unstable = () -> Stream.of(lookups(), connections(), apiConnections())
                .flatMap(group -> group.entrySet().stream())
                .filter(client -> !isStable(client.getValue(), since))
                .map(client -> client.getKey() + ": "
                        + client.getValue().reversed().stream()
                                .filter(Flow.Attempt::hasFailed)
                                .findFirst())
                .toList();
        Await.until(
                "clients without failures",
                Site.LIMIT,
                () -> {
                    Site.pause(Duration.ofSeconds(1));
                    return unstable.get().isEmpty();
                },
                () -> String.join("\n", unstable.get()));
    }

    private static boolean isStable(List<Flow.Attempt> attempts, Instant since) {
        List<Flow.Attempt> successes = attempts.reversed().stream()
                .takeWhile(each -> !each.hasFailed() && each.start().isAfter(since))
                .toList();
        return !successes.isEmpty()
                && successes
                        .getLast()
                        .start()
                        .plusSeconds(6)
                        .isBefore(successes.getFirst().start());
    }

    Map<String, List<Flow.Attempt>> connections() {
        return attempts(false);
    }

    Map<String, List<Flow.Attempt>> apiConnections() {
        return attempts(true);
    }

    private Map<String, List<Flow.Attempt>> attempts(boolean ofApi) {
        Map<String, List<Flow.Attempt>> attempts = new LinkedHashMap<>();
        flows.forEach((name, flow) -> {
            if (flow.isApi() == ofApi) {
                attempts.put(name, flow.attempts());
            }
        });
        return attempts;
    }

    /** A lookup also counts as failed if it had to repeat a query. */
    Map<String, List<Flow.Attempt>> lookups() {
        Map<String, List<Flow.Attempt>> lookups = new LinkedHashMap<>();
        for (String host : hosts) {
            Path directory = lab.path(host, DIRECTORY);
            for (String resolver : List.of("glibc", "glibc-tcp", "musl")) {
                try {
                    lookups.put(
                            resolver + " on " + host,
                            Files.readAllLines(directory.resolve(resolver + ".lookups")).stream()
                                    .map(line -> line.split(" "))
                                    .filter(fields -> fields.length == 3)
                                    .map(Traffic::lookup)
                                    .sorted(Comparator.comparing(Flow.Attempt::start))
                                    .toList());
                } catch (IOException _) {
                    lookups.put(resolver + " on " + host, List.of());
                }
            }
        }
        return lookups;
    }

    private static Flow.Attempt lookup(String[] fields) {
        boolean hasSucceeded = fields[2].equals("0") && Long.parseLong(fields[1]) < LOST_QUERY_MILLIS;
        return new Flow.Attempt(
                Instant.ofEpochMilli(Long.parseLong(fields[0])),
                hasSucceeded ? "" : "result %s after %s ms".formatted(fields[2], fields[1]));
    }

    /** A client logs between its lookups, so a gap between them shows that its output was blocked. */
    Map<String, List<Flow.Attempt>> logWrites() {
        Map<String, List<Flow.Attempt>> writes = lookups();
        writes.replaceAll((_, lookups) -> IntStream.range(1, lookups.size())
                .mapToObj(i -> new Flow.Attempt(
                        lookups.get(i - 1).start(),
                        lookups.get(i - 1)
                                        .start()
                                        .plus(BLOCKED_OUTPUT)
                                        .isBefore(lookups.get(i).start())
                                ? "blocked"
                                : ""))
                .toList());
        return writes;
    }

    @Override
    public void close() {
        flows.values().forEach(Flow::close);
    }
}
