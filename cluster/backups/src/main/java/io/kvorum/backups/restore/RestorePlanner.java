package io.kvorum.backups.restore;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.databind.node.ObjectNode;

/** Turns a {@link RestoreOrder} into requests, without changing anything. Used once. */
public final class RestorePlanner {
    /** @param problems the volumes of the node that cannot be restored */
    public record Plan(List<RestoreRequest> requests, List<String> problems, List<String> notes) {}

    private final RestoreOrder order;
    private final RestoreSources sources;
    private final Plan plan = new Plan(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    /** The new node for the volumes of an absent one. They stay together, because a pod may use several. */
    private final Map<String, String> successors = new HashMap<>();

    private final SiteInventory site;
    private final VolumeObjects objects;
    private final KeptPlanner kept;

    public RestorePlanner(
            RestoreOrder order, RestoreSources sources, SiteInventory site, ClusterApi api, KeptPlanner kept) {
        this.kept = kept;
        this.order = order;
        this.sources = sources;
        this.site = site;
        this.objects = new VolumeObjects(api);
    }

    public Plan plan() throws IOException {

        for (String claim : order.claims()) {
            plan.requests().add(forClaim(claim));
        }
        for (LocalVolume volume : site.volumes()) {
            if (!order.node().isEmpty()
                    && volume.node().equals(order.node())
                    && !volume.volume().isShared()) {
                addVolumeOfNode(volume);
            }
        }
        if (plan.requests().isEmpty() && plan.problems().isEmpty()) {
            throw new BackupFailed("node %s has no local-path volumes; if their claims were deleted, use --claim"
                    .formatted(order.node()));
        }
        return plan;
    }

    private void addVolumeOfNode(LocalVolume volume) throws IOException {
        Optional<CopySelector.Copy> found =
                select(saved -> saved.name().equals(volume.volume().name()));
        if (found.isPresent() && !found.get().alternatives().isEmpty()) {
            plan.problems().add(found.get().ambiguity());
        } else if (found.isPresent()) {
            plan.requests()
                    .add(intoExisting(found.get().source(), volume)
                            .withDataOf(found.get().saved().source()));
        } else if (volume.excluded()) {
            plan.requests()
                    .add(intoExisting(
                            new RestoreRequest.Source(
                                    sources.available().getFirst().target().text(), "", "", Instant.EPOCH, "", 0),
                            volume));
        } else {
            plan.problems().add(missing(volume.volume().claimKey()));
        }
    }

    private RestoreRequest forClaim(String claim) throws IOException {
        Optional<CopySelector.Copy> backup = select(saved -> saved.claim().equals(claim));
        Optional<RestoreRequest> ofKeptData = kept.plan(claim, backup);
        if (ofKeptData.isPresent()) {
            return ofKeptData.get();
        }
        CopySelector.Copy found = backup.orElseThrow(() -> new BackupFailed(missing(claim)));
        return fromBackup(claim, found).withDataOf(found.saved().source());
    }

    private RestoreRequest fromBackup(String claim, CopySelector.Copy found) throws IOException {
        if (!found.alternatives().isEmpty()) {
            throw new BackupFailed(found.ambiguity());
        }
        String wanted = order.toClaim().isEmpty() ? claim : order.toClaim();
        Optional<ObjectNode> existing = objects.findClaim(wanted);
        String bound =
                existing.map(each -> each.at("/spec/volumeName").asString("")).orElse("");
        if (bound.isEmpty()) {
            LocalVolume created = VolumeObjects.newVolume(found.saved().source(), wanted, existing);
            if (existing.isEmpty()) {
                objects.checkClaimCreation(created, claim);
            }
            return RestoreRequest.of(
                    found.source(),
                    created,
                    node(created, true),
                    RestoreRequest.Options.ofCommand(NodeJob.Existing.REJECT, existing.isEmpty()));
        }
        // A claim's owner can name any volume, so the volume must name the claim too.
        return intoExisting(
                found.source(),
                site.volumes().stream()
                        .filter(each -> each.volume().name().equals(bound)
                                && each.volume().claimKey().equals(wanted))
                        .findFirst()
                        .orElseThrow(() -> new BackupFailed(
                                "the claim %s has no local-path or replicated volume; restore under another name with --to-claim"
                                        .formatted(wanted))));
    }

    private RestoreRequest intoExisting(RestoreRequest.Source source, LocalVolume volume) throws IOException {
        String node = node(volume, false);
        String claim = volume.volume().claimKey();
        if (volume.volume().isShared() && !objects.podsElsewhere(volume, node).isEmpty()) {
            throw new BackupFailed("pods on several nodes use %s; stop them first".formatted(claim));
        }
        if (!order.replace() && !node.equals(volume.node()) && site.isReady(volume.node())) {
            throw new BackupFailed("%s has data on %s, which is Ready; add --replace to use the backup instead"
                    .formatted(claim, volume.node()));
        }
        NodeJob.Existing existing = source.consistency().isEmpty()
                ? NodeJob.Existing.KEEP
                : order.replace() ? NodeJob.Existing.REPLACE : NodeJob.Existing.REJECT;
        return RestoreRequest.of(source, volume, node, RestoreRequest.Options.ofCommand(existing, false));
    }

    /** @param isNew true if the volume's node is only that of its backup */
    private String node(LocalVolume volume, boolean isNew) throws IOException {
        String wanted = order.toNode().isEmpty() ? volume.node() : order.toNode();
        if (site.isReady(wanted)) {
            return wanted;
        }
        if (!order.toNode().isEmpty() && site.node(wanted).isEmpty()) {
            throw new BackupFailed("--to-node: there is no node named " + wanted);
        }
        // A node that is only down may return with newer data.
        boolean mayMove = isNew
                || !order.node().isEmpty()
                || volume.volume().isShared()
                || site.node(wanted).isEmpty();
        if (order.toNode().isEmpty() && mayMove && !successors.containsKey(wanted)) {
            site.nodeFor(List.of(volume), List.of(), NodePreference.read(objects.api(), volume, site.volumes()))
                    .ifPresent(node -> successors.put(wanted, node));
        }
        return Optional.ofNullable(mayMove ? successors.get(wanted) : null)
                .orElseThrow(() ->
                        new BackupFailed("node %s is not Ready; select another with --to-node".formatted(wanted)));
    }

    private Optional<CopySelector.Copy> select(Predicate<SavedVolume> matches) throws IOException {
        return new CopySelector(sources.available(), order.backup(), plan.notes()::add).select(matches);
    }

    private String missing(String claim) {
        return sources.missing(claim, order.backup());
    }
}
