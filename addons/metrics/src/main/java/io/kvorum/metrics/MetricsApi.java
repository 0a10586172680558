package io.kvorum.metrics;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.StreamedGet;
import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.metrics.NodeSamples.Measured;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Serves {@code /apis/metrics.k8s.io/v1beta1}. Scrapes nodes only on request, and at most every ten seconds. Thread-safe. */
public final class MetricsApi implements Endpoint {
    /** The name for {@code --disable}. */
    public static final String NAME = "metrics-server";

    public static final String GROUP = "metrics.k8s.io";
    public static final String VERSION = "v1beta1";

    private static final Logger LOG = LoggerFactory.getLogger(MetricsApi.class);
    private static final String ROOT = "/apis/" + GROUP + "/" + VERSION;
    private static final int DEADLINE_SECONDS = 8;
    /** Enough for some 5,000 containers. */
    private static final int MAX_PAGE_BYTES = 4 << 20;

    private final KubernetesClient client;
    private final InstantSource clock;
    private final Map<String, NodeSamples> readings = new ConcurrentHashMap<>();

    /** @param client authorized to call kubelets */
    public MetricsApi(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.clock = clock;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        String path = exchange.path();
        String selector = exchange.query().first("labelSelector").orElse("");
        String[] parts =
                path.startsWith(ROOT + "/") ? path.substring(ROOT.length() + 1).split("/") : new String[0];
        if (path.equals(ROOT)) {
            respond(exchange, 200, resources());
        } else if (parts.length >= 1 && parts.length <= 2 && parts[0].equals("nodes")) {
            answer(exchange, "NodeMetrics", "", parts.length == 2 ? parts[1] : "", selector);
        } else if (parts.length == 1 && parts[0].equals("pods")) {
            answer(exchange, "PodMetrics", "", "", selector);
        } else if ((parts.length == 3 || parts.length == 4)
                && parts[0].equals("namespaces")
                && parts[2].equals("pods")) {
            answer(exchange, "PodMetrics", parts[1], parts.length == 4 ? parts[3] : "", selector);
        } else {
            respond(exchange, 404, failure("the server could not find the requested resource"));
        }
    }

    private static ObjectNode resources() {
        ObjectNode list = JsonMapper.shared().createObjectNode();
        list.put("kind", "APIResourceList").put("apiVersion", "v1").put("groupVersion", GROUP + "/" + VERSION);
        ArrayNode resources = list.putArray("resources");
        for (String name : List.of("nodes", "pods")) {
            ObjectNode resource = resources
                    .addObject()
                    .put("name", name)
                    .put("singularName", "")
                    .put("namespaced", name.equals("pods"))
                    .put("kind", name.equals("pods") ? "PodMetrics" : "NodeMetrics");
            resource.putArray("verbs").add("get").add("list");
        }
        return list;
    }

    private void answer(Exchange exchange, String kind, String namespace, String name, String selector)
            throws IOException {
        boolean isOfNodes = kind.equals("NodeMetrics");
        List<? extends HasMetadata> subjects = name.isEmpty()
                ? (isOfNodes ? nodes(selector) : pods(namespace, selector))
                : named(isOfNodes, namespace, name);
        Map<String, Measured> measured = measure(subjects.stream()
                .map(each -> each instanceof Pod pod
                        ? pod.getSpec().getNodeName()
                        : each.getMetadata().getName())
                .filter(Objects::nonNull)
                .distinct()
                .toList());
        List<ObjectNode> items = subjects.stream()
                .map(each -> each instanceof Pod pod ? ofPod(pod, measured) : ofNode(each, measured))
                .flatMap(Optional::stream)
                .toList();
        if (name.isEmpty()) {
            ObjectNode list = JsonMapper.shared().createObjectNode();
            list.put("kind", kind + "List").put("apiVersion", GROUP + "/" + VERSION);
            list.putObject("metadata");
            list.putArray("items").addAll(items);
            respond(exchange, 200, list);
        } else if (items.isEmpty()) {
            String resource = isOfNodes ? "nodemetrics" : "podmetrics";
            respond(exchange, 404, failure("%s.%s \"%s\" not found".formatted(resource, GROUP, name)));
        } else {
            respond(exchange, 200, items.getFirst().put("kind", kind).put("apiVersion", GROUP + "/" + VERSION));
        }
    }

    private List<HasMetadata> named(boolean isNode, String namespace, String name) {
        if (isNode) {
            return Stream.<HasMetadata>ofNullable(client.nodes().withName(name).get())
                    .toList();
        }
        return namespace.isEmpty()
                ? List.of()
                : Stream.<HasMetadata>ofNullable(client.pods()
                                .inNamespace(namespace)
                                .withName(name)
                                .get())
                        .toList();
    }

