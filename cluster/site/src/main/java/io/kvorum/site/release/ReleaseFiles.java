package io.kvorum.site.release;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.model.Sha256;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** The downloaded binaries of a node, named by their SHA-256. A server shares them with the other nodes. One thread downloads. */
public record ReleaseFiles(Path directory) {
    private static final String PATH = "/v1-k3s/upgrade-binary";
    private static final long MAX_BYTES = 2L << 30;
    private static final long UNPACKED_BYTES = 1L << 30;
    private static final int BLOCK_BYTES = 4 << 20;

    /** Passes the rest of a file to a reader. */
    public interface Source {
        void open(long offset, Reader reader) throws IOException;
    }

    /** Consumes a response body. */
    public interface Reader {
        void read(InputStream body) throws IOException;
    }

    /** Thrown if the complete file has another checksum, or does not fit the disk. Another attempt is unlikely to succeed. */
    public static final class Unusable extends IOException {
        Unusable(String message) {
            super(message);
        }
    }

    public static Source onServer(ServerClient server, String checksum) {
        return (offset, reader) -> server.stream(
                ServerRequest.get(PATH + "?sha256=" + checksum + "&offset=" + offset)
                        .within(Duration.ofMinutes(1)),
                (_, body) -> {
                    reader.read(body);
                    return checksum;
                });
    }

    public Route route() {
        return Route.of(ReleaseFiles.PATH, List.of("GET"), Route.Access.JOINING, exchange -> {
            String checksum = exchange.query().first("sha256").orElse("");
            String offset = exchange.query().first("offset").orElse("0");
            if (!checksum.matches("[0-9a-f]{64}") || !offset.matches("\\d{1,12}") || !Files.exists(file(checksum))) {
                throw new RequestRejected(404, "the server has not downloaded the release yet");
            }
            try (InputStream in = Channels.newInputStream(
                            FileChannel.open(file(checksum)).position(Long.parseLong(offset)));
                    OutputStream out = exchange.respond(200)) {
                in.transferTo(out);
            }
        });
    }

    public Path file(String checksum) {
        return directory.resolve(checksum);
    }

    /** Returns the number of bytes of an incomplete download. */
    public long downloadedBytes(String checksum) {
        return partial(checksum).toFile().length();
    }

    private Path partial(String checksum) {
        return directory.resolve(checksum + ".part");
    }

    /**
     * Continues a download, and returns true if it is complete.
     *
     * @param proceeds is asked after each block
     */
    public boolean download(String checksum, Source source, BooleanSupplier proceeds) throws IOException {
        if (Files.exists(file(checksum))) {
            return true;
        }
        Directories.createPrivate(directory);
        Path partial = partial(checksum);
        var isComplete = new AtomicBoolean();
        try (FileChannel out = FileChannel.open(partial, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // Repeat the last byte, because a server rejects a range that starts at the end of the file.
            out.position(Math.max(0, out.size() - 1));
            source.open(out.position(), body -> isComplete.set(copy(body, out, proceeds)));
        }
        if (isComplete.get()) {
            if (!checksumOf(partial).equals(checksum)) {
                Files.delete(partial);
                throw new Unusable("the download is incomplete or damaged: its SHA-256 is not " + checksum);
            }
            AtomicFile.publish(partial, file(checksum));
        }
        return isComplete.get();
    }

    private boolean copy(InputStream body, FileChannel out, BooleanSupplier proceeds) throws IOException {
        byte[] buffer = new byte[64 << 10];
        OutputStream target = Channels.newOutputStream(out);
        long checked = -BLOCK_BYTES;
        for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
            if (out.position() - checked >= BLOCK_BYTES) {
                checked = out.position();
                if (checked > MAX_BYTES || directory.toFile().getUsableSpace() < UNPACKED_BYTES) {
                    throw new Unusable("the disk of %s needs 1 GiB beyond the download, to unpack the release"
                            .formatted(directory));
                }
                // Dirty pages would delay the datastore's next sync.
                out.force(false);
                if (!proceeds.getAsBoolean()) {
                    return false;
                }
            }
            target.write(buffer, 0, count);
        }
        return true;
    }

    public static String checksumOf(Path file) throws IOException {
        try (var in = new DigestInputStream(Files.newInputStream(file), Sha256.digest())) {
            in.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(in.getMessageDigest().digest());
        }
    }

    /** Deletes the files of all other binaries. */
    public void retain(Collection<String> checksums) throws IOException {
        for (String name : Directories.names(directory)) {
            if (checksums.stream().noneMatch(name::startsWith)) {
                Files.deleteIfExists(directory.resolve(name));
            }
        }
    }
}
