package io.kvorum.membership;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.raft.MemberId;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns about unreachable etcd members that have no Node. Such members are not visible anywhere else, but they count towards quorum, so
 * an operator must decide whether to remove them. Runs on the leader, in the background.
 */
public final class UnreachableMembers implements AutoCloseable {
    public static final String REASON = "EtcdMemberGone";
    private static final Logger LOG = LoggerFactory.getLogger(UnreachableMembers.class);
    private static final Duration EVERY = Duration.ofMinutes(1);
    /** The delay before a warning. It is longer than a new server needs to register its Node and address. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Duration REPEAT = Duration.ofHours(12);

    /**
     * The dependencies of the check.
     *
     * @param nodes the names of the members' Nodes that exist
     * @param answers tests whether a member accepts connections
     * @param warning reports a warning to users
     */
    record Sight(
            Supplier<List<ClusterMember>> members,
            Supplier<Set<String>> nodes,
            Predicate<ClusterMember> answers,
            Consumer<String> warning) {}

    private record Suspicion(Instant since, Instant told) {}

    private final Sight sight;
    private final InstantSource clock;
    private final SortedMap<MemberId, Suspicion> suspicions = new TreeMap<>(Comparator.comparingLong(MemberId::value));
    private final BackgroundTask task;

    UnreachableMembers(Sight sight, InstantSource clock) {
        this.sight = sight;
        this.clock = clock;
        this.task = BackgroundTask.named("unreachable-members")
                .after(EVERY)
                .every(EVERY)
                .expecting(StoreException.class)
                .uninterruptible()
                .build(this::look);
    }

    /** Starts monitoring the members. This server must be the leader. */
    public static UnreachableMembers watch(
            EmbeddedStore store, Informers informers, Consumer<String> warning, InstantSource clock) {
        Informer<Node> nodes = informers.of(Node.class);
        var sight = new Sight(
                () -> store.members().all(),
                () -> store.members().all().stream()
                        .map(member -> EtcdMemberManager.nodeOf(member.name()))
                        .filter(name -> nodes.find(ObjectKey.ofCluster(name)).isPresent())
                        .collect(Collectors.toSet()),
                EtcdMemberManager::answers,
                warning);
        return new UnreachableMembers(sight, clock).start();
    }

    UnreachableMembers start() {
        task.start();
        return this;
    }

    /** Checks all members once. */
    void look() {
        List<ClusterMember> members = sight.members().get();
        Set<String> nodes = sight.nodes().get();
        suspicions.keySet().retainAll(members.stream().map(ClusterMember::id).toList());
        for (ClusterMember member : members) {
            boolean isSeen = nodes.contains(EtcdMemberManager.nodeOf(member.name()))
                    || sight.answers().test(member);
            if (isSeen) {
                suspicions.remove(member.id());
            } else {
                suspect(member);
            }
        }
    }

    private void suspect(ClusterMember member) {
        Instant now = clock.instant();
        Suspicion suspicion = suspicions.computeIfAbsent(member.id(), _ -> new Suspicion(now, Instant.MIN));
        boolean isDue = !suspicion.since().plus(TIMEOUT).isAfter(now)
                && suspicion.told().isBefore(now.minus(REPEAT));
        if (isDue) {
            suspicions.put(member.id(), new Suspicion(suspicion.since(), now));
            String message =
                    ("member %s (%s) at %s is unreachable and has no Node, but still counts towards quorum. If its "
                                    + "server will not return, run: etcdctl member remove %s")
                            .formatted(
                                    member.id(),
                                    member.name().isEmpty() ? "never started" : member.name(),
                                    String.join(",", member.peerUrls()),
                                    member.id());
            LOG.atWarn().addKeyValue("detail", message).log("an etcd member is unreachable and has no node");
            sight.warning().accept(message);
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
