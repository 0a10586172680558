package io.kvorum.membership;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.model.task.BackgroundTask;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Labels this server's Node with its roles and annotates it with its etcd member, as K3s does. The kubelet must not be able to promote
 * its own node, so the server does this in the background as soon as the Node exists.
 */
public final class NodeRoles implements AutoCloseable {
    static final String ADDRESS_ANNOTATION = "etcd.k3s.cattle.io/node-address";
    private static final String CONTROL_PLANE = "node-role.kubernetes.io/control-plane";
    static final String ETCD = "node-role.kubernetes.io/etcd";
    private static final Duration RETRY = Duration.ofMillis(500);

    private final KubernetesClient client;
    private final String nodeName;
    private final boolean servesApi;
    private final Map<String, String> etcdAnnotations;
    private final BackgroundTask task;

    /** @param etcdAnnotations describe the server's etcd member; empty for none */
    public NodeRoles(KubernetesClient client, String nodeName, Map<String, String> etcdAnnotations, boolean servesApi) {
        this.servesApi = servesApi;
        this.client = client;
        this.nodeName = nodeName;
        this.etcdAnnotations = new TreeMap<>(etcdAnnotations);
        this.task = BackgroundTask.named("node-roles")
                .every(RETRY)
                .backoff(RETRY, RETRY)
                .expecting(KubernetesClientException.class)
                .uninterruptible()
                .build(this::label);
        task.start();
    }

    private void label() {
        Node node = client.nodes().withName(nodeName).get();
        if (node == null) {
            return;
        }
        if (hasRoles(node.getMetadata())) {
            task.cancel();
        } else {
            client.nodes().withName(nodeName).edit(this::withRoles);
        }
    }

    private boolean hasRoles(ObjectMeta node) {
        Map<String, String> labels = node.getLabels() == null ? Map.of() : node.getLabels();
        Map<String, String> annotations = node.getAnnotations() == null ? Map.of() : node.getAnnotations();
        boolean isEtcdRight = etcdAnnotations.isEmpty()
                ? !labels.containsKey(ETCD) && !annotations.containsKey(MemberRemoval.MEMBER_ANNOTATION)
                : "true".equals(labels.get(ETCD)) && annotations.entrySet().containsAll(etcdAnnotations.entrySet());
        return isEtcdRight && "true".equals(labels.get(CONTROL_PLANE)) == servesApi;
    }

    private Node withRoles(Node node) {
        var builder = new NodeBuilder(node).editMetadata().addToLabels(CONTROL_PLANE, "true");
        if (!servesApi) {
            builder.removeFromLabels(CONTROL_PLANE);
        }
        if (etcdAnnotations.isEmpty()) {
            builder.removeFromLabels(ETCD);
            builder.removeFromAnnotations(MemberRemoval.MEMBER_ANNOTATION);
            builder.removeFromAnnotations(ADDRESS_ANNOTATION);
        } else {
            builder.addToLabels(ETCD, "true").addToAnnotations(etcdAnnotations);
        }
        // left by a previous member on this node, if any
        builder.removeFromAnnotations(MemberRemoval.REMOVE_ANNOTATION);
        builder.removeFromAnnotations(MemberRemoval.REMOVED_ANNOTATION);
        return builder.endMetadata().build();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
