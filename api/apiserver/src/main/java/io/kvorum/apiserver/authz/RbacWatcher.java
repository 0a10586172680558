package io.kvorum.apiserver.authz;

import io.kvorum.apiserver.authz.RbacPolicy.RoleKey;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.ClusterObjects.Following;
import io.kvorum.apiserver.cluster.Fields;
import io.kvorum.apiserver.cluster.KnownResources;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps the {@link RbacPolicy} current by watching roles and bindings. A change costs one map update; only a changed ClusterRole has the
 * rules of all ClusterRoles aggregated again. Thread-safe.
 */
final class RbacWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RbacWatcher.class);

    private final Map<RoleKey, List<PolicyRule>> roles = new ConcurrentHashMap<>();
    private final Map<RoleKey, ObjectNode> clusterRoles = new ConcurrentSkipListMap<>();
    private final NavigableMap<RoleKey, RoleBinding> bindings = new ConcurrentSkipListMap<>();
    private final Map<RoleKey, RoleBinding> clusterBindings = new ConcurrentSkipListMap<>();
    private final List<Following> followings = new ArrayList<>();
    private volatile RbacPolicy policy = build();

    /**
     * True if the ClusterRoles must be aggregated again. Aggregation waits for the next request, because startup creates many
     * ClusterRoles with few requests in between.
     */
    private volatile boolean isStale;

    void start(ClusterObjects objects) {
        followings.add(objects.follow(
                KnownResources.ROLES, new Keeper<>(roles, role -> PolicyRule.list(role.path("rules")), () -> {})));
        followings.add(objects.follow(
                KnownResources.CLUSTER_ROLES, new Keeper<>(clusterRoles, role -> role, this::markStale)));
        followings.add(objects.follow(KnownResources.ROLE_BINDINGS, new Keeper<>(bindings, RoleBinding::of, () -> {})));
        followings.add(objects.follow(
                KnownResources.CLUSTER_ROLE_BINDINGS, new Keeper<>(clusterBindings, RoleBinding::of, () -> {})));
    }

    private synchronized void markStale() {
        isStale = true;
    }

    boolean isSynced() {
        return followings.size() == 4 && followings.stream().allMatch(Following::isSynced);
    }

    RbacPolicy policy() {
        return isStale ? renewed() : policy;
    }

    private synchronized RbacPolicy renewed() {
        if (isStale) {
            try {
                policy = build();
            } finally {
                isStale = false; // a malformed object must not cause every request to be rejected
            }
        }
        return policy;
    }

    @Override
    public void close() {
        followings.forEach(Following::close);
    }

    private RbacPolicy build() {
        Map<String, List<PolicyRule>> aggregated = new HashMap<>();
        clusterRoles.forEach((key, role) -> aggregated.put(key.name(), rules(role)));
        return new RbacPolicy(roles, aggregated, clusterBindings.values(), bindings);
    }

    /** Returns the role's rules, including aggregated rules that the controller has not written yet. */
    private List<PolicyRule> rules(ObjectNode role) {
        Map<String, ObjectNode> aggregated = new LinkedHashMap<>();
        aggregate(role, aggregated);
        return aggregated.values().stream()
                .flatMap(each -> PolicyRule.list(each.path("rules")).stream())
                .distinct()
                .toList();
    }

    private void aggregate(ObjectNode role, Map<String, ObjectNode> aggregated) {
        if (aggregated.putIfAbsent(Fields.name(role), role) != null) {
            return;
        }
        for (JsonNode selector : role.path("aggregationRule").path("clusterRoleSelectors")) {
            clusterRoles.values().stream()
                    .filter(other -> LabelMatch.matches(selector, other))
                    .forEach(other -> aggregate(other, aggregated));
        }
    }

    /** Keeps one kind in a map. Called by the thread of that kind's watch. */
    private static final class Keeper<T> implements ClusterObjects.Listener {
        private final Map<RoleKey, T> target;
        private final Function<ObjectNode, T> parser;
        private final Runnable afterChange;

        Keeper(Map<RoleKey, T> target, Function<ObjectNode, T> parser, Runnable afterChange) {
            this.target = target;
            this.parser = parser;
            this.afterChange = afterChange;
        }

        @Override
        public ObjectNode outline(ObjectNode object) {
            object.withObjectProperty("metadata").retain("name", "namespace", "labels");
            return object;
        }

        @Override
        public void replaced(List<ObjectNode> listed) {
            List<ObjectNode> all = List.copyOf(listed);
            target.keySet().retainAll(all.stream().map(Keeper::key).collect(Collectors.toSet()));
            all.forEach(this::put);
            afterChange.run();
        }

        @Override
        public void changed(ObjectNode object) {
            put(object);
            afterChange.run();
        }

        @Override
        public void removed(ObjectNode object) {
            target.remove(key(object));
            afterChange.run();
        }

        private void put(ObjectNode object) {
            RoleKey key = key(object);
            try {
                target.put(key, parser.apply(object));
            } catch (JacksonException e) {
                target.remove(key);
                LOG.atWarn().addKeyValue("object", key).setCause(e).log("ignoring a malformed role or binding");
            }
        }

        private static RoleKey key(ObjectNode object) {
            return new RoleKey(Fields.namespace(object), Fields.name(object));
        }
    }
}
