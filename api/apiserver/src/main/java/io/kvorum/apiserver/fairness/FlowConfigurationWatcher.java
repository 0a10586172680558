package io.kvorum.apiserver.fairness;

import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.ClusterObjects.Following;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/** Watches FlowSchemas and PriorityLevelConfigurations and keeps the current {@link FlowConfiguration}. Thread-safe. */
final class FlowConfigurationWatcher implements AutoCloseable {
    private final ClusterObjects objects;
    private final Seats seats;
    private final Runnable uponChange;
    private final Map<String, ObjectNode> schemas = new TreeMap<>();
    private final Map<String, ObjectNode> levels = new TreeMap<>();
    private final List<Following> followings = new ArrayList<>();
    private volatile FlowConfiguration current = FlowConfiguration.STANDARD;

    FlowConfigurationWatcher(ClusterObjects objects, Seats seats, Runnable uponChange) {
        this.objects = objects;
        this.seats = seats;
        this.uponChange = uponChange;
        seats.configure(List.copyOf(current.levels().values()));
    }

    void start() {
        followings.add(objects.follow(KnownResources.PRIORITY_LEVELS, new Keeper(levels)));
        followings.add(objects.follow(KnownResources.FLOW_SCHEMAS, new Keeper(schemas)));
    }

    FlowConfiguration current() {
        return current;
    }

    @Override
    public void close() {
        followings.forEach(Following::close);
    }

    private void rebuild() {
        FlowConfiguration next = FlowConfiguration.of(schemas.values(), levels.values());
        seats.configure(List.copyOf(next.levels().values()));
        current = next;
        uponChange.run();
    }

    /** Receives the changes of one kind, on that kind's own thread. Both listeners synchronize on the enclosing watcher. */
    private final class Keeper implements ClusterObjects.Listener {
        private final Map<String, ObjectNode> target;

        Keeper(Map<String, ObjectNode> target) {
            this.target = target;
        }

        @Override
        public void replaced(List<ObjectNode> all) {
            synchronized (FlowConfigurationWatcher.this) {
                target.clear();
                all.forEach(object -> target.put(Fields.name(object), object));
                rebuild();
            }
        }

        @Override
        public void changed(ObjectNode object) {
            synchronized (FlowConfigurationWatcher.this) {
                target.put(Fields.name(object), object);
                rebuild();
            }
        }

        @Override
        public void removed(ObjectNode object) {
            synchronized (FlowConfigurationWatcher.this) {
                target.remove(Fields.name(object));
                rebuild();
            }
        }
    }
}
