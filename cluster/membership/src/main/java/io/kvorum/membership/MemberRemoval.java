package io.kvorum.membership;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informers;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;

/**
 * Removes an etcd member when its Node is deleted or has K3s's removal annotation. Runs on the leader. A finalizer keeps the Node until
 * the member is removed, so the removal survives a leader change.
 */
public final class MemberRemoval implements AutoCloseable {
    static final String MEMBER_ANNOTATION = "etcd.k3s.cattle.io/node-name";
    static final String REMOVE_ANNOTATION = "etcd.k3s.cattle.io/remove";
    static final String REMOVED_ANNOTATION = "etcd.k3s.cattle.io/removed-node-name";

    private static final String FINALIZER = "wrangler.cattle.io/managed-etcd-controller";
    /**
     * The finalizers that are removed from a deleted Node. They include K3s's finalizer, which nothing else would remove after a
     * migration from K3s.
     */
    private static final List<String> ENDED_WITH_THE_NODE = List.of(FINALIZER, "wrangler.cattle.io/node");

    private static final Duration RETRY = Duration.ofSeconds(2);

    private final KubernetesClient client;
    private final Departure departure;
    /** The queue of Node changes, which may contain a Node several times. If the queue is full, the Node is handled at its next change. */
    private final BlockingQueue<Change> changes = new LinkedBlockingQueue<>(4096);

    private final BackgroundTask task;

    /** @param deletedAfter the last resourceVersion of a deleted Node */
    record Change(String node, OptionalLong deletedAfter) {
        Change(String node) {
            this(node, OptionalLong.empty());
        }
    }

    /** Removes a server's member from the store. */
    interface Departure {
        /**
         * Removes the member. Succeeds if it was already removed.
         *
         * @param member its name; empty for none
         * @return false if the next leader must do it
         */
        boolean isDone(String member, String node);

        /** Returns the implementation for servers that are not etcd members. */
        static Departure none() {
            return (_, _) -> true;
        }
    }

    /** Must be called before the informers start. */
    MemberRemoval(KubernetesClient client, Informers informers, Departure departure) {
        this.client = client;
        this.departure = departure;
        informers.of(Node.class).onChange((before, after) -> {
            if (after == null && before != null) {
                changes.offer(new Change(before.getMetadata().getName(), OptionalLong.of(version(before))));
            } else if (after != null && concernsUs(after)) {
                changes.offer(new Change(after.getMetadata().getName()));
            }
        });
        this.task = BackgroundTask.named("member-removal")
                .continuously()
                .backoff(RETRY, RETRY)
                .expecting(IOException.class)
                .build(this::handleNext);
        task.start();
    }

    private static boolean concernsUs(Node node) {
        boolean isHeld = node.getMetadata().getFinalizers().stream().anyMatch(ENDED_WITH_THE_NODE::contains);
        return node.getMetadata().getDeletionTimestamp() != null
                ? isHeld
                : (!memberOf(node).isEmpty() && !isHeld) || isRemovalDue(node);
    }

    private static String annotation(Node node, String name) {
        Map<String, String> annotations = node.getMetadata().getAnnotations();
        return annotations == null ? "" : annotations.getOrDefault(name, "");
    }

    /** The annotation counts only with the role label, which no agent can have written. */
    static String memberOf(Node node) {
        Map<String, String> labels = node.getMetadata().getLabels();
        return labels != null && labels.containsKey(NodeRoles.ETCD) ? annotation(node, MEMBER_ANNOTATION) : "";
    }

    private static boolean isRemovalDue(Node node) {
        return annotation(node, REMOVE_ANNOTATION).equals("true")
                && !annotation(node, REMOVED_ANNOTATION).equals(memberOf(node));
    }

    /** A failed change goes to the end of the queue, so that it does not block the others. */
    private void handleNext() throws IOException, InterruptedException {
        if (changes.isEmpty()) {
            task.progressed();
        }
        Change change = task.idle(changes::take);
        boolean isHandled = false;
        try {
            look(change);
            isHandled = true;
        } catch (KubernetesClientException | StoreException e) {
            throw new IOException(
                    "failed to reconcile the etcd member of node %s: %s".formatted(change.node(), e.getMessage()), e);
        } finally {
            if (!isHandled) {
                changes.offer(change);
            }
        }
    }

    void look(Change change) {
        if (change.deletedAfter().isPresent()) {
            forgetPassword(change.node(), change.deletedAfter().getAsLong());
            return;
        }
        Node node = client.nodes().withName(change.node()).get();
        if (node == null) {
            return;
        }
        if (node.getMetadata().getDeletionTimestamp() != null) {
            if (!departure.isDone(hasAnotherNode(node) ? "" : memberOf(node), change.node())) {
                return;
            }
            edit(
                    change.node(),
                    builder -> builder.editMetadata()
                            .removeAllFromFinalizers(ENDED_WITH_THE_NODE)
                            .endMetadata());
        } else if (isRemovalDue(node)) {
            if (!departure.isDone(memberOf(node), change.node())) {
                return;
            }
            edit(
                    change.node(),
                    builder -> builder.editMetadata()
                            .addToAnnotations(REMOVED_ANNOTATION, memberOf(node))
                            .endMetadata());
        } else if (!node.getMetadata().getFinalizers().contains(FINALIZER)) {
            edit(
                    change.node(),
                    builder -> builder.editMetadata()
                            .removeFromFinalizers(FINALIZER)
                            .addToFinalizers(FINALIZER)
                            .endMetadata());
        }
    }

    /** A server that was renamed keeps its member, which then has two Nodes. */
    private boolean hasAnotherNode(Node deleted) {
        return client.nodes().withLabel(NodeRoles.ETCD).list().getItems().stream()
                .anyMatch(other -> other.getMetadata().getDeletionTimestamp() == null
                        && memberOf(other).equals(memberOf(deleted)));
    }

    /** Modifies a Node. The kubelet and the role labeler may write to a starting Node at the same time. */
    private void edit(String node, UnaryOperator<NodeBuilder> change) {
        var api = new ObjectApi(client);
        api.change(
                Node.class,
                ObjectKey.ofCluster(node),
                present -> change.apply(new NodeBuilder(present)).build());
    }

    /** Releases the name for another host, unless one has taken it since. */
    private void forgetPassword(String node, long deletedAfter) {
        var password = client.secrets()
                .inNamespace("kube-system")
                .withName(node.toLowerCase(Locale.ROOT) + ".node-password.k3s");
        Secret stored = password.get();
        if (stored != null && version(stored) < deletedAfter) {
            password.delete();
        }
    }

    private static long version(HasMetadata object) {
        return Long.parseLong(object.getMetadata().getResourceVersion());
    }

    @Override
    public void close() {
        task.cancel();
    }
}
