package io.kvorum.site.node;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.http.client.ServerClient;
import io.kvorum.site.Change;
import io.kvorum.site.NodeReport;
import io.kvorum.site.NodeReport.State;
import io.kvorum.site.Rollout;
import io.kvorum.site.release.Release;
import io.kvorum.site.release.ReleaseFiles;
import io.kvorum.site.release.ReleaseSource;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Replaces a node's binary. Used by one thread. */
public final class ReleaseChange implements NodeChange {
    private static final Duration STALL_LIMIT = Duration.ofMinutes(10);

    /** A download is interrupted this often, to report its progress. */
    private static final Duration PART = Duration.ofSeconds(30);

    /**
     * The places from which a node downloads.
     *
     * @param origin null on an agent, which gets only its own binary
     * @param servers returns a client for the server with this URL, or else for any server
     */
    public record Sources(@Nullable ReleaseSource origin, Function<URI, ServerClient> servers) {}

    private final String node;
    private final Optional<Installation> installation;
    private final ReleaseFiles files;
    private final Sources sources;
    private String progress = "";
    private long progressNanos;

    public ReleaseChange(String node, Optional<Installation> installation, ReleaseFiles files, Sources sources) {
        this.node = node;
        this.installation = installation;
        this.files = files;
        this.sources = sources;
    }

    @Override
    public NodeReport prepare(Rollout rollout) throws IOException {
        if (installation.isEmpty()) {
            return NodeReport.of(State.FAILED, "Kvorum does not run as a service of the install script");
        }
        Installation installed = installation.get();
        String checksum;
        try {
            checksum = release(rollout).verifiedChecksum(Release.ownArchitecture());
        } catch (IOException e) {
            return NodeReport.of(State.FAILED, String.valueOf(e.getMessage()));
        }
        Optional<NodeReport> incomplete = download(rollout);
        if (incomplete.isPresent()) {
            return incomplete.get();
        }
        if (!installed.isSetUp() || installed.isOnTrial()) {
            return NodeReport.of(State.PREPARING, "waiting until its previous change is confirmed");
        }
        NodeReport unpacking = NodeReport.of(State.PREPARING, "unpacking");
        if (rollout.report(node)
                .map(NodeReport::message)
                .filter(unpacking.message()::equals)
                .isEmpty()) {
            return unpacking;
        }
        return check(installed, files.file(checksum), rollout.change());
    }

    /** Like {@link #download}, but does nothing on an agent. */
    Optional<NodeReport> share(Rollout rollout) throws IOException {
        return sources.origin() == null ? Optional.empty() : download(rollout);
    }

    /** Downloads what this node needs, and on a server what the others need. Returns empty if all is there. */
    private Optional<NodeReport> download(Rollout rollout) throws IOException {
        Release release = release(rollout);
        ReleaseSource origin = rollout.change().source().equals(node) ? sources.origin() : null;
        Map<String, String> checksums = new TreeMap<>();
        Stream<String> others = sources.origin() == null
                ? Stream.empty()
                : rollout.reports().values().stream().map(NodeReport::architecture);
        for (String architecture : Stream.concat(Stream.of(Release.ownArchitecture()), others)
                .filter(release.checksums()::containsKey)
                .toList()) {
            checksums.put(architecture, release.verifiedChecksum(architecture));
        }
        files.retain(release.checksums().values().stream()
                .flatMap(each -> Stream.of(each.text().split("\\s+")))
                .filter(word -> word.length() == 64)
                .toList());
        for (Map.Entry<String, String> each : checksums.entrySet()) {
            String checksum = each.getValue();
            long endNanos = System.nanoTime() + PART.toNanos();
            String error = "";
            try {
                if (files.download(
                        checksum,
                        origin != null
                                ? origin.binary(release, each.getKey())
                                : ReleaseFiles.onServer(
                                        sources.servers()
                                                .apply(URI.create(
                                                        rollout.change().sourceUrl())),
                                        checksum),
                        () -> System.nanoTime() - endNanos < 0)) {
                    continue;
                }
            } catch (ReleaseFiles.Unusable | NoSuchFileException e) {
                return Optional.of(NodeReport.of(State.FAILED, "the download has failed: " + e.getMessage()));
            } catch (IOException e) {
                error = String.valueOf(e.getMessage());
            }
            return Optional.of(progress(rollout, files.downloadedBytes(checksum), error, origin != null));
        }
        return Optional.empty();
    }

