package io.kvorum.backups.repository;

import io.kvorum.backups.storage.BackupTarget;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The description of one backup, stored as {@code manifest.json}. A backup exists once this is written. Later releases read it, so
 * components may be added but not changed.
 *
 * @param cluster the UID of the namespace kube-system
 * @param sequence orders the backups of a target regardless of clocks
 * @param slot the scheduled time in epoch seconds, or {@link #ON_DEMAND}
 * @param datastore false if the datastore is external, and so has no snapshot
 * @param context null if the manifest does not record it
 */
public record BackupManifest(
        int format,
        String name,
        String cluster,
        long sequence,
        Instant time,
        long slot,
        boolean datastore,
        List<SavedVolume> volumes,
        @Nullable Context context) {
    public static final int FORMAT = 1;
    public static final long ON_DEMAND = -1;

    /**
     * The circumstances of a backup.
     *
     * @param losses newest first
     * @param unsaved the first bound claims whose volumes are of a kind that no backup saves
     * @param servers the URLs at which a restore looks for the running site
     * @param caHash recognizes the site there
     * @param site the value of {@code site-name}; empty if it is not set
     * @param givenUp the tags of the earlier clusters in the target that an administrator has decided not to restore
     */
    public record Context(
            BackupWriter writer,
            List<DataLoss> losses,
            List<String> unsaved,
            List<String> servers,
            String caHash,
            String site,
            List<String> givenUp) {
        public Context(
                BackupWriter writer, List<DataLoss> losses, List<String> unsaved, List<String> servers, String caHash) {
            this(writer, losses, unsaved, servers, caHash, "", List.of());
        }

        Context withLosses(List<DataLoss> others) {
            return new Context(writer, others, unsaved, servers, caHash, site, givenUp);
        }
    }

    public String site() {
        return context == null ? "" : context.site();
    }

    public List<String> givenUp() {
        return context == null ? List.of() : context.givenUp();
    }

    public BackupWriter writer() {
        return context == null ? BackupWriter.FIRST : context.writer();
    }

    public List<String> unsaved() {
        return context == null ? List.of() : context.unsaved();
    }

    /** Returns the claim's newest volume, because a retained one may name the same claim as its successor. */
    public Optional<SavedVolume> volumeOf(String claim) {
        return volumes.stream()
                .filter(each -> each.claim().equals(claim))
                .max(Comparator.comparing(each -> each.source().created()));
    }

    public Optional<SavedVolume> volume(String volume) {
        return volumes.stream().filter(each -> each.name().equals(volume)).findFirst();
    }

    public BackupManifest withVolumes(List<SavedVolume> saved) {
        return new BackupManifest(format, name, cluster, sequence, time, slot, datastore, saved, context);
    }

    /** Returns this backup as if the claim had never existed. */
    public BackupManifest without(String claim) {
        BackupManifest rest = withVolumes(
                volumes.stream().filter(each -> !each.claim().equals(claim)).toList());
        return context == null
                ? rest
                : rest.with(context.withLosses(context.losses().stream()
                        .filter(loss -> !loss.claim().equals(claim))
                        .toList()));
    }

    public BackupManifest with(Context other) {
        return new BackupManifest(format, name, cluster, sequence, time, slot, datastore, volumes, other);
    }

    /** Returns the output of {@code k3s backup list}, which has no passwords. */
    public ObjectNode describe(BackupTarget target) {
        ObjectNode json = JsonMapper.shared()
                .createObjectNode()
                .put("name", name)
                .put("target", target.text())
                .put("cluster", cluster)
                .put("time", time.toString())
                .put("datastore", datastore)
                .put("writer", writer().id());
        unsaved().forEach(json.putArray("unsavedClaims")::add);
        ArrayNode list = json.putArray("volumes");
        volumes.stream()
                .filter(each -> !each.source().excluded())
                .forEach(each -> list.addObject()
                        .put("claim", each.claim())
                        .put("volume", each.name())
                        .put("node", each.source().node())
                        .put("time", each.time().toString())
                        .put("consistency", each.result().consistency())
                        .put("bytes", each.hasData() ? each.result().bytes() : 0)
                        .put("freezeMillis", each.result().freezeMillis())
                        .put("repository", each.repository())
                        .put("snapshot", each.result().snapshot())
                        .put("error", each.result().error()));
        return json;
    }
}
