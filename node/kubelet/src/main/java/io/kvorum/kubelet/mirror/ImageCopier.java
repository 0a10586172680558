package io.kvorum.kubelet.mirror;

import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.files.Directories;
import io.kvorum.kubelet.containerd.ImageLayout;
import io.kvorum.model.EnvironmentFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/** Copies an image from a peer into the runtime, under a name that only its digest has. Thread-safe. */
final class ImageCopier {
    private static final Logger LOG = LoggerFactory.getLogger(ImageCopier.class);

    /** The runtime lists an imported image only after it has handled its own event. */
    private static final Duration LISTING_LIMIT = Duration.ofSeconds(20);

    private static final int MAX_FAILURES = 1000;
    private static final Duration LISTING_INTERVAL = Duration.ofMillis(20);

    /**
     * @param staging a directory on the file system of the blobs
     * @param importCommand imports an archive, given its file name
     */
    record Destination(Path staging, List<String> importCommand) {}

    private final LocalImages local;
    private final Destination destination;
    private final CopySpace space;
    /** The digests that are being copied. Guarded by {@code this}. */
    private final Set<String> running = new HashSet<>();

    /** The digests whose last copy has failed, with the space that they need if only a download has shown that. */
    private final Map<String, Long> failed = new ConcurrentHashMap<>();

    ImageCopier(LocalImages local, Destination destination, CopySpace space) {
        this.local = local;
        this.destination = destination;
        this.space = space;
    }

    /** Deletes what an interrupted copy has left. Call it before the first copy. */
    void cleanUp() throws IOException {
        Directories.delete(destination.staging());
    }

    /** Returns true if this node has the peer's version afterwards. */
    boolean copy(PeerImages.Peer peer, ImagePlan.Key key, boolean isForPod) throws InterruptedException {
        Holding.Content content = peer.holding().content();
        if (content == null || !content.version().canBeOf(key.image())) {
            return false;
        }
        String digest = content.version().digest();
        begin(digest);
        boolean isFirst = !failed.containsKey(digest);
        try {
            if (!local.has(key, content.version())) {
                transfer(peer, key, content, isForPod);
            }
            failed.remove(digest);
            return true;
        } catch (IOException | EnvironmentFailed | JacksonException failure) {
            if (failed.size() > MAX_FAILURES) {
                failed.clear();
            }
            failed.putIfAbsent(digest, 0L);
            (isFirst ? LOG.atWarn() : LOG.atDebug())
                    .addKeyValue("image", key.image())
                    .addKeyValue("node", peer.name())
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to copy an image from another node");
            return false;
        } finally {
            end(digest);
        }
    }

    private void transfer(PeerImages.Peer peer, ImagePlan.Key key, Holding.Content content, boolean isForPod)
            throws IOException, InterruptedException {
        ImageVersion version = content.version();
        var layout =
                new ImageLayout(destination.staging().resolve(version.digest().replace(':', '-')));
        String name = version.copyName(key.image());
        try {
            Directories.createPrivate(layout.blobs().directory());
            var store = new ImageDownload.Store(local.blobs(), local.blobsOfRepository(key));
            ImageDownload.Source source = (digest, reader) -> peer.download(key, version, digest, reader);
            String id = download(new ImageDownload(source, content, store, layout.blobs()), version, isForPod);
            boolean wasPresent = local.cri().imageStatus(id).isPresent();
            if (content.isPrivate() && !wasPresent) {
                local.records().begin(name, key.namespace());
            }
            try {
                layout.importAs(List.of(name), content.target(), destination.importCommand());
                awaitListing(version.reference(key.image()));
            } finally {
                // Also after a failure, which may have left the image behind.
                local.records().copiedFor(id, key.namespace(), wasPresent || !content.isPrivate());
                local.records().end(name, key.namespace());
            }
            LOG.atInfo()
                    .addKeyValue("image", name)
                    .addKeyValue("node", peer.name())
                    .log("copied an image from another node");
        } finally {
            Directories.delete(layout.directory());
        }
    }

    /** Returns the image's ID. */
    private String download(ImageDownload download, ImageVersion version, boolean isForPod) throws IOException {
        ImageParts parts = download.fetchDocuments(local.architecture().get());
        long downloadBytes = download.downloadBytes(parts);
        space.require(
                Math.max(downloadBytes + download.importBytes(parts), failed.getOrDefault(version.digest(), 0L)),
                isForPod);
        download.fetchLayers(parts);
        long importBytes = download.importBytes(parts);
        try {
            space.require(importBytes, isForPod);
        } catch (IOException full) {
            failed.put(version.digest(), downloadBytes + importBytes);
            throw full;
        }
        return parts.id();
    }

    private void awaitListing(String reference) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (local.cri().imageStatus(reference).isEmpty()) {
            if (System.nanoTime() - startNanos > LISTING_LIMIT.toNanos()) {
                throw new IOException("the runtime does not list the image after its import");
            }
            Thread.sleep(LISTING_INTERVAL);
        }
    }

    /** The other copy's reads and its import have deadlines. */
    private synchronized void begin(String digest) throws InterruptedException {
        while (!running.add(digest)) {
            wait();
        }
    }

    private synchronized void end(String digest) {
        running.remove(digest);
        notifyAll();
    }
}
