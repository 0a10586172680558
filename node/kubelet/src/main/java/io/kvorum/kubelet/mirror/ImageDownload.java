package io.kvorum.kubelet.mirror;

import io.kvorum.http.client.ServerClient;
import io.kvorum.kubelet.containerd.Blobs;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;

/** Collects the blobs of one image in a directory, from a peer that is not trusted. Used once. */
final class ImageDownload {
    private static final short GZIP = (short) 0x8b1f;

    /** The usual ratio of a layer's files to its blob. */
    private static final int EXPANSION = 2;

    /**
     * This node's blobs.
     *
     * @param reusable those that need no download. The peer must prove that it has any other, or it could obtain it by naming its digest.
     */
    record Store(Blobs blobs, Set<String> reusable) {}

    /** The peer's blobs. */
    interface Source {
        String read(String digest, ServerClient.BodyReader<String> reader) throws IOException;
    }

    private final Source source;
    private final Holding.Content content;
    private final Store store;
    private final Blobs staged;

    ImageDownload(Source source, Holding.Content content, Store store, Blobs staged) {
        this.source = source;
        this.content = content;
        this.store = store;
        this.staged = staged;
    }

    /** Fetches the manifests and the configuration. */
    ImageParts fetchDocuments(String architecture) throws IOException {
        ImageParts parts = ImageParts.read(
                content.target().digest(), architecture, digest -> fetch(digest, ImageParts.MAX_DOCUMENT_BYTES));
        if (content.version().isImported()
                && !parts.id().equals(content.version().digest())) {
            throw new IOException("the manifest does not describe this image");
        }
        fetch(parts.id(), ImageParts.MAX_DOCUMENT_BYTES);
        return parts;
    }

    long downloadBytes(ImageParts parts) {
        return parts.layers().entrySet().stream()
                .filter(layer -> !store.reusable().contains(layer.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    void fetchLayers(ImageParts parts) throws IOException {
        for (Map.Entry<String, Long> layer : parts.layers().entrySet()) {
            fetch(layer.getKey(), layer.getValue());
        }
    }

    /** Returns the space for the new blobs and their files. It is an estimate until the layers are here. */
    long importBytes(ImageParts parts) throws IOException {
        long bytes = 0;
        for (Map.Entry<String, Long> layer : parts.layers().entrySet()) {
            if (Files.notExists(store.blobs().file(layer.getKey()))) {
                Path file = staged.file(layer.getKey());
                bytes += layer.getValue()
                        + Math.max(EXPANSION * layer.getValue(), Files.exists(file) ? declaredBytes(file) : 0);
            }
        }
        return bytes;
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

    private Path fetch(String digest, long maxBytes) throws IOException {
        Path file = staged.file(digest);
        if (Files.exists(file)) {
            return file;
        }
        if (store.reusable().contains(digest) && Files.exists(store.blobs().file(digest))) {
            return Files.createLink(file, store.blobs().file(digest));
        }
        String found = source.read(digest, (length, body) -> {
            if (length < 0 || length > maxBytes) {
                throw new IOException("the blob %s has a wrong size".formatted(digest));
            }
            return write(body, file);
        });
        if (!found.equals(digest)) {
            throw new IOException("the blob %s is damaged".formatted(digest));
        }
        return file;
    }

    private static String write(InputStream body, Path file) throws IOException {
        MessageDigest hash = Sha256.digest();
        try (OutputStream out = new DigestOutputStream(Files.newOutputStream(file), hash)) {
            body.transferTo(out);
        }
        return "sha256:" + HexFormat.of().formatHex(hash.digest());
    }
}
