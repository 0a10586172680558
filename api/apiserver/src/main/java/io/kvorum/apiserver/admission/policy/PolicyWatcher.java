package io.kvorum.apiserver.admission.policy;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.dynamic.InitialSync;
import io.kvorum.apiserver.admission.policy.Policy.Binding;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.cluster.ClusterObjects.Following;
import io.kvorum.apiserver.cluster.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/** Watches the policies of one type and their bindings, and keeps the bound policies. Thread-safe; start and close it once. */
final class PolicyWatcher implements AutoCloseable {
    private final GroupVersionResource policyKind;
    private final GroupVersionResource bindingKind;
    private final Map<String, ObjectNode> policies = new TreeMap<>();
    private final Map<String, ObjectNode> bindings = new TreeMap<>();
    private final InitialSync firstRead = new InitialSync("policies", 2);
    private final List<Following> followings = new ArrayList<>();
    private volatile List<Policy> inForce = List.of();

    PolicyWatcher(GroupVersionResource policyKind, GroupVersionResource bindingKind) {
        this.policyKind = policyKind;
        this.bindingKind = bindingKind;
    }

    void start(ClusterObjects objects) {
        followings.add(objects.follow(policyKind, new Keeper(policies)));
        followings.add(objects.follow(bindingKind, new Keeper(bindings)));
    }

    /** Returns the bound policies, sorted by name. */
    List<Policy> inForce() {
        return inForce;
    }

    InitialSync firstRead() {
        return firstRead;
    }

    @Override
    public void close() {
        followings.forEach(Following::close);
    }

    /** Publishes the bound policies. Unchanged policies keep their compiled expressions. */
    private void publish() {
        Map<String, List<Binding>> byPolicy = new TreeMap<>();
        for (ObjectNode each : bindings.values()) {
            byPolicy.computeIfAbsent(Tree.text(each, "spec", "policyName"), _ -> new ArrayList<>())
                    .add(Binding.of(each));
        }
        List<Policy> bound = new ArrayList<>();
        byPolicy.forEach((name, all) -> {
            ObjectNode policy = policies.get(name);
            if (policy != null) {
                bound.add(inForce.stream()
                        .filter(each -> each.isOf(policy))
                        .findFirst()
                        .map(each -> each.with(all))
                        .orElseGet(() -> new Policy(policy, all)));
            }
        });
        inForce = List.copyOf(bound);
    }

    /** Receives the changes of either the policies or their bindings. Each of the two listeners has its own thread. */
    private final class Keeper implements ClusterObjects.Listener {
        private final Map<String, ObjectNode> objects;
        private boolean hasAll;

        Keeper(Map<String, ObjectNode> objects) {
            this.objects = objects;
        }

        @Override
        public void replaced(List<ObjectNode> all) {
            change(() -> {
                objects.clear();
                all.forEach(each -> objects.put(Fields.name(each), each));
            });
            if (!hasAll) {
                hasAll = true;
                firstRead.countDown();
            }
        }

        @Override
        public void changed(ObjectNode object) {
            change(() -> objects.put(Fields.name(object), object));
        }

        @Override
        public void removed(ObjectNode object) {
            change(() -> objects.remove(Fields.name(object)));
        }

        private void change(Runnable change) {
            synchronized (PolicyWatcher.this) {
                change.run();
                publish();
            }
        }
    }
}
