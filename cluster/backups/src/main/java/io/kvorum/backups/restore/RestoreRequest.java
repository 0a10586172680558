package io.kvorum.backups.restore;

import io.kvorum.backups.kept.KeptVolume;
import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The restore of one volume. It stays in the datastore until it is done, so that any server can continue it.
 *
 * @param destination the volume that gets the data, on the node that it had before
 * @param node the node that gets the data; empty until one is selected
 * @param pods the pods without a controller, as JSON, that must be created again on that node
 * @param action see {@link VolumeResult#action}
 * @param replacedOrigin the {@link LocalVolume#origin} of the data that the destination had before
 */
public record RestoreRequest(
        String id,
        Source source,
        LocalVolume destination,
        String node,
        Options options,
        Stage stage,
        String error,
        List<String> pods,
        String action,
        String replacedOrigin) {
    /** The steps in their order. A failed or cancelled download skips {@code MOVE}. */
    public enum Stage {
        /** Written into the snapshot by a site restore, and not yet seen by a server. */
        PLANNED,
        DOWNLOAD,
        /** The data is complete, and the API objects must name its node. */
        MOVE,
        CLEAN_UP
    }

    /** A volume in a backup. For kept data, {@code backup} is its ID, and {@code volume} its path. */
    public record Source(String target, String backup, String volume, Instant time, String consistency, long bytes) {
        /** The target of kept data. As its snapshot, it makes a node that cannot restore it fail instead of creating an empty volume. */
        private static final String KEPT = "kept";

        static Source of(KeptVolume entry) {
            return new Source(
                    KEPT,
                    entry.id(),
                    entry.item().path(),
                    entry.item().time().truncatedTo(ChronoUnit.SECONDS),
                    entry.isOutdated() ? "outdated" : "complete",
                    entry.item().bytes());
        }

        boolean namesKeptData() {
            return target.equals(KEPT);
        }

        static Source of(BackupTarget target, BackupManifest backup, SavedVolume saved) {
            return new Source(
                    target.text(),
                    backup.name(),
                    saved.name(),
                    saved.time(),
                    saved.result().consistency(),
                    saved.result().bytes());
        }
    }

    /**
     * @param retried true for a site restore, for which no command waits
     * @param checksLineage true to keep existing data only if it continues the saved volume
     * @param waitsForNode true to wait for the previous node until it is deleted
     */
    public record Options(
            NodeJob.Existing existing,
            boolean createsClaim,
            boolean retried,
            boolean checksLineage,
            boolean waitsForNode) {
        static Options ofCommand(NodeJob.Existing existing, boolean createsClaim) {
            return new Options(existing, createsClaim, false, false, false);
        }
    }

    static RestoreRequest of(Source source, LocalVolume destination, String node, Options options) {
        return new RestoreRequest(
                UUID.randomUUID().toString(),
                source,
                destination,
                node,
                options,
                options.retried() ? Stage.PLANNED : Stage.DOWNLOAD,
                "",
                List.of(),
                "",
                destination.origin());
    }

    /** The data of another claim is a copy, which starts its own history. */
    RestoreRequest withDataOf(LocalVolume original) {
        String origin = original.volume().claimKey().equals(claim()) ? original.origin() : volume();
        return new RestoreRequest(
                id, source, destination.withOrigin(origin), node, options, stage, error, pods, action, replacedOrigin);
    }

    public String claim() {
        return destination.volume().claimKey();
    }

    public String volume() {
        return destination.volume().name();
    }

    RestoreRequest at(Stage next, String reason) {
        return new RestoreRequest(id, source, destination, node, options, next, reason, pods, action, replacedOrigin);
    }

    RestoreRequest on(String selected) {
        return new RestoreRequest(
                id, source, destination, selected, options, stage, error, pods, action, replacedOrigin);
    }

    RestoreRequest withPods(List<String> objects) {
        return new RestoreRequest(
                id, source, destination, node, options, stage, error, objects, action, replacedOrigin);
    }

    RestoreRequest withAction(String done) {
        return new RestoreRequest(id, source, destination, node, options, stage, error, pods, done, replacedOrigin);
    }

    /** Returns true if a claim that is bound to another volume is deleted and created again. */
    boolean replacesClaim() {
        return source.namesKeptData() && options.createsClaim() && options.existing() == NodeJob.Existing.REPLACE;
    }

    boolean hasKept() {
        return action.equals(VolumeResult.KEPT);
    }

    /** Returns the request as it continues after a snapshot restore. It may have finished since, so it must not replace data again. */
    RestoreRequest afterSnapshotRestore() {
        if (stage == Stage.PLANNED) {
            return at(Stage.DOWNLOAD, "");
        }
        return options.retried()
                ? new RestoreRequest(
                        id,
                        source,
                        destination,
                        node,
                        new Options(NodeJob.Existing.KEEP, false, true, false, options.waitsForNode()),
                        stage,
                        error,
                        pods,
                        action,
                        replacedOrigin)
                : cancelled();
    }

    RestoreRequest cancelled() {
        return stage == Stage.MOVE ? this : at(Stage.CLEAN_UP, "");
    }

    /** If the backup has no position, only the node that had the volume keeps its data. */
    public NodeJob.Restore forNode(VolumeResult saved) {
        boolean isForeign = options.checksLineage()
                && saved.position() == null
                && !node.equals(destination.node())
                && !destination.volume().isShared()
                && !destination.hasCopies();
        return new NodeJob.Restore(
                id,
                source.namesKeptData() ? Source.KEPT : saved.snapshot(),
                source.bytes(),
                isForeign ? NodeJob.Existing.REPLACE : options.existing(),
                options.checksLineage() ? saved.position() : null,
                options.retried(),
                source.namesKeptData() ? source.volume() : "",
                replacedOrigin);
    }

    public String planLine() {
        return "plan: restore %s from %s on %s, and %s"
                .formatted(
                        claim(),
                        source.consistency().isEmpty()
                                ? "no backup (it has opted out)"
                                : "%s (%s, %s, %d KiB)"
                                        .formatted(
                                                source.backup(),
                                                source.time(),
                                                source.consistency(),
                                                source.bytes() >> 10),
                        node.isEmpty() ? destination.node() + " or its replacement" : node,
                        switch (options.existing()) {
                            case REJECT -> "stop if it has data";
                            case REPLACE -> "set its existing data aside";
                            case KEEP ->
                                options.checksLineage()
                                        ? "keep its existing data if that continues the backup"
                                        : "keep its existing data";
                        });
    }

    /** Returns a row of the plan or the result. */
    public ObjectNode describe() {
        return JsonMapper.shared()
                .createObjectNode()
                .put("claim", claim())
                .put("target", source.target())
                .put("backup", source.backup())
                .put("time", source.time().toString())
                .put("consistency", source.consistency())
                .put("bytes", source.bytes())
                .put("previousNode", destination.node())
                .put("node", node)
                .put("action", action)
                .put("existingData", options.existing().name().toLowerCase(Locale.ROOT));
    }
}
