package io.kvorum.backups.lost;

import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.storage.BackupTarget;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a host without a cluster restores its site, waits, or may create an empty cluster. Pure.
 *
 * @param knowsCluster true for a spare, whose cluster may only be off. It needs a disk that staff have moved, and it never keeps other hosts waiting.
 */
public record RestoreRules(boolean knowsCluster) {
    /** The time that a disk has to be mounted at boot. */
    private static final Duration MOUNT_WAIT = Duration.ofSeconds(10);

    /** The time that a router has to boot. A new site must also start without its uplink. */
    private static final Duration UPLINK_WAIT = Duration.ofMinutes(5);

    /** The time that the previous servers have to respond, if they were switched on together with this host. */
    private static final Duration BOOT_WAIT = Duration.ofSeconds(20);

    private static final Duration SPARE_WAIT = Duration.ofMinutes(5);

    /** The result of a look into one target. */
    public sealed interface Sighting {}

    /** It has no backup of this site. */
    public record Empty() implements Sighting {}

    public record Unavailable(BackupTarget target, String reason) implements Sighting {}

    /** It has backups of this site, which may be running, or among which only an administrator can choose. */
    public record Doubtful(String awaited) implements Sighting {}

    /** @param isAttached true for a disk of this host */
    public record Found(BackupTarget target, BackupManifest backup, boolean isAttached) implements Sighting {}

    /** The host's next action. */
    public sealed interface Decision {}

    public record Create() implements Decision {}

    /** @param awaited completes "waiting for" */
    public record Wait(String awaited) implements Decision {}

    public record Restore(BackupTarget target, BackupManifest backup) implements Decision {}

    /** @param elapsed the time for which no cluster has responded */
    public Decision decide(List<Sighting> sightings, Duration elapsed) {
        Optional<Found> newest = sightings.stream()
                .flatMap(sighting -> sighting instanceof Found found && (found.isAttached() || !knowsCluster)
                        ? Stream.of(found)
                        : Stream.empty())
                .max(Comparator.comparing(found -> found.backup().time()));
        Optional<String> awaited = sightings.stream()
                .flatMap(sighting -> awaited(sighting, newest.isPresent(), elapsed).stream())
                .findFirst();
        if (awaited.isEmpty() && newest.isPresent() && elapsed.compareTo(knowsCluster ? SPARE_WAIT : BOOT_WAIT) >= 0) {
            return new Restore(newest.get().target(), newest.get().backup());
        }
        if (knowsCluster || (awaited.isEmpty() && newest.isEmpty())) {
            return new Create();
        }
        return new Wait(
                awaited.orElse("the previous servers of this site; if none responds, it restores the site's backup"));
    }

    private static Optional<String> awaited(Sighting sighting, boolean hasBackup, Duration elapsed) {
        return switch (sighting) {
            case Doubtful(String awaited) -> Optional.of(awaited);
            case Unavailable(BackupTarget target, String reason)
            when !hasBackup && elapsed.compareTo(target.isS3() ? UPLINK_WAIT : MOUNT_WAIT) < 0 ->
                Optional.of("the backup target %s, which may have this site's data: %s".formatted(target, reason));
            case Unavailable _, Empty _, Found _ -> Optional.empty();
        };
    }
}
