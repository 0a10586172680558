package io.kvorum.backups;

import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.state.TargetState;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.job.DataPosition;
import io.kvorum.restic.job.VolumeResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the volumes of this server's node whose newest backup outlasts the cluster, so that the uninstall script may delete them. The
 * target {@code peers} does not count, because the other servers may be uninstalled next. Thread-safe.
 */
record ExternalCopies(BackupContext context) {
    /** Returns the name, path and saved position of each volume. */
    List<ObjectNode> find(List<BackupTarget> targets, Consumer<String> progress) throws InterruptedException {
        List<ObjectNode> found = new ArrayList<>();
        if (!context.isTokenKept()) {
            return found;
        }
        for (BackupTarget target : targets) {
            try {
                found.addAll(target.isPeers() ? List.of() : in(target));
            } catch (IOException | RuntimeException e) { // Its volumes count as not saved.
                progress.accept("skipping %s: %s".formatted(target, BackupFailed.describe(e)));
            }
        }
        return found;
    }

    private List<ObjectNode> in(BackupTarget target) throws IOException, InterruptedException {
        List<ObjectNode> found = new ArrayList<>();
        try (BackupCatalogue catalogue = context.open(target)) {
            TargetState state = context.state(target).read();
            Optional<BackupManifest> newest = context.history(catalogue).line().stream()
                    .findFirst()
                    .filter(_ -> state.mark().equals(catalogue.keys().mark()));
            for (SavedVolume volume : newest.map(BackupManifest::volumes).orElse(List.of())) {
                VolumeResult result = volume.result();
                DataPosition position = result.position();
                if (position != null
                        && volume.source().node().equals(context.server().name())
                        && result.error().isEmpty()
                        && !result.consistency().equals(VolumeResult.LIVE)
                        && !state.damaged().contains(volume.repository())
                        && catalogue.locate(volume).isPresent()) {
                    found.add(JsonMapper.shared()
                            .createObjectNode()
                            .put("name", volume.name())
                            .put("position", JsonMapper.shared().writeValueAsString(position))
                            .put("path", volume.source().volume().path()));
                }
            }
        }
        return found;
    }
}
