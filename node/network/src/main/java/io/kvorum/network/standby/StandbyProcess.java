package io.kvorum.network.standby;

import io.kvorum.files.AtomicFile;
import io.kvorum.model.IpFamily;
import io.kvorum.model.task.Threads;
import io.kvorum.network.StandbyState;
import io.kvorum.network.dns.StandbyDns;
import io.kvorum.network.kernel.RuleCounter;
import io.kvorum.network.proxy.ApiRoutes;
import io.kvorum.network.proxy.StandbyRules;
import io.kvorum.network.virtualip.StandbyAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves cluster DNS, keeps the virtual IPs and forwards API connections while the node's process does not. It runs in a process of its
 * own, until the node's next process ends it or replaces its rules. Used by one thread.
 */
public final class StandbyProcess {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyProcess.class);
    private static final String NODE = "standby";
    private static final String FAMILIES = "families";
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /** Longer than a garbage collection, and short enough for an API client to renew its lease at another server. */
    private static final Duration HANG = Duration.ofSeconds(2);

    private final StandbyFiles files;
    private final CountDownLatch stopRequest;

    /** @param stopRequest opens when the node's process takes over */
    public StandbyProcess(Path directory, CountDownLatch stopRequest) {
        this.files = new StandbyFiles(directory);
        this.stopRequest = stopRequest;
    }

    /** @param isRunning false if the process has begun to stop, so that it is not taken for a hung one */
    static void save(Standby.Config config, boolean isRunning, StandbyState state) {
        state.add(
                NODE,
                Integer.toString(config.kubeletPort()),
                isRunning ? Long.toString(ProcessHandle.current().pid()) : "");
        state.add(FAMILIES, config.families().stream().map(IpFamily::name).toList());
    }

    /** Returns at once if another standby runs. */
    public void run() throws IOException, InterruptedException {
        try (FileChannel lock = FileChannel.open(files.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() != null) {
                serve(StandbyState.parse(Files.readString(files.state())));
            }
        }
    }

    private void serve(StandbyState state) throws IOException, InterruptedException {
        List<IpFamily> families =
                state.first(FAMILIES).stream().map(IpFamily::valueOf).toList();
        List<StandbyRules> rules = families.stream().map(StandbyRules::new).toList();
        ApiRoutes routes = ApiRoutes.read(state);
        var dns = new StandbyDns(state, families, InstantSource.system());
        AtomicFile.write(files.pid(), Long.toString(ProcessHandle.current().pid()), "rw-------");
        try (dns) {
            rules.forEach(each -> each.create(dns.isListening()));
            try (var _ = new StandbyAddresses(state, routes.otherServers().isEmpty())) {
                if (follow(rules, routes, state.first(NODE))) {
                    rules.forEach(each -> each.release(dns.isListening()));
                }
            }
        } finally {
            rules.forEach(StandbyRules::remove);
            files.markEnded();
        }
    }

    /** Keeps the API's rules current. Returns true at a stop request, and false if another program has removed the rules. */
    private boolean follow(List<StandbyRules> rules, ApiRoutes routes, List<String> node)
            throws IOException, InterruptedException {
        record Applied(ApiRoutes routes, boolean isHung) {}

        Optional<ProcessHandle> process =
                node.get(1).isEmpty() ? Optional.empty() : ProcessHandle.of(Long.parseLong(node.get(1)));
        long hangNanos = System.nanoTime() + HANG.toNanos();
        Applied applied = null;
        int generation = 0;
        do {
            int checked = generation;
            generation = RuleCounter.generation();
            if (applied != null && generation != checked && !rules.stream().allMatch(StandbyRules::exist)) {
                LOG.atInfo().log("the standby ends, because its rules were replaced");
                return false;
            }
            var wanted = new Applied(
                    responding(routes),
                    System.nanoTime() - hangNanos >= 0
                            && process.filter(ProcessHandle::isAlive).isPresent());
            if (!wanted.equals(applied)) {
                rules.forEach(
                        each -> each.routeApi(wanted.routes(), Integer.parseInt(node.getFirst()), wanted.isHung()));
                if (applied == null) {
                    Files.writeString(files.ready(), "");
                    LOG.atInfo().log("the standby is serving");
                }
                applied = wanted;
            }
        } while (!stopRequest.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        return true;
    }

    private static ApiRoutes responding(ApiRoutes routes) throws InterruptedException {
        Set<InetSocketAddress> open = ConcurrentHashMap.newKeySet();
        List<Thread> probes = routes.otherServers().stream()
                .map(server -> Threads.start("api-probe", () -> {
                    try (var socket = new Socket()) {
                        socket.connect(server, (int) CONNECT_TIMEOUT.toMillis());
                        open.add(server);
                    } catch (IOException failure) {
                        LOG.atTrace().setCause(failure).log("another server does not respond");
                    }
                }))
                .toList();
        for (Thread probe : probes) {
            var _ = probe.join(CONNECT_TIMEOUT.multipliedBy(2));
        }
        return new ApiRoutes(
                routes.listeners(),
                routes.otherServers().stream().filter(open::contains).toList(),
                routes.ownPorts());
    }
}
