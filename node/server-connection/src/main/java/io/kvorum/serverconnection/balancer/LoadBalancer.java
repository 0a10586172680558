package io.kvorum.serverconnection.balancer;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's client-side load balancer: forwards a loopback port to a healthy server. One owner starts and closes it; {@link #servers}
 * is thread-safe.
 */
public final class LoadBalancer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LoadBalancer.class);
    private static final int BACKLOG = 128;
    /** The delay before checking a server again after one failed check. */
    private static final Duration DOUBT = Duration.ofMillis(50);
    /**
     * A server without connections is checked less often: if it has failed unnoticed, a connection loses one connect timeout. So is the
     * only server, which all agents check and none can replace.
     */
    private static final int STANDBY_FACTOR = 6;

    private static final Comparator<Choice> PREFERENCE = Comparator.comparing(Choice::standing)
            .thenComparing(choice -> choice.upstream().isLastResort())
            .thenComparing(choice -> choice.upstream().rank(), Long::compareUnsigned);

    private final BalancerConfig config;
    private final HealthCheck check;
    private final ServerAddress original;
    private final ServerList list;
    /** Guarded by this. */
    private final Map<ServerAddress, Upstream> upstreams = new TreeMap<>();
    /** One task per upstream. Guarded by this. */
    private final Map<ServerAddress, BackgroundTask> healthChecks = new TreeMap<>();

    private final Set<ProxiedConnection> passages = ConcurrentHashMap.newKeySet();
    private final Semaphore slots;
    private final BackgroundTask acceptor;
    /** Replaced under this object's lock. */
    private volatile ServerSocket listener;

    private volatile boolean closed;
    private volatile boolean hasAlternatives = true;
    /** True from the start of an accept call until it returns a connection. Only the acceptor uses this and the next field. */
    private boolean isAcceptIncomplete;

    private boolean isFull;

    /** A server and its health state, for display. */
    public record Known(ServerAddress server, String standing) {}

    /** A server with a snapshot of its health state, so that the state cannot change during a sort. */
    private record Choice(Upstream upstream, Upstream.Standing standing) {}

    /** Binds the port immediately, so that a port in use is detected before anything else starts. */
    public LoadBalancer(BalancerConfig config, HealthCheck check) {
        this.config = config;
        this.check = check;
        this.original = ServerAddress.of(URI.create(config.serverUrl()));
        this.list = new ServerList(config.file(), config.serverUrl());
        this.slots = new Semaphore(config.maxConnections());
        this.listener = bound(config.listen());
        this.acceptor = BackgroundTask.named("load-balancer")
                .continuously()
                .backoff(DOUBT, Duration.ofSeconds(1))
                .expecting(IOException.class, UncheckedIOException.class)
                .build(this::accept);
    }

    private static ServerSocket bound(InetSocketAddress listen) {
        try {
            ServerSocket socket = new ServerSocket();
            socket.setReuseAddress(true);
            socket.bind(listen, BACKLOG);
            return socket;
        } catch (IOException taken) {
            throw new UncheckedIOException(
                    ("the load balancer cannot listen on %s (%s); stop the process that uses the port, or set "
                                    + "--lb-server-port")
                            .formatted(listen, taken.getMessage()),
                    taken);
        }
    }

    public void start() {
        follow(list.read());
        acceptor.start();
        LOG.atInfo()
                .addKeyValue("at", address())
                .addKeyValue("servers", known())
                .log("the load balancer is listening");
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.getLocalPort());
    }

    /** Sets the cluster's current servers. An empty list is ignored. */
    public void servers(List<ServerAddress> servers) {
        if (servers.isEmpty() || closed) {
            return;
        }
        List<ServerAddress> sorted = List.copyOf(new TreeSet<>(servers));
        if (follow(sorted)) {
            list.write(sorted);
            LOG.atInfo().addKeyValue("servers", sorted).log("the server list changed");
        }
    }

    /**
     * Closes the connections on which nothing has arrived lately; call it after a request has timed out. An HTTP/2 client would keep
     * using such a connection, and TCP keepalive does not run while data is unacknowledged.
     */
    public void closeSilentConnections() {
        passages.stream()
                .filter(passage -> passage.isSilent(config.timeout().firstAnswer()))
                .forEach(ProxiedConnection::close);
    }

    /** The state of all servers, the most preferred first. */
    public List<Known> known() {
        return choices().stream()
                .map(each ->
                        new Known(each.upstream().address(), each.standing().name()))
                .toList();
    }

    /**
     * Updates the server list and returns true if anything changed. A healthy server that is no longer listed keeps its connections and
     * stays a last resort until it fails, because the servers may briefly report different lists during membership changes.
     */
    private synchronized boolean follow(List<ServerAddress> servers) {
        if (closed) {
            return false;
        }
        Set<ServerAddress> wanted = new TreeSet<>(servers);
        boolean isChanged = !listed().equals(wanted);
        hasAlternatives = wanted.size() != 1;
        wanted.forEach(this::add);
        add(original);
        upstreams.values().forEach(each -> each.setLastResort(!wanted.contains(each.address())));
        return isChanged;
    }

    private Set<ServerAddress> listed() {
        Set<ServerAddress> listed = new TreeSet<>();
        upstreams.values().stream().filter(each -> !each.isLastResort()).forEach(each -> listed.add(each.address()));
        return listed;
    }

    private void add(ServerAddress address) {
        if (upstreams.containsKey(address)) {
            return;
        }
        var upstream = new Upstream(address, config.spread(), config.timeout().steady(), () -> checkSoon(address));
        upstreams.put(address, upstream);
        healthChecks.put(
                address,
                BackgroundTask.named("server-health-check")
                        .subject(address.authority())
                        .every(() -> untilNextCheck(upstream))
                        .uninterruptible() // An interrupted check would count as a failed one.
                        .start(() -> check(upstream)));
    }

    private Duration untilNextCheck(Upstream upstream) {
        Duration interval = config.timeout().checkEvery();
        boolean canWait =
                upstream.isStandby() || (!hasAlternatives && upstream.standing() == Upstream.Standing.SERVING);
        return upstream.isDoubted() ? DOUBT : interval.multipliedBy(canWait ? STANDBY_FACTOR : 1);
    }

    private synchronized void checkSoon(ServerAddress address) {
        BackgroundTask task = healthChecks.get(address);
        if (task != null) {
            task.wake();
        }
    }

    private void check(Upstream upstream) {
        upstream.report(check.isServing(upstream.address()));
        forgetIfGone(upstream);
    }

    private void forgetIfGone(Upstream upstream) {
        boolean isGone;
        synchronized (this) {
            isGone = upstream.isLastResort()
                    && upstream.standing() == Upstream.Standing.FAILED
                    && !upstream.address().equals(original)
                    && upstreams.remove(upstream.address(), upstream);
            if (isGone) {
                Objects.requireNonNull(healthChecks.remove(upstream.address())).cancel();
            }
        }
        if (isGone) {
            upstream.remove();
        }
    }

    private List<Upstream> candidates() {
        return choices().stream().map(Choice::upstream).toList();
    }

    private List<Choice> choices() {
        List<Upstream> all;
        synchronized (this) {
            all = List.copyOf(upstreams.values());
        }
        return all.stream()
                .map(each -> new Choice(each, each.standing()))
                .sorted(PREFERENCE)
                .toList();
    }

    private void accept() throws IOException {
        ServerSocket socket = listener();
        if (!isAcceptIncomplete) { // Otherwise only a connection shows that the failure has ended.
            acceptor.progressed();
        }
        isAcceptIncomplete = true;
        Socket client = acceptor.idle(socket::accept);
        isAcceptIncomplete = false;
        if (slots.tryAcquire()) {
            Threads.start("balancer-connection", () -> carry(client));
            if (isFull && slots.availablePermits() >= config.maxConnections() / 2) {
                isFull = false;
                LOG.atInfo().log("the load balancer accepts new connections again");
            }
            return;
        }
        if (!isFull) {
            isFull = true;
            LOG.atWarn()
                    .addKeyValue("count", config.maxConnections())
                    .log("the load balancer has too many connections, rejecting new ones");
        }
        client.close();
    }

    /** Returns the listening socket, and binds its port again if a failure has closed it. */
    synchronized ServerSocket listener() {
        if (listener.isClosed() && !closed) {
            listener = bound(new InetSocketAddress(config.listen().getAddress(), listener.getLocalPort()));
            isAcceptIncomplete = false;
        }
        return listener;
    }

    private void carry(Socket client) {
        try (var passage = new ProxiedConnection(client, config.timeout())) {
            passages.add(passage);
            if (!closed) {
                passage.run(this::candidates);
            }
            passages.remove(passage);
        } finally {
            slots.release();
        }
    }

    @Override
    public void close() {
        List<Upstream> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(upstreams.values());
            upstreams.clear();
            healthChecks.values().forEach(BackgroundTask::cancel);
            healthChecks.clear();
        }
        acceptor.close();
        try {
            listener.close();
        } catch (IOException failure) {
            LOG.atDebug().setCause(failure).log("failed to close the load balancer's listener");
        }
        all.forEach(Upstream::remove);
        passages.forEach(ProxiedConnection::close);
    }
}