    private List<Node> nodes(String selector) {
        return selector.isEmpty()
                ? client.nodes().list().getItems()
                : client.nodes().withLabelSelector(selector).list().getItems();
    }

    private List<Pod> pods(String namespace, String selector) {
        var all = namespace.isEmpty()
                ? client.pods().inAnyNamespace()
                : client.pods().inNamespace(namespace);
        return selector.isEmpty()
                ? all.list().getItems()
                : all.withLabelSelector(selector).list().getItems();
    }

    /** Scrapes the nodes concurrently, and omits those that time out. */
    private Map<String, Measured> measure(List<String> nodes) {
        Map<String, Measured> measured = new HashMap<>();
        try (var threads = Executors.newThreadPerTaskExecutor(Threads.virtual("metrics-scrape"))) {
            List<Future<Measured>> answers = threads.invokeAll(
                    nodes.stream()
                            .map(this::readingsOf)
                            .map(each -> (Callable<Measured>) each::measure)
                            .toList(),
                    DEADLINE_SECONDS,
                    TimeUnit.SECONDS);
            for (int i = 0; i < nodes.size(); i++) {
                Future<Measured> answer = answers.get(i);
                if (answer.state() == Future.State.SUCCESS) {
                    measured.put(nodes.get(i), answer.resultNow());
                } else {
                    LOG.atDebug().addKeyValue("node", nodes.get(i)).log("failed to fetch resource metrics from a node");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return measured;
    }

    private NodeSamples readingsOf(String node) {
        return readings.computeIfAbsent(
                node, name -> new NodeSamples(at -> ResourceSample.parse(at, page(name)), clock));
    }

    private String page(String node) {
        try {
            return StreamedGet.text(client, "/api/v1/nodes/" + node + "/proxy/metrics/resource", MAX_PAGE_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<ObjectNode> ofNode(HasMetadata node, Map<String, Measured> measured) {
        Measured found = measured.get(node.getMetadata().getName());
        if (found == null || !found.usage().containsKey(ResourceSample.NODE)) {
            return Optional.empty();
        }
        ObjectNode item = item(node, found);
        put(item, found.usage().get(ResourceSample.NODE));
        return Optional.of(item);
    }

    private static Optional<ObjectNode> ofPod(Pod pod, Map<String, Measured> measured) {
        Measured found = measured.get(String.valueOf(pod.getSpec().getNodeName()));
        if (found == null) {
            return Optional.empty();
        }
        String prefix =
                pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName() + "/";
        ObjectNode item = item(pod, found);
        ArrayNode containers = item.putArray("containers");
        pod.getSpec().getContainers().forEach(container -> {
            Usage usage = found.usage().get(prefix + container.getName());
            if (usage != null) {
                put(containers.addObject().put("name", container.getName()), usage);
            }
        });
        return containers.isEmpty() ? Optional.empty() : Optional.of(item);
    }

    private static ObjectNode item(HasMetadata subject, Measured measured) {
        ObjectNode item = JsonMapper.shared().createObjectNode();
        ObjectNode metadata =
                item.putObject("metadata").put("name", subject.getMetadata().getName());
        if (subject.getMetadata().getNamespace() != null) {
            metadata.put("namespace", subject.getMetadata().getNamespace());
        }
        metadata.put(
                "creationTimestamp",
                measured.at().truncatedTo(ChronoUnit.SECONDS).toString());
        ObjectNode labels = metadata.putObject("labels");
        Optional.ofNullable(subject.getMetadata().getLabels()).orElse(Map.of()).forEach(labels::put);
        return item.put(
                        "timestamp",
                        measured.at().truncatedTo(ChronoUnit.SECONDS).toString())
                .put("window", "%.3fs".formatted(measured.window().toMillis() / 1000.0));
    }

    private static void put(ObjectNode item, Usage usage) {
        item.putObject("usage")
                .put("cpu", Math.round(usage.cores() * 1e9) + "n")
                .put("memory", Math.round(usage.bytes() / 1024) + "Ki");
    }

    private static ObjectNode failure(String message) {
        return JsonMapper.shared()
                .createObjectNode()
                .put("kind", "Status")
                .put("apiVersion", "v1")
                .put("status", "Failure")
                .put("message", message)
                .put("reason", "NotFound")
                .put("code", 404);
    }

    private static void respond(Exchange exchange, int status, ObjectNode body) throws IOException {
        exchange.respond(status, "application/json", body.toString().getBytes(StandardCharsets.UTF_8));
    }
}
