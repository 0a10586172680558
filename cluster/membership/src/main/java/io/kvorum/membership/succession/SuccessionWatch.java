package io.kvorum.membership.succession;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.membership.MemberAnnouncement;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.model.UrlHost;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.Route;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves this server's {@link Standing}, and asks for that of each host that may know more: at the address of a member that does not
 * respond, or a stranger that has announced itself. This server proposes no write before it has asked once. Thread-safe.
 */
public final class SuccessionWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SuccessionWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration LEADER_POLL = Duration.ofMillis(100);
    private static final Duration MEMBER_LIMIT = Duration.ofMillis(300);
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(4);
    /** The time that a server of another cluster has to open its port, after a common power failure. */
    private static final Duration STRANGER_LIMIT = Duration.ofSeconds(30);

    private static final int MAX_STRANGERS = 16;

    /**
     * This server.
     *
     * @param origin reads {@link Standing#origin}
     * @param siteUrls the addresses at which the site responds whichever hosts it has
     */
    public record Server(
            Path directory,
            MemberIdentity member,
            int apiPort,
            List<String> virtualIps,
            List<URI> siteUrls,
            Supplier<String> origin,
            SSLContext tls) {}

    private final EmbeddedStore store;
    private final Server server;
    private final Consumer<Departure.Cause> onDeparture;
    private final CountDownLatch hasAsked = new CountDownLatch(1);
    /** True for those of another etcd cluster. */
    private final Map<URI, Boolean> strangers = new ConcurrentHashMap<>();

    private final BackgroundTask task;

    private final long startNanos = System.nanoTime();

    private volatile Generation begun = Generation.FIRST;

    /** This and the next field belong to the task. */
    private long askedNanos = System.nanoTime();

    private boolean isInDoubt;

    /** @param onDeparture is called when the departure is recorded, and must not block */
    public SuccessionWatch(EmbeddedStore store, Server server, Consumer<Departure.Cause> onDeparture) {
        this.store = store;
        this.server = server;
        this.onDeparture = onDeparture;
        this.task = BackgroundTask.named("succession-watch")
                .every(() -> hasAsked.getCount() > 0 ? LEADER_POLL : INTERVAL)
                .backoff(LEADER_POLL, INTERVAL)
                .expecting(StoreException.class)
                .uninterruptible()
                .build(this::check);
    }

    /** Call it at the first start after a reset. A datastore that is full stores the generation later. */
    public void beginGeneration(boolean isAutomatic) {
        begun = Generation.in(store).peek().next(store.revision().value(), clusterId(), isAutomatic);
        save();
    }

    private void save() {
        List<String> named = store.members().all().stream()
                .filter(member -> !member.name().isEmpty())
                .map(member -> member.id().toString())
                .toList();
        try {
            if (begun.isLaterThan(Generation.in(store).peek())) {
                Generation.in(store).update(stored -> begun.isLaterThan(stored) ? begun : stored);
            }
            if (!PastMembers.in(store).peek().ids().containsAll(named)) {
                PastMembers.in(store).update(past -> past.with(named));
            }
        } catch (StoreException e) {
            LOG.atDebug().setCause(e).log("failed to store the generation or the members");
        }
    }

    /** Call it once the member is a voter, and before it has clients. */
    public void start() {
        store.maintenance().holdWritesUntil(hasAsked);
        task.start();
    }

    /** Notes a host with this site's keys that is not a member. Does not block. */
    public void heardStranger(MemberAnnouncement announcement) {
        URI url = urlOf(UrlHost.of(announcement.address().getAddress().getHostAddress()));
        if (strangers.size() < MAX_STRANGERS
                && strangers.put(
                                url, announcement.clusterId() != server.member().clusterId())
                        == null) {
            task.wake();
        }
    }

    public Route route() {
        return Route.of(
                Standing.PATH,
                List.of("GET"),
                Route.Access.SERVERS_AND_ADMINISTRATORS,
                exchange ->
                        ServerJson.respond(exchange, 200, confirmedStanding().signed(password())));
    }

    private Standing confirmedStanding() {
        try {
            store.readBarrier(REQUEST_LIMIT.dividedBy(2));
        } catch (StoreException _) {
            return standing(false, List.of());
        }
        List<String> past = new ArrayList<>(PastMembers.in(store).peek().ids());
        store.members().all().forEach(member -> past.remove(member.id().toString()));
        return standing(true, past);
    }

    private Standing standing(boolean hasQuorum, List<String> removed) {
        Generation stored = Generation.in(store).peek();
        return new Standing(
                server.origin().get(),
                clusterId(),
                begun.isLaterThan(stored) ? begun : stored,
                server.virtualIps(),
                hasQuorum,
                removed,
                uptime().toSeconds());
    }

    private String clusterId() {
        return Long.toHexString(server.member().clusterId());
    }

    private Duration uptime() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private String password() {
        return ServerTokenFile.read(server.directory()).orElseThrow().password();
    }

    /** Only a round that begins with a leader permits writes, because the network may not have worked before. */
    private void check() {
        boolean hasLeader = store.leadership().leader() != null;
        if (!hasLeader && strangers.isEmpty() && System.nanoTime() - askedNanos < INTERVAL.toNanos()) {
            return;
        }
        Map<URI, BoundedCall<Optional<Standing>>> calls = new LinkedHashMap<>();
        candidates(hasLeader).forEach(url -> calls.put(url, BoundedCall.start(REQUEST_LIMIT, () -> ask(url))));
        isInDoubt = false;
        boolean awaitsAnswers = hasLeader && hasAsked.getCount() > 0 && uptime().compareTo(STRANGER_LIMIT) < 0;
        calls.forEach((url, call) -> {
            Optional<Optional<Standing>> answer = call.within(REQUEST_LIMIT);
            answer.flatMap(Function.identity()).ifPresent(other -> judge(url, other, hasLeader));
            if ((answer.isPresent() && !isInDoubt) || !awaitsAnswers || !strangers.getOrDefault(url, false)) {
                strangers.remove(url);
            }
        });
        askedNanos = System.nanoTime();
        if (hasLeader && !(awaitsAnswers && (isInDoubt || strangers.containsValue(true)))) {
            hasAsked.countDown();
            save();
        }
    }

    private Set<URI> candidates(boolean hasLeader) {
        Map<URI, BoundedCall<Boolean>> members = new LinkedHashMap<>();
        store.members().all().stream()
                .filter(member -> !member.id().equals(server.member().id()))
                .forEach(member -> members.put(
                        urlOf(ClusterMembership.host(member)),
                        BoundedCall.start(MEMBER_LIMIT, () -> store.members().responds(member.id()))));
        members.values().removeIf(call -> call.within(MEMBER_LIMIT).orElse(false));
        Set<URI> urls = new LinkedHashSet<>(strangers.keySet());
        urls.addAll(members.keySet());
        if (!hasLeader || !members.isEmpty()) {
            urls.addAll(server.siteUrls());
        }
        return urls;
    }

    private URI urlOf(String host) {
        return URI.create("https://" + host + ":" + server.apiPort());
    }

    /** Returns empty if the host responds, but states nothing that the token authenticates. */
    private Optional<Standing> ask(URI url) throws ServerRequestFailed {
        try {
            return new ServerClient(url, server.tls())
                    .send(ServerRequest.get(Standing.PATH)
                            .connectingWithin(MEMBER_LIMIT, REQUEST_LIMIT)
                            .within(REQUEST_LIMIT))
                    .read(Standing.Signed.class)
                    .verify(password());
        } catch (ServerRequestFailed e) {
            if (e.isRejection() || e.isOfUnknownCa()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private void judge(URI url, Standing other, boolean hasLeader) {
        switch (standing(hasLeader, List.of())
                .judge(server.member().id(), store.leadership().isSelf(), other)) {
            case NONE -> {}
            case LEFT_TO_LEADER -> isInDoubt = true;
            case PREVAILS -> {
                LOG.atWarn()
                        .addKeyValue("server", url)
                        .log("new hosts have restored this site although it was running; they will join it");
                // Only a generation that a quorum has stored may make the other hosts leave.
                Generation.in(store).update(_ -> other.generation().next(0, clusterId(), false));
            }
            case SUPERSEDED ->
                depart(Departure.Cause.SUPERSEDED, url, "a reset or a restore has superseded this server's cluster");
            case REMOVED -> depart(Departure.Cause.REMOVED, url, "this member was removed from its cluster");
        }
    }

    private void depart(Departure.Cause cause, URI source, String reason) {
        LOG.atWarn().addKeyValue("reason", reason).addKeyValue("server", source).log("this server stops serving");
        Departure.record(server.directory(), cause, source.toString());
        onDeparture.accept(cause);
        store.maintenance().stopServing(reason);
        task.cancel();
    }

    @Override
    public void close() {
        task.cancel();
        hasAsked.countDown();
    }
}