    /** Only the source gives up, because the others wait for it. */
    private NodeReport progress(Rollout rollout, long bytes, String error, boolean isSource) {
        if (!progress.equals(rollout.id() + bytes)) {
            progress = rollout.id() + bytes;
            progressNanos = System.nanoTime();
        }
        if (isSource && !error.isEmpty() && System.nanoTime() - progressNanos > STALL_LIMIT.toNanos()) {
            return NodeReport.of(State.FAILED, error);
        }
        String text = bytes == 0 ? "waiting for the download" : "downloaded %d MiB".formatted(bytes >> 20);
        return NodeReport.of(State.PREPARING, error.isEmpty() ? text : text + "; " + error);
    }

    private static NodeReport check(Installation installed, Path download, Change change) throws IOException {
        if (Files.mismatch(download, installed.binary()) < 0) {
            return NodeReport.of(State.UNCHANGED, "");
        }
        if ((change.scheduled() || change.skipsRejected()) && installed.hasRejected(download)) {
            return NodeReport.of(
                    State.REJECTED, "the release was rolled back before; to try it again, run k3s upgrade --retry");
        }
        try {
            ReleaseCheck check = installed.stageAndCheck(download, staged(installed));
            return check.objection()
                    .map(reason -> NodeReport.of(check.hasCrashed() ? State.REJECTED : State.FAILED, reason))
                    .orElse(NodeReport.of(State.PREPARED, ""));
        } catch (IOException e) {
            return NodeReport.of(State.FAILED, "cannot write %s: %s".formatted(staged(installed), e.getMessage()));
        }
    }

    /** The install script deletes files with this prefix. */
    private static Path staged(Installation installed) {
        return installed.binary().resolveSibling(".k3s.new.rollout");
    }

    private static Release release(Rollout rollout) {
        return Objects.requireNonNull(rollout.change().release());
    }

    @Override
    public void apply(Rollout rollout) throws IOException {
        Installation installed = installation.orElseThrow();
        installed.setUp();
        // The reason of an earlier rollback must not count for this rollout.
        AtomicFile.delete(installed.state().resolve("returned"));
        AtomicFile.write(installed.rolloutFile(), rollout.id() + "\n" + installed.home() + "\n", "rw-------");
        installed.replace(staged(installed), true);
        installed.run("restart");
    }

    /** Returns the release that ran before this rollout has replaced the binary. */
    private Optional<String> previousHome(Rollout rollout) {
        return installation
                .flatMap(installed -> FileDamage.text(installed.rolloutFile()))
                .map(text -> text.lines().toList())
                .filter(lines -> lines.getFirst().equals(rollout.id()))
                .map(List::getLast);
    }

    @Override
    public boolean isApplied(Rollout rollout) {
        return previousHome(rollout)
                .filter(home -> !installation.orElseThrow().home().toString().equals(home))
                .isPresent();
    }

    @Override
    public Optional<String> failure(Rollout rollout) {
        return previousHome(rollout).flatMap(_ -> installation.orElseThrow().returned());
    }

    @Override
    public void revert(Rollout rollout) {
        installation.orElseThrow().rollBack("the site's upgrade has failed", rollout.rejected());
    }

    @Override
    public void finish(Rollout rollout) throws IOException {
        boolean isActive = rollout.phase().isActive();
        if (installation.isPresent()
                && Files.exists(installation.get().rolloutFile())
                && (!isActive || previousHome(rollout).isEmpty())) {
            if (previousHome(rollout).isPresent()) {
                Files.deleteIfExists(installation.get().state().resolve("returned"));
            }
            AtomicFile.delete(installation.get().rolloutFile());
        }
        if (!isActive && installation.isPresent()) {
            Files.deleteIfExists(staged(installation.get()));
        }
        // The next window, or the next attempt, continues a download.
        if (rollout.phase() == Rollout.Phase.DONE || rollout.rejected()) {
            files.retain(List.of());
        }
    }
}
