package io.kvorum.kubelet.mirror;

import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.QueryParameters;
import io.kvorum.http.client.ServerJson;
import io.kvorum.kubelet.containerd.Blobs;
import io.kvorum.model.SubjectName;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;

/** Serves this node's images on the kubelet's port, to the nodes that the plan names for each of them. Thread-safe. */
final class CopyEndpoint implements Endpoint {
    static final String HOLDING = ImageCopies.PEER_PATH + "holding";
    static final String BLOB = ImageCopies.PEER_PATH + "blob";

    private static final String NODE = "system:node:";
    /** The leader sends the plans of both nodes at the same time. */
    private static final Duration PLAN_DELAY = Duration.ofSeconds(3);

    private final LocalImages local;
    private final KeptImages kept;
    private final PullTurns turns;
    private final Blobs blobs;

    CopyEndpoint(LocalImages local, KeptImages kept, PullTurns turns) {
        this.local = local;
        this.kept = kept;
        this.turns = turns;
        this.blobs = local.blobs();
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        QueryParameters query = exchange.query();
        var key = new ImagePlan.Key(
                query.first("namespace").orElse(""), "", query.first("image").orElse(""));
        if (!MirrorEndpoint.isNode(exchange.peerCertificates()) || !isReader(exchange, key)) {
            ServerJson.respondWithText(exchange, 403, "no pod with this image could run on the calling node");
            return;
        }
        Optional<ImageVersion> version = query.first("digest")
                .or(() -> query.first("id"))
                .map(digest -> new ImageVersion(digest, query.first("id").isPresent()));
        Holding.Turn turn = turns.of(key.image()); // Read first, because a pull that has ended has its image.
        Optional<Holding.Content> content = version.isPresent() ? local.describe(key, version.get()) : anyVersion(key);
        String blob = query.first("blob").orElse("");
        if (exchange.path().equals(HOLDING)) {
            ServerJson.respond(
                    exchange,
                    200,
                    new Holding(content.map(found -> dated(found, key)).orElse(null), turn));
        } else if (content.isPresent()
                && local.blobsOf(content.get().target()).contains(blob)
                && Files.exists(blobs.file(blob))) {
            exchange.clientRequest().ifPresent(request -> request.markLongRunning());
            MirrorEndpoint.give(exchange, new ImageContent.Found(blobs.file(blob), blob, "application/octet-stream"));
        } else {
            ServerJson.respondWithText(exchange, 404, "this node does not have that part of the image");
        }
    }

    private Holding.Content dated(Holding.Content content, ImagePlan.Key key) {
        if (content.importMillis() > 0) {
            kept.noteOwnImport(key, Optional.of(content));
        }
        return content.importedAt(kept.importMillis(key, content.version()));
    }

    private Optional<Holding.Content> anyVersion(ImagePlan.Key key) {
        return local.describe(key)
                .or(() -> kept.like(key).stream()
                        .flatMap(run -> local.describe(key, run.version()).stream())
                        .findFirst());
    }

    private boolean isReader(Exchange exchange, ImagePlan.Key key) throws InterruptedIOException {
        String caller = SubjectName.of(exchange.peerCertificates().getFirst()).commonName();
        try {
            return caller.startsWith(NODE)
                    && kept.await(
                                    PLAN_DELAY,
                                    plan -> plan.offers().stream()
                                            .filter(offer -> offer.namespace().equals(key.namespace())
                                                    && offer.image().equals(key.image())
                                                    && offer.readers().contains(caller.substring(NODE.length())))
                                            .findFirst())
                            .isPresent();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the kubelet is stopping");
        }
    }
}
