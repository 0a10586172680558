package io.kvorum.server.health;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.model.Version;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.status.node.NodeProblemJson;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Keeps an agent's problems in an annotation of its Node, which is the only Node that it may write. Thread-safe. */
public final class ProblemPublisher implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    /** Every node watches the Nodes, so a figure in a message is updated only this often. */
    private static final Duration DETAIL_INTERVAL = Duration.ofMinutes(5);

    private final Supplier<List<NodeProblem>> problems;
    private final Supplier<Optional<Node>> cachedNode;
    private final ObjectApi api;
    private final BackgroundTask task = BackgroundTask.named("problem-publisher")
            .after(INTERVAL)
            .every(INTERVAL)
            .backoff(INTERVAL, INTERVAL)
            .expecting(KubernetesClientException.class)
            .build(this::publish);
    private long writtenNanos = System.nanoTime();

    public ProblemPublisher(Supplier<List<NodeProblem>> problems, Supplier<Optional<Node>> cachedNode, ObjectApi api) {
        this.problems = problems;
        this.cachedNode = cachedNode;
        this.api = api;
    }

    public void start() {
        task.start();
    }

    private void publish() {
        cachedNode.get().ifPresent(node -> {
            String version = Version.CURRENT.kubernetes();
            String stored = Optional.ofNullable(node.getMetadata().getAnnotations())
                    .map(annotations -> annotations.get(NodeProblemJson.ANNOTATION))
                    .orElse("");
            List<NodeProblem> current = problems.get();
            String wanted = current.isEmpty() ? "" : NodeProblemJson.annotation(version, current);
            if (!wanted.equals(stored)
                    && (System.nanoTime() - writtenNanos > DETAIL_INTERVAL.toNanos()
                            || !outline(current).equals(outline(NodeProblemJson.ofAnnotation(stored, version))))) {
                ObjectNode patch = JsonNodeFactory.instance.objectNode();
                patch.withObject("/metadata/annotations")
                        .put(NodeProblemJson.ANNOTATION, wanted.isEmpty() ? null : wanted);
                api.mergePatch(Node.class, ObjectKey.of(node), patch.toString());
                writtenNanos = System.nanoTime();
            }
        });
    }

    /** Omits the details, and the names of several peers, which change while a problem lasts. */
    private static List<String> outline(List<NodeProblem> problems) {
        return problems.stream()
                .map(problem -> "%s %s %s"
                        .formatted(
                                problem.kind(),
                                problem.severity(),
                                problem.peers().size() == 1
                                        ? problem.peers()
                                        : problem.peers().size()))
                .toList();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
