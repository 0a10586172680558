package io.kvorum.backups.storage;

import io.kvorum.files.Directories;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.FileEndpoint;
import io.kvorum.restic.RemoteFiles;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.ServerCall;
import io.kvorum.restic.Subtree;
import io.kvorum.snapshots.S3Options;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.Route;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens targets, and serves this server's directories to the other servers. Thread-safe. */
public final class Targets {
    private static final Logger LOG = LoggerFactory.getLogger(Targets.class);
    private static final String PATH = "/v1-k3s/backup-files";

    /** This server. {@code scratch} is the parent of temporary directories. A drill and a command only read. */
    public record Host(
            String name, Path serverDirectory, Path programs, Path scratch, boolean isReadOnly, DiskShare.Rules disk) {
        /** Returns the host of a command. */
        public static Host reading(Path serverDirectory, Path programs, Path scratch) {
            return new Host("", serverDirectory, programs, scratch, true, DiskShare.Rules.CONFIGURED);
        }
    }

    /** A server's response about its directory; see {@link Location}. */
    record Offer(
            String server,
            String problem,
            long freeBytes,
            @Nullable DiskShare share,
            boolean isApart) {}

    /** Reads files without changing them. */
    public interface Reader<T> {
        T read(RepositoryFiles files) throws IOException;
    }

    private final Host host;
    private final BandwidthLimit bandwidth;
    private final Supplier<S3Options> s3;
    private final Function<String, List<ServerCall>> otherServers;
    private final Map<String, DirectoryFiles> directories = new HashMap<>();

    /** @param otherServers returns the calls to a path on each other server */
    public Targets(
            Host host,
            List<BackupTarget> configured,
            BandwidthLimit bandwidth,
            Supplier<S3Options> s3,
            Function<String, List<ServerCall>> otherServers) {
        this.host = host;
        this.bandwidth = bandwidth;
        this.s3 = s3;
        this.otherServers = otherServers;
        directories.put(
                "peers",
                new DirectoryFiles(
                        peersDirectory(host.serverDirectory()),
                        List.of(),
                        new BandwidthLimit(0),
                        host.disk().thresholds()));
        List<Path> ownDisks = Stream.of(Path.of("/"), host.serverDirectory())
                .filter(Files::exists)
                .toList();
        configured.stream()
                .filter(target -> !target.isS3())
                .forEach(target -> directories.putIfAbsent(
                        target.text(), new DirectoryFiles(Path.of(target.text()), ownDisks, bandwidth)));
    }

    public static Path peersDirectory(Path serverDirectory) {
        return serverDirectory.resolve("backup/peers");
    }

    public Route route() {
        return Route.of(PATH, List.of("GET", "PUT"), Route.Access.ADMINISTRATORS, this::serve);
    }

    public OpenTarget open(BackupTarget target) throws IOException {
        Path scratch = host.scratch().resolve(UUID.randomUUID().toString());
        BucketFiles bucket = target.isS3() ? new BucketFiles(target.s3Settings(s3.get()), bandwidth, scratch) : null;
        List<Location> locations = bucket == null ? onServers(target) : List.of(Location.ofBucket(guarded(bucket)));
        Directories.createPrivate(scratch);
        return new OpenTarget(target, locations, host.programs(), scratch, bucket == null ? () -> {} : bucket::close);
    }

    /** Reads from a bucket, or from a directory of this server. Returns empty if that is not mounted. */
    public <T> Optional<T> read(BackupTarget target, Reader<T> reader) throws IOException {
        if (!target.isS3()) {
            DirectoryFiles files = directory(target.text());
            return files.check(false).isEmpty() ? Optional.of(reader.read(files)) : Optional.empty();
        }
        try (var bucket = new BucketFiles(target.s3Settings(s3.get()), new BandwidthLimit(0), host.scratch())) {
            return Optional.of(reader.read(bucket));
        }
    }

