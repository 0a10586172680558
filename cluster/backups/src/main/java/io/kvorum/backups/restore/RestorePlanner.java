package io.kvorum.backups.restore;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.databind.node.ObjectNode;

/** Turns a {@link RestoreOrder} into requests, without changing anything. Not thread-safe. */
public final class RestorePlanner {
    /** @param problems the volumes of the node that cannot be restored */
    public record Plan(List<RestoreRequest> requests, List<String> problems) {}

    private record Candidate(RestoreRequest.Source source, SavedVolume saved) {}

    private final RestoreOrder order;
    private final List<BackupCatalogue> catalogues;
    private final String cluster;
    private final SiteInventory site;
    private final VolumeObjects objects;

    public RestorePlanner(
            RestoreOrder order, List<BackupCatalogue> catalogues, String cluster, SiteInventory site, ClusterApi api) {
        this.order = order;
        this.catalogues = catalogues;
        this.cluster = cluster;
        this.site = site;
        this.objects = new VolumeObjects(api);
    }

    public Plan plan() throws IOException {
        var plan = new Plan(new ArrayList<>(), new ArrayList<>());
        for (String claim : order.claims()) {
            plan.requests().add(forClaim(claim));
        }
        for (LocalVolume volume : site.volumes()) {
            if (!order.node().isEmpty()
                    && volume.node().equals(order.node())
                    && !volume.volume().isShared()) {
                addVolumeOfNode(volume, plan);
            }
        }
        if (plan.requests().isEmpty() && plan.problems().isEmpty()) {
            throw new BackupFailed("node %s has no local-path volumes; if their claims were deleted, use --claim"
                    .formatted(order.node()));
        }
        return plan;
    }

    private void addVolumeOfNode(LocalVolume volume, Plan plan) throws IOException {
        Optional<Candidate> found =
                select(saved -> saved.name().equals(volume.volume().name()));
        if (found.isPresent()) {
            plan.requests().add(intoExisting(found.get().source(), volume));
        } else if (volume.excluded()) {
            plan.requests()
                    .add(intoExisting(
                            new RestoreRequest.Source(
                                    catalogues.getFirst().target().target().text(), "", "", Instant.EPOCH, "", 0),
                            volume));
        } else {
            plan.problems().add(missing(volume.volume().claimKey()));
        }
    }

    private RestoreRequest forClaim(String claim) throws IOException {
        Candidate found =
                select(saved -> saved.claim().equals(claim)).orElseThrow(() -> new BackupFailed(missing(claim)));
        String wanted = order.toClaim().isEmpty() ? claim : order.toClaim();
        Optional<ObjectNode> existing = objects.findClaim(wanted);
        String bound =
                existing.map(each -> each.at("/spec/volumeName").asString("")).orElse("");
        if (bound.isEmpty()) {
            LocalVolume created = VolumeObjects.newVolume(found.saved().source(), wanted, existing);
            if (existing.isEmpty()) {
                objects.checkClaimCreation(created);
            }
            return RestoreRequest.of(
                    found.source(),
                    created,
                    node(created),
                    new RestoreRequest.Options(NodeJob.Existing.REJECT, existing.isEmpty(), false));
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
        String node = node(volume);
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
        return RestoreRequest.of(source, volume, node, new RestoreRequest.Options(existing, false, false));
    }

    private String node(LocalVolume volume) throws IOException {
        String wanted = order.toNode().isEmpty() ? volume.node() : order.toNode();
        if (site.isReady(wanted)) {
            return wanted;
        }
        return site.nodeFor(List.of(volume), List.of())
                .filter(_ -> order.toNode().isEmpty() && !order.node().isEmpty())
                .orElseThrow(() ->
                        new BackupFailed("node %s is not Ready; select another with --to-node".formatted(wanted)));
    }

    /** Selects the newest reachable copy, and prefers a consistent one. Within a target, the order does not depend on clocks. */
    private Optional<Candidate> select(Predicate<SavedVolume> matches) throws IOException {
        for (Predicate<SavedVolume> wanted : List.of(matches.and(SavedVolume::hasGoodData), matches)) {
            List<Candidate> found = new ArrayList<>();
            for (BackupCatalogue catalogue : catalogues) {
                newest(catalogue, wanted).ifPresent(found::add);
            }
            if (!found.isEmpty()) {
                return found.stream()
                        .max(Comparator.comparing(each -> each.saved().time()));
            }
        }
        return Optional.empty();
    }

    private Optional<Candidate> newest(BackupCatalogue catalogue, Predicate<SavedVolume> wanted) throws IOException {
        for (BackupManifest backup : order.backup().isEmpty()
                ? catalogue.backupsOf(cluster)
                : catalogue.named(order.backup()).stream().toList()) {
            // A retained volume may name the same claim as its successor.
            for (SavedVolume saved : backup.volumes().stream()
                    .filter(wanted)
                    .sorted(Comparator.comparing(
                                    (SavedVolume each) -> each.source().created())
                            .reversed())
                    .limit(1)
                    .toList()) {
                if (catalogue.locate(saved).isPresent()) {
                    return Optional.of(new Candidate(
                            RestoreRequest.Source.of(catalogue.target().target(), backup, saved), saved));
                }
            }
        }
        return Optional.empty();
    }

    private String missing(String claim) {
        return "no reachable backup%s has data of %s; see k3s backup list"
                .formatted(order.backup().isEmpty() ? "" : " named " + order.backup(), claim);
    }
}
