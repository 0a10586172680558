package io.kvorum.jraft.membership;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.google.protobuf.Message;
import io.kvorum.jraft.storage.LogEntryCodec;
import io.kvorum.jraft.storage.MembershipHistory;
import io.kvorum.jraft.wire.AddressBook;
import io.kvorum.jraft.wire.AddressBook.Place;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.jraft.wire.proto.Greeting;
import io.kvorum.jraft.wire.proto.Greeting.Standing;
import io.kvorum.jraft.wire.proto.KnownPlace;
import io.kvorum.jraft.wire.proto.MemberPlace;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers the addresses of other members, and detects that this member was removed. Two members that connect exchange all addresses
 * that they know, their own first. A member without a leader probes all others every second, and a follower contacts its leader
 * periodically. Thread-safe.
 */
public final class PeerDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(PeerDiscovery.class);
    private static final Duration SEARCH = Duration.ofSeconds(1);
    private static final Duration ROUTINE = Duration.ofSeconds(5);
    private static final Duration ANSWER = Duration.ofSeconds(2);

    /**
     * The time for which a learner may be absent from the configuration before it considers itself removed. A learner is briefly absent
     * during its promotion, and for longer if the leader fails during the promotion. A voter is absent only if it was removed.
     */
    private static final Duration LEARNER_TIMEOUT = Duration.ofSeconds(15);

    private final Node node;
    private final Member self;
    private final AddressBook addresses;
    private final MembershipHistory memberships;
    private final LongSupplier appliedIndex;
    private final Supplier<@Nullable PeerId> leader;
    private final Executor executor;
    private final Function<MemberId, String> names;
    private final Runnable removed;
    private final BackgroundTask task;
    /** The time since which this learner appears to be absent from the configuration; 0 if it is not absent. */
    private final AtomicLong strangerSince = new AtomicLong();

    private volatile @Nullable PeerClient client;
    private volatile Runnable afterProbe = () -> {};
    private volatile boolean isJoining;

    public PeerDiscovery(
            Node node,
            Member self,
            AddressBook addresses,
            MembershipHistory memberships,
            LongSupplier appliedIndex,
            Supplier<@Nullable PeerId> leader,
            Executor executor,
            Function<MemberId, String> names,
            Runnable removed) {
        this.node = node;
        this.self = self;
        this.addresses = addresses;
        this.memberships = memberships;
        this.appliedIndex = appliedIndex;
        this.leader = leader;
        this.executor = executor;
        this.names = names;
        this.removed = removed;
        this.task = BackgroundTask.named("peer-discovery")
                .every(() -> hasLeader() ? ROUTINE : SEARCH)
                .backoff(SEARCH, SEARCH)
                .uninterruptible()
                .build(this::probe);
    }

    /** @param afterProbe runs after each periodic probe, always on the same thread */
    public void startWith(PeerClient with, Runnable afterProbe) {
        this.afterProbe = afterProbe;
        client = with;
        with.whenConnected(peer -> greet(with, peer));
        task.start();
    }

    public void stop() {
        task.cancel();
    }

    /** A joining learner has no timeout, because its join request adds it again, however long the cluster was down. */
    void setJoining(boolean isJoining) {
        strangerSince.set(0);
        this.isJoining = isJoining;
    }

    public boolean hasLeader() {
        return leader.get() != null || node.isLeader(false);
    }

    private void probe() {
        checkStanding();
        if (!node.isLeader(false)) {
            PeerClient via = Objects.requireNonNull(client);
            PeerId follows = leader.get();
            for (Member member : memberships.latest().orElse(List.of())) {
                PeerId peer = PeerName.of(member);
                // Nothing else makes a follower notice that another follower has returned.
                boolean isMeant = follows == null
                        || follows.equals(peer)
                        || via.connectFailure(member.id()).isPresent();
                if (isMeant && !member.id().equals(self.id()) && via.checkConnection(peer.getEndpoint(), true)) {
                    greet(via, peer);
                }
            }
        }
        afterProbe.run();
    }

    /** Sends the known addresses to a member. The asynchronous response may report that this member was removed. */
    public void greet(PeerId peer) {
        PeerClient via = client;
        if (via != null && !task.isClosed()) {
            greet(via, peer);
        }
    }

    private void greet(PeerClient via, PeerId peer) {
        long index = memberships.indexAt(Long.MAX_VALUE);
        var _ = via.ask(peer, greeting().setMembersIndex(index).build(), ANSWER).thenAccept(answer -> {
            if (answer instanceof Greeting greeting) {
                learn(greeting);
                if (greeting.getStanding() == Standing.REMOVED && index == memberships.indexAt(Long.MAX_VALUE)) {
                    isStranger(index);
                }
                if (greeting.getStanding() == Standing.MEMBER) {
                    strangerSince.set(0);
                }
            }
        });
    }

    private Greeting.Builder greeting() {
        var greeting = Greeting.newBuilder()
                .setServerId(PeerName.of(self).toString())
                .setMembersIndex(memberships.indexAt(Long.MAX_VALUE));
        for (Place place : addresses.newest()) {
            var at = MemberPlace.newBuilder()
                    .setId(place.member().value())
                    .setHost(place.address().getHostString())
                    .setPort(place.address().getPort());
            greeting.addPlaces(KnownPlace.newBuilder().setPlace(at).setNumber(place.number()));
        }
        return greeting;
    }

    /** Handles the greeting of another member. */
    public Message answer(Greeting asked) {
        learn(asked);
        MemberId asker = PeerName.id(asked.getServerId());
        boolean isNews = asked.getMembersIndex() > memberships.indexAt(Long.MAX_VALUE);
        if (isNews || !names(memberships.latest().orElse(List.of()), self.id())) {
            greet(LogEntryCodec.parsed(asked.getServerId())); // the sender may know whether this member was removed
        }
        return greeting().setStanding(standing(asker, asked.getMembersIndex())).build();
    }

    private Standing standing(MemberId asker, long knownIndex) {
        long applied = appliedIndex.getAsLong();
        boolean isThere = names(memberships.at(applied).orElse(List.of()), asker)
                || names(memberships.latest().orElse(List.of()), asker);
        if (isThere) {
            return Standing.MEMBER;
        }
        boolean isOlder = knownIndex > 0 && knownIndex <= memberships.indexAt(applied);
        return isOlder ? Standing.REMOVED : Standing.UNKNOWN;
    }

    private static boolean names(List<Member> members, MemberId id) {
        return members.stream().anyMatch(member -> member.id().equals(id));
    }

    private void learn(Greeting greeting) {
        List<Place> heard = greeting.getPlacesList().stream()
                .map(known -> new Place(
                        new MemberId(known.getPlace().getId()),
                        PeerName.address(
                                known.getPlace().getHost(), known.getPlace().getPort()),
                        known.getNumber()))
                .toList();
        spread(addresses.merge(heard));
    }

    /** Records an address from an external source. */
    public void learn(MemberId member, InetSocketAddress address) {
        if (addresses.learn(member, address)) {
            spread(List.of(member));
        }
    }

    private void spread(List<MemberId> news) {
        PeerClient via = client;
        if (news.isEmpty() || via == null || task.isClosed()) {
            return;
        }
        List<String> described = addresses.newest().stream()
                .filter(place -> news.contains(place.member()))
                .map(place ->
                        names.apply(place.member()) + " at " + place.address().getHostString())
                .toList();
        LOG.atInfo().addKeyValue("members", described).log("member addresses changed");
        executor.execute(() -> {
            via.dialAgain(news);
            for (Member member : memberships.latest().orElse(List.of())) {
                PeerId peer = PeerName.of(member);
                if (!member.id().equals(self.id()) && via.checkConnection(peer.getEndpoint(), true)) {
                    greet(via, peer);
                }
            }
        });
    }

    /** Checks whether the applied entries show that this member was removed. */
    public void checkStanding() {
        long applied = appliedIndex.getAsLong();
        List<Member> now = memberships.at(applied).orElse(List.of());
        List<Member> newest = memberships.latest().orElse(List.of());
        if (!now.isEmpty() && !names(now, self.id()) && !names(newest, self.id())) {
            isStranger(applied);
        }
    }

    /**
     * Handles this member's absence from the configuration: a voter is treated as removed immediately, and a learner after a timeout.
     *
     * @param applied the log index at which this member's former role is looked up; later entries that promote it may still be arriving
     */
    private void isStranger(long applied) {
        Optional<Member> before = memberships.lastSeen(self.id(), applied);
        if (before.isEmpty() || task.isClosed()) {
            return; // this member is still being added
        }
        boolean hasVoted = !before.get().isLearner();
        if (isJoining && !hasVoted) {
            return;
        }
        long now = System.nanoTime();
        strangerSince.compareAndSet(0, now);
        if (hasVoted || now - strangerSince.get() > LEARNER_TIMEOUT.toNanos()) {
            removed.run();
        }
    }
}
