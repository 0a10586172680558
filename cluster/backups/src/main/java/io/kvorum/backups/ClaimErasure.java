package io.kvorum.backups;

import io.kvorum.backups.kept.KeptData;
import io.kvorum.backups.kept.KeptVolume;
import io.kvorum.backups.kept.PendingDeletions;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.state.ClusterLock;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.restic.BackupFailed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/** Runs {@code k3s backup erase}. It never changes a volume that a claim uses. Used once. */
record ClaimErasure(BackupContext context, KeptData kept, ClusterLock lock, Consumer<String> progress) {
    /** The result has the erased entries, and as notes the data of the claims that remains. */
    ObjectNode run(List<String> claims, boolean erasesBackups, boolean isDryRun)
            throws IOException, InterruptedException {
        List<ObjectNode> erased = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (String claim : claims) {
            var pending = new PendingDeletions(context.server().api(), claim);
            if (!isDryRun && !pending.optOut().isEmpty()) {
                pending.await()
                        .forEach(volume ->
                                problems.add("the volume %s is not deleted yet; it is erased when its node responds"
                                        .formatted(volume)));
            }
            KeptData.Listing listing = isDryRun ? kept.list(claim) : kept.erase(claim);
            listing.entries().stream().map(KeptVolume::describe).forEach(erased::add);
            listing.problems().forEach(problem -> problems.add(problem + "; run the command again later"));
            if (context.site().volumes().stream()
                    .anyMatch(each -> each.volume().claimKey().equals(claim))) {
                notes.add("%s still has a volume, which is not erased.".formatted(claim));
            }
            for (BackupTarget target : context.targetsInUse()) {
                try {
                    notes.addAll(
                            erasesBackups && !isDryRun
                                    ? eraseBackups(claim, target, problems)
                                    : countBackups(claim, target, erasesBackups));
                } catch (IOException | RuntimeException e) { // The other targets continue.
                    (erasesBackups ? problems : notes)
                            .add("%s may have backups of %s: %s".formatted(target, claim, BackupFailed.describe(e)));
                }
            }
        }
        ObjectNode result = BackupEndpoint.result("deleted", erased, problems);
        notes.forEach(result.putArray("notes")::add);
        return result;
    }

    private List<String> countBackups(String claim, BackupTarget target, boolean erases)
            throws IOException, InterruptedException {
        try (BackupCatalogue catalogue = context.open(target)) {
            int count =
                    new Pruning(context, catalogue, progress).backupsWith(claim).size();
            return count == 0
                    ? List.of()
                    : List.of("%d backups in %s have data of %s%s."
                            .formatted(
                                    count,
                                    target,
                                    claim,
                                    erases ? ", which would be erased" : "; add --backups to erase that too"));
        }
    }

    private List<String> eraseBackups(String claim, BackupTarget target, List<String> problems)
            throws InterruptedException {
        BackupOperations.Outcome outcome =
                lock.call(progress, () -> new BackupOperations(context, target, progress).erase(claim));
        outcome.problems().forEach(problem -> problems.add(target + ": " + problem));
        return outcome.backups().isEmpty()
                ? List.of()
                : List.of("The data of %s was erased from %d backups in %s."
                        .formatted(claim, outcome.backups().size(), target));
    }
}
