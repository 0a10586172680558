package io.kvorum.backups;

import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupManifest;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * The arguments of {@code k3s backup list}.
 *
 * @param name selects one backup, hidden or not; empty for all
 * @param ofHidden true for the hidden backups instead of the others
 */
public record BackupListing(String name, boolean ofHidden) {
    /** Returns the backups, oldest first. */
    List<BackupManifest> select(BackupCatalogue catalogue, Collection<BackupManifest> hidden, Consumer<String> notes) {
        if (!name.isEmpty()) {
            return catalogue.named(name).stream().toList();
        }
        if (!ofHidden && !hidden.isEmpty()) {
            notes.accept(
                    "note: %s also has pruned backups (%d) that can still be restored; see k3s backup list --hidden"
                            .formatted(catalogue.target().target(), hidden.size()));
        }
        return catalogue.backups().reversed().stream()
                .filter(each -> hidden.contains(each) == ofHidden)
                .toList();
    }
}
