package io.kvorum.kubelet.mirror;

import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.kubelet.containerd.Blobs;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Collects the blobs of one image in a directory: from this node's store, or else from a peer, which is not trusted. Used once. */
final class ImageDownload {
    private static final long MAX_DOCUMENT_BYTES = 4 << 20;
    private static final int MAX_NESTING = 3;
    private static final int MAX_LAYERS = 1000;
    private static final short GZIP = (short) 0x8b1f;

    /** The usual ratio of a layer's files to its blob. */
    private static final int EXPANSION = 2;

    private final PeerImages.Peer peer;
    private final ImagePlan.Key key;
    private final Holding.Content content;
    private final Blobs store;
    private final Blobs staged;
    private final List<String> added = new ArrayList<>();
    private JsonNode manifest = JsonMapper.shared().missingNode();

    ImageDownload(PeerImages.Peer peer, ImagePlan.Key key, Holding.Content content, Blobs store, Blobs staged) {
        this.peer = peer;
        this.key = key;
        this.content = content;
        this.store = store;
        this.staged = staged;
    }

    /** Fetches the manifest of this architecture and the configuration, and returns the image's ID. */
    String fetchDocuments(String architecture) throws IOException {
        manifest = document(content.target().digest());
        for (int depth = 0; depth < MAX_NESTING && manifest.has("manifests"); depth++) {
            manifest = document(manifest.path("manifests")
                    .valueStream()
                    .filter(each -> each.at("/platform/architecture")
                                    .asString(architecture)
                                    .equals(architecture)
                            && each.at("/platform/os").asString("linux").equals("linux"))
                    .findFirst()
                    .map(each -> each.path("digest").asString(""))
                    .orElseThrow(() -> new IOException("the image has no variant for " + architecture)));
        }
        String id = manifest.at("/config/digest").asString("");
        if ((content.version().isImported() && !id.equals(content.version().digest()))
                || manifest.path("layers").size() > MAX_LAYERS) {
            throw new IOException("the manifest does not describe this image");
        }
        fetch(id, MAX_DOCUMENT_BYTES);
        return id;
    }

    /** Estimates the space for the download, for its import, and for the unpacked layers. */
    long neededBytes() {
        return (2 + EXPANSION)
                * manifest.path("layers")
                        .valueStream()
                        .filter(layer -> !isStored(layer.path("digest").asString("")))
                        .mapToLong(ImageDownload::sizeOf)
                        .sum();
    }

    /** Returns the space that the import needs, now that the unpacked sizes are known. */
    long fetchLayers() throws IOException {
        added.clear();
        for (JsonNode layer : manifest.path("layers")) {
            fetch(layer.path("digest").asString(""), sizeOf(layer));
        }
        long bytes = 0;
        for (String digest : added) {
            long size = Files.size(staged.file(digest));
            bytes += size + Math.max(EXPANSION * size, declaredBytes(staged.file(digest)));
        }
        return bytes;
    }

    private static long sizeOf(JsonNode layer) {
        return Math.clamp(layer.path("size").asLong(0), 0, 1L << 40);
    }

    /** A gzip file ends with the size of its content. */
    private static long declaredBytes(Path layer) throws IOException {
        try (FileChannel file = FileChannel.open(layer)) {
            ByteBuffer ends = ByteBuffer.allocate(6).order(ByteOrder.LITTLE_ENDIAN);
            file.read(ends.limit(2), 0);
            file.read(ends.limit(6), Math.max(0, file.size() - 4));
            return ends.getShort(0) == GZIP ? Integer.toUnsignedLong(ends.getInt(2)) : 0;
        }
    }

    private boolean isStored(String digest) {
        return ImageVersion.isDigest(digest) && Files.exists(store.file(digest));
    }

    private JsonNode document(String digest) throws IOException {
        fetch(digest, MAX_DOCUMENT_BYTES);
        try (InputStream in = Files.newInputStream(staged.file(digest))) {
            return JsonMapper.shared().readTree(in.readNBytes((int) MAX_DOCUMENT_BYTES));
        }
    }

    private void fetch(String digest, long maxBytes) throws IOException {
        if (!ImageVersion.isDigest(digest)) {
            throw new IOException("the manifest has an invalid digest");
        }
        Path file = staged.file(digest);
        if (Files.exists(file)) {
            return;
        }
        try {
            Files.createLink(file, store.file(digest));
        } catch (NoSuchFileException _) {
            String found = peer.download(key, content.version(), digest, (length, body) -> {
                if (length < 0 || length > maxBytes) {
                    throw new IOException("the blob %s has a wrong size".formatted(digest));
                }
                return write(body, file);
            });
            if (!found.equals(digest)) {
                throw new IOException("the blob %s is damaged on node %s".formatted(digest, peer.name()));
            }
            added.add(digest);
        }
    }

    private static String write(InputStream body, Path file) throws IOException {
        MessageDigest hash = Sha256.digest();
        try (OutputStream out = new DigestOutputStream(Files.newOutputStream(file), hash)) {
            body.transferTo(out);
        }
        return "sha256:" + HexFormat.of().formatHex(hash.digest());
    }
}
