package io.kvorum.membership;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.engine.member.Members;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.raft.MemberId;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes the members that a {@link ReplacementPolicy} selects, with their Nodes. Runs on the leader, in the background. */
final class MemberReplacement implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberReplacement.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final EmbeddedStore store;
    private final KubernetesClient client;
    private final ReplacementPolicy policy;
    private final Map<MemberId, Long> silentSinceNanos = new HashMap<>();
    private final BackgroundTask task;

    MemberReplacement(EmbeddedStore store, KubernetesClient client, ReplacementPolicy policy) {
        this.store = store;
        this.client = client;
        this.policy = policy;
        this.task = BackgroundTask.named("member-replacement")
                .every(INTERVAL)
                .backoff(INTERVAL, INTERVAL)
                .expecting(StoreException.class, KubernetesClientException.class)
                .uninterruptible()
                .start(this::check);
    }

    private void check() {
        Members members = store.members();
        List<ClusterMember> all = members.all();
        List<MemberId> silent = all.stream()
                .map(ClusterMember::id)
                .filter(id -> !members.responds(id))
                .toList();
        long now = System.nanoTime();
        silentSinceNanos.keySet().retainAll(silent);
        Map<MemberId, Duration> silences = new HashMap<>();
        silent.forEach(id -> silences.put(id, Duration.ofNanos(now - silentSinceNanos.computeIfAbsent(id, _ -> now))));
        policy.select(all, silences, learner -> members.awaitCaughtUp(learner.id(), INTERVAL))
                .ifPresent(this::remove);
    }

    /** The Node goes first, because its finalizer removes the member even if this leader fails. */
    private void remove(ClusterMember member) {
        List<String> nodes = client.nodes().withLabel(NodeRoles.ETCD).list().getItems().stream()
                .map(Node::getMetadata)
                .filter(node -> member.name().equals(node.getAnnotations().get(MemberRemoval.MEMBER_ANNOTATION)))
                .map(ObjectMeta::getName)
                .toList();
        for (String node : nodes) {
            ReplacedNodes.in(store).update(replaced -> replaced.with(node));
            client.nodes().withName(node).delete();
        }
        if (nodes.isEmpty()) {
            store.members().remove(member.id());
        }
        LOG.atWarn()
                .addKeyValue("member", member.id())
                .addKeyValue("node", EtcdMemberManager.nodeOf(member.name()))
                .log(
                        member.isLearner()
                                ? "removing a server that became unreachable while it joined"
                                : "removing an unreachable server, because its replacement has caught up");
    }

    @Override
    public void close() {
        task.cancel();
    }
}