    /** Writes a small file in place of an earlier one. Returns false if the target is a directory that this server has not mounted. */
    public boolean replace(BackupTarget target, String name, byte[] content) throws IOException {
        if (!target.isS3()) {
            return directory(target.text()).replace(name, content);
        }
        Directories.createPrivate(host.scratch());
        try (var bucket = new BucketFiles(target.s3Settings(s3.get()), new BandwidthLimit(0), host.scratch())) {
            bucket.upload(name, content.length, new ByteArrayInputStream(content));
            return true;
        }
    }

    private RepositoryFiles guarded(RepositoryFiles files) {
        return !host.isReadOnly()
                ? files
                : new Subtree(files, "") {
                    @Override
                    public void write(String name, long length, InputStream content) {
                        delete(name);
                    }

                    @Override
                    public void delete(String name) {
                        throw new BackupFailed("the target is open only for reading");
                    }
                };
    }

    /** Returns this server's part of the target {@code peers}. */
    public DiskShare ownShare() throws IOException {
        return directory(BackupTarget.PEERS.text()).share(host.disk());
    }

    /** Returns true if this server stores backups on a disk that is getting full. Unlike {@link #ownShare}, it lists no files. */
    public boolean isOwnDiskTight() {
        File directory = peersDirectory(host.serverDirectory()).toFile();
        return directory.exists() && host.disk().isTight(directory.getUsableSpace(), directory.getTotalSpace());
    }

    private Offer offer(String target) throws IOException {
        DirectoryFiles files = directory(target);
        String problem = files.check(!host.isReadOnly());
        DiskShare share = target.equals(BackupTarget.PEERS.text()) ? ownShare() : null;
        return new Offer(
                host.name(),
                problem,
                share == null ? files.freeBytes() : Math.max(0, share.spareBytes()),
                share,
                false);
    }

    private List<Location> onServers(BackupTarget target) throws IOException {
        DirectoryFiles own = directory(target.text());
        Offer local = offer(target.text());
        List<Location> locations = new ArrayList<>(List.of(new Location(
                host.name(), guarded(own), local.problem(), local.freeBytes(), local.share(), own::isApartFrom)));
        boolean hasAllOffers = true;
        for (ServerCall server :
                otherServers.apply(PATH + "?target=" + URLEncoder.encode(target.text(), StandardCharsets.UTF_8))) {
            try {
                Offer offer = server.get(Offer.class);
                locations.add(new Location(
                        offer.server(),
                        guarded(new RemoteFiles(server)),
                        offer.problem(),
                        offer.freeBytes(),
                        offer.share(),
                        directory -> server.with("beside", directory)
                                .get(Offer.class)
                                .isApart()));
            } catch (IOException | BackupFailed e) {
                LOG.atDebug().setCause(e).log("a server does not offer the backup target");
                hasAllOffers = false;
            }
        }
        if (!hasAllOffers && locations.stream().noneMatch(each -> each.problem().isEmpty())) {
            locations.replaceAll(each -> each.withProblem(
                    each.problem() + ". Not all servers have responded, and one of those may have it"));
        }
        locations.sort(Comparator.comparing(Location::server));
        return locations;
    }

    private void serve(Exchange exchange) throws IOException {
        String target = exchange.query().first("target").orElse("");
        DirectoryFiles files = directory(target);
        Optional<String> beside = exchange.query().first("beside");
        if (exchange.query().first("operation").isPresent()) {
            new FileEndpoint(guarded(files)).handle(exchange);
        } else if (beside.isPresent()) {
            ServerJson.respond(exchange, 200, new Offer(host.name(), "", 0, null, files.isApartFrom(beside.get())));
        } else {
            ServerJson.respond(exchange, 200, offer(target));
        }
    }

    private DirectoryFiles directory(String target) {
        return Optional.ofNullable(directories.get(target))
                .orElseThrow(() -> new RequestRejected(409, "this server does not have that --backup-target"));
    }
}
