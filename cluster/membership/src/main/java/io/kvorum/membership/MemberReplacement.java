package io.kvorum.membership;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.raft.MemberId;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the steps of a {@link ReplacementPolicy}, and deletes the Nodes of replaced servers. Runs on the leader, in the background. */
final class MemberReplacement implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberReplacement.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration JOIN_INTERVAL = Duration.ofSeconds(1);

    private final EmbeddedStore store;
    private final KubernetesClient client;
    private final Informer<Node> nodes;
    private final Seats seats;
    private final Map<MemberId, Long> silentSinceNanos = new HashMap<>();
    private final BackgroundTask task;

    private volatile boolean hasLearner;

    /** Must be called before the informers start. */
    MemberReplacement(EmbeddedStore store, KubernetesClient client, Informers informers, Seats seats) {
        this.store = store;
        this.client = client;
        this.nodes = informers.of(Node.class);
        this.seats = seats;
        this.task = BackgroundTask.named("member-replacement")
                .every(() -> hasLearner ? JOIN_INTERVAL : INTERVAL)
                .backoff(JOIN_INTERVAL, INTERVAL)
                .expecting(StoreException.class, KubernetesClientException.class)
                .uninterruptible()
                .build(this::check);
        seats.onArrival(task::wake);
        task.start();
    }

    private void check() {
        hasLearner = store.members().all().stream().anyMatch(ClusterMember::isLearner);
        if (hasLearner) {
            store.readBarrier();
        }
        long now = System.nanoTime();
        List<Seat> members =
                seats.observe(id -> Duration.ofNanos(now - silentSinceNanos.computeIfAbsent(id, _ -> now)));
        silentSinceNanos
                .keySet()
                .retainAll(members.stream()
                        .filter(member -> !member.responds())
                        .map(Seat::id)
                        .toList());
        seats.policy()
                .next(members, learner -> store.members().awaitCaughtUp(learner.id(), INTERVAL))
                .ifPresent(this::take);
        if (seats.policy().isComplete(members)) {
            deleteFormerNodes(node -> !Readiness.isNodeReady(node)
                    && members.stream().noneMatch(member -> member.node().equals(name(node))));
        }
    }

    private void take(ReplacementPolicy.Step step) {
        switch (step) {
            case ReplacementPolicy.Promote(Seat learner) -> store.members().promoteAutomatically(learner.id());
            case ReplacementPolicy.Replace(Seat member, Seat successor) -> replace(member, successor);
            case ReplacementPolicy.Dismiss(Seat learner) -> {
                record(learner, "", true);
                store.members().remove(learner.id());
                LOG.atInfo()
                        .addKeyValue("node", learner.node())
                        .addKeyValue("reason", learner.responds() ? "it is not needed" : "it is unreachable")
                        .log("removed a learner");
            }
        }
        task.wake();
    }

    /** The successor is named first, so that the next leader can complete the change. */
    private void replace(Seat member, Seat successor) {
        record(successor, member.id().toString(), false);
        store.members().remove(member.id());
        store.members().promoteAutomatically(successor.id());
        LOG.atWarn()
                .addKeyValue("member", member.id())
                .addKeyValue("node", member.node())
                .addKeyValue("server", successor.node())
                .log("removing an unreachable server, because its replacement has caught up");
        if (!member.isOfSameNodeAs(successor)) {
            deleteFormerNodes(node ->
                    EtcdMemberManager.nodeOf(MemberRemoval.memberOf(node)).equals(member.node()));
        }
    }

    private void record(Seat learner, String predecessor, boolean isDismissed) {
        var entry = new Newcomers.Entry(
                learner.id().toString(), learner.node(), learner.isWitness(), predecessor, isDismissed);
        Newcomers.in(store).update(all -> all.with(entry));
    }

    /** Selects among the Nodes of servers whose member is gone, for example since a restore. */
    private void deleteFormerNodes(Predicate<Node> selected) {
        List<String> members =
                store.members().all().stream().map(ClusterMember::name).toList();
        for (Node node : nodes.all()) {
            String member = MemberRemoval.memberOf(node);
            if (!member.isEmpty()
                    && !members.contains(member)
                    && node.getMetadata().getDeletionTimestamp() == null
                    && selected.test(node)) {
                ReplacedNodes.in(store).update(replaced -> replaced.with(name(node)));
                client.nodes().withName(name(node)).delete();
                LOG.atWarn().addKeyValue("node", name(node)).log("deleted the node of a replaced server");
            }
        }
    }

    private static String name(Node node) {
        return node.getMetadata().getName();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
