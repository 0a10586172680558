package io.kvorum.testcluster;

import io.kvorum.apimachinery.selector.LabelSelector;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.testcluster.node.PodChange;
import io.kvorum.testcluster.node.SimulatedPod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Changes running pods at a test's request. Thread-safe. */
final class PodCommands {
    private static final int MAX_ATTEMPTS = 20;

    private final TestCluster cluster;
    private final Supplier<List<String>> namespaces;

    PodCommands(TestCluster cluster, Supplier<List<String>> namespaces) {
        this.cluster = cluster;
        this.namespaces = namespaces;
    }

    /** Waits until the pod runs, and changes it. */
    List<String> change(String name, PodChange change, Duration timeout) throws InterruptedException {
        List<String> changed = change(pod -> Tree.text(pod, "metadata", "name").equals(name), change, timeout);
        if (changed.isEmpty()) {
            throw new AssertionError(
                    ObjectWait.of(cluster.reader(), "pods", name, namespaces).failure("be running", timeout));
        }
        return changed;
    }

    /** Waits until at least one pod with the labels runs, changes all that run, and returns their names. */
    List<String> change(LabelSelector selector, PodChange change, Duration timeout) throws InterruptedException {
        List<String> changed =
                change(pod -> selector.matches(Tree.textMap(pod, "metadata", "labels")), change, timeout);
        if (changed.isEmpty()) {
            throw new AssertionError(
                    "expected a running pod with the labels %s in namespace %s within %d ms\n\nPods: %s\n\n%s"
                            .formatted(
                                    selector,
                                    String.join(" or ", namespaces.get()),
                                    timeout.toMillis(),
                                    pods().stream().map(PodCommands::summary).toList(),
                                    new ObjectWait(
                                                    cluster.reader(),
                                                    path(namespaces.get().getLast(), ""))
                                            .events()));
        }
        return changed;
    }

    private static String summary(JsonNode pod) {
        return "%s %s %s"
                .formatted(
                        Tree.text(pod, "metadata", "name"),
                        Tree.text(pod, "status", "phase"),
                        Tree.textMap(pod, "metadata", "labels"));
    }

    private List<String> change(Predicate<JsonNode> isSelected, PodChange change, Duration timeout)
            throws InterruptedException {
        List<String> changed = new ArrayList<>();
        cluster.reader().await(cluster.reader().type("pods"), timeout, () -> {
            pods().stream()
                    .filter(isSelected)
                    .map(pod -> path(Tree.text(pod, "metadata", "namespace"), Tree.text(pod, "metadata", "name")))
                    .filter(path -> changeIfRunning(path, change))
                    .forEach(path -> changed.add(path.name()));
            return !changed.isEmpty();
        });
        return changed;
    }

    private boolean changeIfRunning(ObjectPath path, PodChange change) {
        for (int attempt = 1; ; attempt++) {
            Optional<ObjectNode> pod = cluster.reader().find(path).filter(SimulatedPod::isRunning);
            if (pod.isEmpty()) {
                return false;
            }
            new SimulatedPod(pod.get(), cluster.clock().instant()).apply(change);
            try {
                cluster.api().updateStatus(path, pod.get());
                return true;
            } catch (AdminApi.Rejected e) {
                if (!e.isStale() || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private List<ObjectNode> pods() {
        return namespaces.get().stream()
                .flatMap(namespace -> cluster.reader().list(cluster.reader().type("pods"), namespace).stream())
                .toList();
    }

    private ObjectPath path(String namespace, String name) {
        return new ObjectPath(cluster.reader().type("pods"), namespace, name);
    }
}
