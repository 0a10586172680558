package io.kvorum.backups;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.backups.state.Placements;
import io.kvorum.backups.state.TargetState;
import io.kvorum.backups.storage.BackupTarget;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the volumes without a copy on another device, and the targets that can give them one before the next scheduled time. Pure.
 *
 * @param hosts all servers and nodes by name, each with the host that holds the name
 * @param readyServers the servers whose Node is Ready, or that have none
 */
record SecondCopies(List<Target> targets, Map<String, String> hosts, Set<String> readyServers, boolean isScheduled) {
    /** A new volume's application gets this time to write its first data. */
    static final Duration SETTLING = Duration.ofMinutes(1);
    /** The number of attempts that outlasts the restart of a host; with the pauses between them, they take 15 minutes. */
    static final int PERSISTENT = 3;

    /** Bounds the backups that a stream of new claims causes. */
    private static final Duration MIN_INTERVAL = Duration.ofMinutes(1);

    /** @param counts false if the target's backups would be unreadable after the loss of the site */
    record Target(BackupTarget target, TargetState state, Placements placements, boolean counts) {}

    /** The reason why a volume has no second copy. */
    enum Reason {
        NO_SPACE(
                "The servers' disks have no space for the backups of these volumes: %s.",
                "Add a backup-target, free disk space, or release the backups of deleted claims with `k3s backup confirm-loss`. To let backups use more than a quarter of each disk, add peers to backup-target."),
        FAILING(
                "These volumes have no copy on another device, because their backups fail: %s.",
                "Correct the cause. The servers retry; `k3s backup save` tries at once."),
        TOKEN(
                "The only other copies of these volumes need a token that may exist only at the site: %s.",
                "Store server/token away from the site, and run `k3s backup confirm-token` with that copy in K3S_TOKEN."),
        SAME_DEVICE(
                "These volumes have no copy on another device, because their backups are on their own disk: %s.",
                "Add or start another server, or set backup-target to another disk or a bucket; see docs/operating/backups.md."),
        NO_PEER(
                "These volumes have no copy on another device, and no other server can store one: %s.",
                "Add or start another server, or set backup-target to another disk or a bucket; see docs/operating/backups.md. Until then, their backups go to their own server."),
        PENDING(
                "These volumes wait for their first copy on another device: %s.",
                "It starts within minutes, or when all nodes are upgraded; `k3s backup save` starts it at once."),
        OFF(
                "Volumes without a backup lose their data if their disk fails: %s.",
                "Remove backup-disable-default and backup-disable-schedule, or run `k3s backup save`. If a claim needs no backup, annotate it with kvorum.io/backup=false.");

        final String message;
        final String action;

        Reason(String message, String action) {
            this.message = message;
            this.action = action;
        }

        /** Returns the name in the status. */
        String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * A volume's lack of a second copy.
     *
     * @param detail empty if the reason says all
     * @param isLasting false if it ends by itself, or if the site has chosen it
     */
    record Gap(Reason reason, String detail, boolean isLasting) {}

    /** Reads this server's replica, which needs no quorum. */
    static SecondCopies of(BackupContext context) throws IOException {
        List<Target> targets = new ArrayList<>();
        for (BackupTarget target : context.settings().targets()) {
            targets.add(new Target(
                    target,
                    context.state(target).peek(),
                    context.placements(target).peek(),
                    !context.lacksToken(target)));
        }
        Set<String> ready = new TreeSet<>(context.server().serverNames().get());
        Set<String> hosts = new HashSet<>(ready);
        hosts.add(context.server().name());
        for (SiteInventory.SiteNode node : context.site().nodes()) {
            hosts.add(node.name());
            if (!node.isReady()) {
                ready.remove(node.name());
            }
        }
        return new SecondCopies(
                targets,
                hosts.stream()
                        .collect(Collectors.toMap(name -> name, context.server().holders())),
                ready,
                !context.settings().cron().isEmpty());
    }

    static boolean hasSettled(LocalVolume volume, Instant now) {
        return Duration.between(volume.created(), now).abs().compareTo(SETTLING) >= 0;
    }

