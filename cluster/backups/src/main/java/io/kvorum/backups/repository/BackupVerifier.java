package io.kvorum.backups.repository;

import io.kvorum.backups.storage.Location;
import io.kvorum.restic.Restic;
import io.kvorum.restic.ResticFailed;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Checks the structure of the repositories of one backup, and reads and decrypts a part of their data, with only the token. Not thread-safe. */
public final class BackupVerifier {
    /** @param damaged the volume repositories that must not get further backups, which would reuse their damaged data */
    public record Report(List<String> problems, List<String> damaged) {}

    private final BackupCatalogue catalogue;
    private final DataPart part;
    private final Consumer<String> progress;
    private final Report report = new Report(new ArrayList<>(), new ArrayList<>());

    public BackupVerifier(BackupCatalogue catalogue, DataPart part, Consumer<String> progress) {
        this.part = part;
        this.catalogue = catalogue.withTokenOnly();
        this.progress = progress;
    }

    public Report verify(BackupManifest backup) throws IOException, InterruptedException {
        report.problems().addAll(catalogue.problems());
        progress.accept("verifying the cluster data of " + backup.name());
        for (BackupCatalogue.Copy copy : catalogue.copiesOf(backup)) {
            verify(copy.repository());
        }
        try {
            if (backup.datastore() && part.number() == 1) {
                var _ = SnapshotCatalogue.inspect(catalogue.extract(backup).resolve(ClusterRepository.SNAPSHOT));
            }
        } catch (ResticFailed | SnapshotDamaged e) {
            report.problems().add("the cluster data is damaged: " + e.getMessage());
        }
        for (SavedVolume volume : backup.volumes()) {
            if (!volume.source().excluded()) {
                verify(volume, backup);
            }
        }
        return report;
    }

    /** Returns the problem of a volume without a copy. */
    public static String noData(SavedVolume volume) {
        return "%s has no data in the target, or the server that stores it is down".formatted(volume.claim());
    }

    private void verify(ClusterRepository repository) throws IOException, InterruptedException {
        try {
            repository.run(UnaryOperator.identity(), "check", part.option(), "--no-lock");
        } catch (ResticFailed e) {
            String server = repository.location().server();
            report.problems()
                    .add("the repository cluster%s failed the check: %s"
                            .formatted(server.isEmpty() ? "" : " on " + server, e.getMessage()));
        }
    }

    private void verify(SavedVolume volume, BackupManifest backup) throws IOException, InterruptedException {
        // If this backup lacks the volume, a restore would use an earlier one.
        BackupManifest source = BackupRetention.newestWith(
                        BackupHistory.until(catalogue.backups(), backup).line(), volume.name(), SavedVolume::hasData)
                .orElse(backup);
        SavedVolume saved = source.volume(volume.name()).orElseThrow();
        Optional<Location> location = catalogue.locate(saved);
        if (location.isEmpty()) {
            report.problems().add(noData(saved));
            return;
        }
        try {
            Restic restic = catalogue.target().restic(location.get(), saved.repository(), saved.password());
            restic.withFiles(new UploadLog(restic.files())
                            .asOf(source.sequence(), saved.result().snapshot()))
                    .command("check", part.option(), "--no-lock")
                    .checking(() -> progress.accept("verifying " + saved.claim()))
                    .run();
        } catch (ResticFailed e) {
            report.problems().add("%s failed the check: %s".formatted(saved.claim(), e.getMessage()));
            if (e.isAboutRepository()) {
                report.damaged().add(saved.repository());
            }
        }
    }
}
