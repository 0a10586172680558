package io.kvorum.backups.restore;

import io.kvorum.backups.kept.KeptData;
import io.kvorum.backups.kept.KeptVolume;
import io.kvorum.backups.kept.PendingDeletions;
import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/** Plans the restore of claims from the data that their nodes keep. Used for one order. */
public final class KeptPlanner {
    private final RestoreOrder order;
    private final KeptData kept;
    private final SiteInventory site;
    private final VolumeObjects objects;
    private final Consumer<String> notes;
    private final List<KeptVolume> entries = new ArrayList<>();
    private final List<KeptVolume> selected = new ArrayList<>();

    public KeptPlanner(RestoreOrder order, KeptData kept, ClusterApi api, Consumer<String> notes) {
        this.order = order;
        this.kept = kept;
        this.site = kept.site();
        this.objects = new VolumeObjects(api);
        this.notes = notes;
    }

    /** Lists the claims' kept data, unless the order names a backup. Without this call, only backups are restored. */
    public void search() throws IOException, InterruptedException {
        if (!order.backup().isEmpty() && !KeptVolume.isId(order.backup())) {
            return;
        }
        for (String claim : order.claims()) {
            for (String volume : new PendingDeletions(objects.api(), claim).await()) {
                notes.accept("note: the volume %s of %s is not deleted yet, and may have newer data"
                        .formatted(volume, claim));
            }
            KeptData.Listing listing = kept.list(claim);
            listing.problems().forEach(problem -> notes.accept("note: " + problem));
            listing.entries().stream().filter(KeptVolume::isRestorable).forEach(entries::add);
        }
    }

    /** Keeps the selected entries from giving way, for example to the volumes into which they are restored. */
    public void hold() {
        selected.forEach(kept::hold);
    }

    /** Returns empty if the claim is to be restored from its backup. */
    Optional<RestoreRequest> plan(String claim, Optional<CopySelector.Copy> backup) throws IOException {
        List<KeptVolume> own = entries.stream()
                .filter(each -> each.item().origin().subject().equals(claim))
                .toList();
        Optional<KeptVolume> entry = KeptVolume.isId(order.backup())
                ? Optional.of(own.stream()
                        .filter(each -> each.id().equals(order.backup()))
                        .findFirst()
                        .orElseThrow(() ->
                                new BackupFailed("no reachable node keeps %s for %s; see k3s backup list --deleted"
                                        .formatted(order.backup(), claim))))
                : new KeptSelector(claim, own, boundVolume(objects.findClaim(claim), claim), notes).select(backup);
        if (entry.isEmpty()) {
            if (!own.isEmpty()) {
                notes.accept("note: %s also has kept data, such as %s"
                        .formatted(claim, own.getFirst().summary()));
            }
            return Optional.empty();
        }
        selected.add(entry.get());
        return Optional.of(request(entry.get(), claim));
    }

    private RestoreRequest request(KeptVolume entry, String claim) throws IOException {
        if (!order.toNode().isEmpty() && !order.toNode().equals(entry.node())) {
            throw new BackupFailed(
                    "%s can be restored only on its node; omit --to-node, or name a backup".formatted(entry.summary()));
        }
        String wanted = order.toClaim().isEmpty() ? claim : order.toClaim();
        Optional<ObjectNode> existing = objects.findClaim(wanted);
        boolean createsClaim = existing.isEmpty();
        LocalVolume destination;
        if (existing.filter(each -> !volumeName(each).isEmpty()).isPresent()) {
            destination = boundVolume(existing, wanted)
                    .orElseThrow(() -> new BackupFailed(
                            "the claim %s has no local-path or replicated volume; restore under another name with --to-claim"
                                    .formatted(wanted)));
            checkReplacement(entry, destination, existing.orElseThrow());
            // Such a volume cannot follow the data to its node, so the claim gets a new one.
            if (!destination.node().equals(entry.node())
                    && (destination.hasCopies() || destination.volume().isStatic())) {
                LocalVolume model = destination.hasCopies() ? destination : entry.source();
                destination = VolumeObjects.newVolume(model, wanted, existing)
                        .withClaim(destination.claimLabels(), destination.claimAnnotations(), false)
                        .on(entry.node());
                createsClaim = true;
            }
        } else {
            destination = VolumeObjects.newVolume(entry.source(), wanted, existing);
            if (existing.isEmpty()) {
                objects.checkClaimCreation(destination, claim);
            }
        }
        return RestoreRequest.of(
                        RestoreRequest.Source.of(entry),
                        destination,
                        entry.node(),
                        RestoreRequest.Options.ofCommand(
                                order.replace() ? NodeJob.Existing.REPLACE : NodeJob.Existing.REJECT, createsClaim))
                .withDataOf(entry.source());
    }

    private void checkReplacement(KeptVolume entry, LocalVolume volume, ObjectNode claim) throws IOException {
        String name = volume.volume().claimKey();
        boolean isElsewhere =
                !volume.node().equals(entry.node()) && !volume.volume().isShared();
        if (claim.path("metadata").has("deletionTimestamp")) {
            throw new BackupFailed("the claim %s is being deleted; delete the pods that use it first".formatted(name));
        }
        if (volume.volume().isShared()
                && !objects.podsElsewhere(volume, entry.node()).isEmpty()) {
            throw new BackupFailed("pods on other nodes than %s use %s; stop them first".formatted(entry.node(), name));
        }
        if (isElsewhere && !order.replace()) {
            throw new BackupFailed("%s has a new volume on %s; add --replace to use the kept data instead"
                    .formatted(name, volume.node()));
        }
    }

    /** A claim's owner can name any volume, so the volume must name the claim too. */
    private Optional<LocalVolume> boundVolume(Optional<ObjectNode> claim, String key) throws IOException {
        String name = claim.map(KeptPlanner::volumeName).orElse("");
        return site.volumes().stream()
                .filter(each -> each.volume().name().equals(name)
                        && each.volume().claimKey().equals(key))
                .findFirst();
    }

    private static String volumeName(ObjectNode claim) {
        return claim.at("/spec/volumeName").asString("");
    }
}