    Optional<Gap> gapOf(LocalVolume volume) {
        String name = volume.volume().name();
        List<Target> apart = targets.stream()
                .filter(each ->
                        isApart(each, volume) && !each.placements().misfits().containsKey(name))
                .toList();
        if (apart.stream().anyMatch(Target::counts)
                || (volume.hasCopies() && SiteInventory.nodesOf(volume).size() > 1)) {
            return Optional.empty();
        }
        return lackOfSpace(volume, true)
                .or(() -> apart.stream()
                        .map(_ -> new Gap(Reason.TOKEN, "", false))
                        .findFirst())
                .or(() -> failure(volume))
                .or(() -> Optional.of(withoutFailure(volume)));
    }

    Optional<Gap> lackOfSpace(LocalVolume volume, boolean isLasting) {
        return targets.stream()
                .flatMap(each -> Optional.ofNullable(
                        each.placements().misfits().get(volume.volume().name()))
                        .stream())
                .map(misfit -> new Gap(Reason.NO_SPACE, misfit.describe(), isLasting))
                .findFirst();
    }

    private Optional<Gap> failure(LocalVolume volume) {
        return targets.stream()
                .filter(each -> !isOnSameDevice(each, volume))
                .filter(each -> each.state().backup().failures() > 0
                        && !each.state().backup().time().isBefore(volume.created()))
                .map(each -> new Gap(
                        Reason.FAILING,
                        each.target().text(),
                        each.state().backup().failures() >= PERSISTENT))
                .findFirst();
    }

    private Gap withoutFailure(LocalVolume volume) {
        List<Target> same =
                targets.stream().filter(each -> isOnSameDevice(each, volume)).toList();
        int misses = same.stream().mapToInt(each -> misses(each, volume)).max().orElse(0);
        boolean mayGetOne = isScheduled
                && targets.stream()
                        .anyMatch(each -> each.target().isPeers()
                                ? hasOtherServer(volume) && (misses == 0 || !same.contains(each))
                                : !same.contains(each));
        if (mayGetOne) {
            return new Gap(Reason.PENDING, "", false);
        }
        if (isScheduled
                && same.isEmpty()
                && targets.stream().anyMatch(each -> each.target().isPeers())) {
            return new Gap(Reason.NO_PEER, "", false);
        }
        return same.isEmpty() ? new Gap(Reason.OFF, "", false) : new Gap(Reason.SAME_DEVICE, "", misses >= PERSISTENT);
    }

    /** Returns true if a backup to the target could give a volume its first copy there, or move that copy to another server. */
    boolean isDue(BackupTarget wanted, List<LocalVolume> volumes, Instant now) {
        return targets.stream()
                .filter(each ->
                        each.target().equals(wanted) && each.state().backup().isOlderThan(MIN_INTERVAL, now))
                .anyMatch(each -> volumes.stream().anyMatch(volume -> isDue(each, volume, now)));
    }

    private boolean isDue(Target target, LocalVolume volume, Instant now) {
        TargetState.Attempt last = target.state().backup();
        if (volume.excluded()
                || !hasSettled(volume, now)
                || isApart(target, volume)
                || target.placements().misfits().containsKey(volume.volume().name())) {
            return false;
        }
        if (last.failures() > 0) { // The schedule repeats the backup for all volumes that it has tried.
            return volume.created().isAfter(last.time().minus(SETTLING))
                    && volume.created().isBefore(now);
        }
        int misses = misses(target, volume);
        return !isOnSameDevice(target, volume)
                || (target.target().isPeers()
                        && hasOtherServer(volume)
                        && (misses == 0 || last.isOlderThan(BackupSchedule.RETRY.after(misses), now)));
    }

    boolean hasOtherServer(LocalVolume volume) {
        return readyServers.stream().anyMatch(server -> !server.equals(volume.node()));
    }

    /** A backup without a placement is from a release that stored none beside its volume. */
    private boolean isApart(Target target, LocalVolume volume) {
        return target.state().volumes().containsKey(volume.volume().name())
                && placement(target, volume)
                        .map(found -> found.isApartOn(volume.node())
                                && (!target.target().isPeers() || found.holder().equals(hosts.get(found.server()))))
                        .orElse(true);
    }

    private static boolean isOnSameDevice(Target target, LocalVolume volume) {
        return target.state().volumes().containsKey(volume.volume().name())
                && placement(target, volume)
                        .filter(found -> !found.isApartOn(volume.node()))
                        .isPresent();
    }

    private static int misses(Target target, LocalVolume volume) {
        return placement(target, volume).map(Placements.Placement::misses).orElse(0);
    }

    private static Optional<Placements.Placement> placement(Target target, LocalVolume volume) {
        return Optional.ofNullable(
                target.placements().stored().get(volume.volume().name()));
    }
}
