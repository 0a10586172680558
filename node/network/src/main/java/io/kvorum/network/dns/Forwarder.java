package io.kvorum.network.dns;

import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.network.dns.Responder.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Forwards queries to the upstream name servers in order, and caches responses briefly. Thread-safe; blocks. */
final class Forwarder {
    private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);
    /** The limit on concurrent queries. Further queries fail, so that threads do not accumulate while an upstream server is down. */
    private static final int MAX_AT_ONCE = 256;

    /** The time for which an unresponsive server is tried last. */
    private static final Duration SULK = Duration.ofSeconds(10);

    private final Supplier<List<InetSocketAddress>> servers;
    private final Duration timeout;
    private final InstantSource clock;
    private final AnswerCache cache;
    private final UpstreamExchange exchange;
    private final Semaphore space = new Semaphore(MAX_AT_ONCE);
    private final AtomicBoolean isOverloaded = new AtomicBoolean();
    private volatile boolean hasAnswered;
    private volatile boolean hasLastQueryFailed;
    /**
     * The time since which each server has been unresponsive. In practice the map is bounded by the number of servers in resolv.conf; it
     * is cleared if it grows beyond that number.
     */
    private final Map<InetSocketAddress, Instant> silentSince = new ConcurrentHashMap<>();

    Forwarder(
            Supplier<List<InetSocketAddress>> servers, Duration timeout, InstantSource clock, RandomGenerator random) {
        this.servers = servers;
        this.timeout = timeout;
        this.clock = clock;
        this.cache = new AnswerCache(clock);
        this.exchange = new UpstreamExchange(random);
    }

    /** Empty if no server responded. */
    Optional<Message> forward(Message query, Transport transport) {
        Optional<Message> known = cache.find(query);
        if (known.isPresent()) {
            return known;
        }
        if (!space.tryAcquire()) {
            if (!isOverloaded.getAndSet(true)) {
                LOG.atWarn()
                        .addKeyValue("count", MAX_AT_ONCE)
                        .log("too many queries are waiting for upstream name servers");
            }
            return Optional.empty();
        }
        try {
            Optional<Message> response = ask(query, transport);
            if (response.isPresent()
                    && space.availablePermits() > MAX_AT_ONCE / 2
                    && isOverloaded.compareAndSet(true, false)) {
                LOG.atInfo().log("the upstream name servers are responding in time again");
            }
            return response;
        } finally {
            space.release();
        }
    }

    private Optional<Message> ask(Message query, Transport transport) {
        Optional<Message> failure = Optional.empty();
        for (InetSocketAddress server : inOrder()) {
            try {
                Message answer = exchange.ask(server, query, transport, timeout);
                silentSince.remove(server);
                if (!isFailure(answer)) {
                    hasAnswered = true;
                    hasLastQueryFailed = false;
                    cache.keep(query, answer);
                    return Optional.of(answer);
                }
                failure = Optional.of(answer);
            } catch (IOException silent) {
                silentSince.put(server, clock.instant());
                LOG.atDebug()
                        .addKeyValue("server", server)
                        .setCause(silent)
                        .log("upstream name server is not responding");
            }
        }
        hasLastQueryFailed = true;
        return failure;
    }

    /**
     * Tests the servers if a pod's last query has failed, which may have been due to the name. It is only advice at a site whose
     * servers have never answered, such as one without an uplink.
     */
    List<NodeProblem> check() {
        List<InetSocketAddress> all = hasLastQueryFailed ? inOrder() : List.of();
        if (all.isEmpty() || all.stream().anyMatch(this::isWorking)) {
            hasLastQueryFailed = false;
            return List.of();
        }
        String names =
                all.stream().map(InetSocketAddress::getHostString).sorted().collect(Collectors.joining(", "));
        return List.of(new NodeProblem(
                        ProblemKind.UPSTREAM_DNS_FAILING,
                        "pods cannot resolve external names, because no name server works (%s)".formatted(names))
                .warningIf(hasAnswered));
    }

    /** A server for internal names only may refuse the query. */
    private boolean isWorking(InetSocketAddress server) {
        try {
            Message query = Message.newQuery(Record.newRecord(Name.root, Type.NS, DClass.IN));
            return exchange.ask(server, query, Transport.UDP, timeout).getRcode() != Rcode.SERVFAIL;
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean isFailure(Message answer) {
        int code = answer.getRcode();
        return code == Rcode.SERVFAIL || code == Rcode.REFUSED || code == Rcode.NOTIMP;
    }

    private List<InetSocketAddress> inOrder() {
        List<InetSocketAddress> ordered = new ArrayList<>(servers.get());
        if (silentSince.size() > ordered.size()) {
            silentSince.keySet().retainAll(ordered);
        }
        Instant now = clock.instant();
        ordered.sort(Comparator.comparing(server -> isSulking(server, now)));
        return ordered;
    }

    private boolean isSulking(InetSocketAddress server, Instant now) {
        Instant since = silentSince.get(server);
        return since != null && Duration.between(since, now).abs().compareTo(SULK) < 0;
    }
}
