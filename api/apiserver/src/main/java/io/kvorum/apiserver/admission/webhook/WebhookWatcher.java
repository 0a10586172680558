package io.kvorum.apiserver.admission.webhook;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.dynamic.InitialSync;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.ClusterObjects.Following;
import io.kvorum.apiserver.cluster.Fields;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Watches the webhook configurations of one type and keeps the current webhooks. Thread-safe; start and close it once. */
final class WebhookWatcher implements AutoCloseable {
    private final GroupVersionResource resource;
    private final Runnable change;
    private final Map<String, List<Webhook>> configurations = new TreeMap<>();
    private final InitialSync firstRead = new InitialSync("webhooks", 1);
    private volatile List<Webhook> webhooks = List.of();
    private @Nullable Following following;

    /** @param change runs after each change */
    WebhookWatcher(GroupVersionResource resource, Runnable change) {
        this.resource = resource;
        this.change = change;
    }

    void start(ClusterObjects objects) {
        following = objects.follow(resource, new Keeper());
    }

    /** Returns the current webhooks, sorted by configuration name and then in declaration order. */
    List<Webhook> webhooks() {
        return webhooks;
    }

    InitialSync firstRead() {
        return firstRead;
    }

    @Override
    public void close() {
        if (following != null) {
            following.close();
        }
    }

    /** Receives the changes of webhook configurations, from one thread at a time. */
    private final class Keeper implements ClusterObjects.Listener {
        @Override
        public void replaced(List<ObjectNode> all) {
            configurations.clear();
            all.forEach(this::put);
            publish();
            firstRead.countDown();
        }

        @Override
        public void changed(ObjectNode configuration) {
            put(configuration);
            publish();
        }

        @Override
        public void removed(ObjectNode configuration) {
            configurations.remove(Fields.name(configuration));
            publish();
        }

        private void put(ObjectNode configuration) {
            String name = Fields.name(configuration);
            configurations.put(
                    name,
                    Tree.objects(configuration, "webhooks").stream()
                            .map(webhook -> new Webhook(resource, name, webhook))
                            .toList());
        }

        private void publish() {
            webhooks = configurations.values().stream().flatMap(List::stream).toList();
            change.run();
        }
    }
}
