package io.kvorum.kubelet.mirror;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.client.objects.TrustedPlacement;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.model.UrlHost;
import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Client of the other nodes' {@link CopyEndpoint}. Thread-safe. */
final class PeerImages {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(10);
    private static final int MAX_RESPONSE_BYTES = 4096;

    /** The response of one node. */
    record Peer(String name, boolean isTrusted, ServerClient client, Holding holding) {
        boolean isNamed() {
            Holding.Content content = holding.content();
            return content != null && content.isNamed();
        }

        /** Returns 0 if the image was pulled or is missing. */
        long importMillis() {
            Holding.Content content = holding.content();
            return content == null ? 0 : content.importMillis();
        }

        /** Any other node could keep its version in use by claiming a late import. */
        long trustedImportMillis() {
            return isTrusted ? importMillis() : 0;
        }

        <T> T download(ImagePlan.Key key, ImageVersion version, String digest, ServerClient.BodyReader<T> reader)
                throws IOException {
            return client.stream(request(CopyEndpoint.BLOB, key, version, "&blob=" + digest), reader);
        }
    }

    private final Function<String, Optional<Node>> nodes;
    private final Supplier<ServerClient> identity;

    PeerImages(Function<String, Optional<Node>> nodes, Supplier<ServerClient> identity) {
        this.nodes = nodes;
        this.identity = identity;
    }

    /**
     * Returns the responses of the Ready nodes among these. Trusted nodes come first, then later imports, and then images that are no copy.
     *
     * @param version null for the version that has the key's name
     */
    List<Peer> ask(List<String> names, ImagePlan.Key key, @Nullable ImageVersion version) throws InterruptedException {
        List<Callable<Peer>> questions = new ArrayList<>();
        for (String name : names) {
            // A node writes its own address, so a bad one must fail only its question.
            questions.add(() -> {
                Node node = nodes.apply(name).orElseThrow();
                ServerClient client = clientOf(node);
                ServerRequest request = request(CopyEndpoint.HOLDING, key, version, "");
                Holding holding =
                        client.send(request.acceptingBytes(MAX_RESPONSE_BYTES)).read(Holding.class);
                return new Peer(name, TrustedPlacement.isTrusted(node), client, holding);
            });
        }
        try (ExecutorService askers = Executors.newThreadPerTaskExecutor(Threads.virtual("image-query"))) {
            return askers.invokeAll(questions).stream()
                    .filter(response -> response.state() == Future.State.SUCCESS)
                    .map(Future::resultNow)
                    .sorted(Comparator.comparing((Peer peer) -> !peer.isTrusted())
                            .thenComparing(
                                    Comparator.comparingLong(Peer::importMillis).reversed())
                            .thenComparing(peer -> !peer.isNamed()))
                    .toList();
        }
    }

    /** @throws java.util.NoSuchElementException if the node is not Ready */
    private ServerClient clientOf(Node node) {
        String address = ImageMirror.others(List.of(node), "").getFirst();
        int port = node.getStatus().getDaemonEndpoints().getKubeletEndpoint().getPort();
        return identity.get().at(URI.create("https://%s:%d".formatted(UrlHost.of(address), port)));
    }

    private static ServerRequest request(String path, ImagePlan.Key key, @Nullable ImageVersion version, String rest) {
        return ServerRequest.get("%s?namespace=%s&image=%s%s%s"
                        .formatted(
                                path,
                                key.namespace(),
                                URLEncoder.encode(key.image(), StandardCharsets.UTF_8),
                                version == null ? "" : (version.isImported() ? "&id=" : "&digest=") + version.digest(),
                                rest))
                .within(RESPONSE_LIMIT)
                .connectingWithin(CONNECT_LIMIT, RESPONSE_LIMIT);
    }
}
