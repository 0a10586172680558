package io.kvorum.backups.storage;

import io.kvorum.files.Directories;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.Restic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * The reachable locations of a target, sorted by server, for one operation. Reads use all of them. Thread-safe.
 *
 * @param scratch a private directory that is deleted at the end
 * @param release closes the connections to the target
 */
public record OpenTarget(BackupTarget target, List<Location> locations, Path programs, Path scratch, Runnable release)
        implements AutoCloseable {
    public Restic restic(Location location, String repository, String password) {
        return new Restic(programs, scratch, location.repository(repository), password);
    }

    /** Returns those of the servers that store a part of this target, but have not responded. */
    public List<String> absentOf(List<String> servers) {
        return servers.stream()
                .filter(server -> target.isPeers()
                        && locations.stream().noneMatch(each -> each.server().equals(server)))
                .toList();
    }

    /** Returns the locations that get the cluster's data: all peers, or else the first writable one. */
    public List<Location> writable() {
        List<Location> writable =
                locations.stream().filter(each -> each.problem().isEmpty()).toList();
        if (writable.isEmpty()) {
            throw new BackupFailed(locations.getFirst().problem());
        }
        return target.isPeers() ? writable : writable.subList(0, 1);
    }

    /**
     * Selects the location for a volume. Of the other peers, it prefers one without a copy of the volume, then one that has the repository,
     * and then the next by name. Without another peer, it selects the node's own disk.
     *
     * @param nodes the node that saves the volume, followed by any other that has a copy
     */
    public Location locationFor(List<String> nodes, String repository, List<Location> usable) throws IOException {
        String node = nodes.getFirst();
        List<Location> others = usable.stream()
                .filter(each -> !target.isPeers() || !each.server().equals(node))
                .sorted(Comparator.comparing(each -> each.server().compareTo(node) < 0))
                .toList();
        List<Location> withoutCopy =
                others.stream().filter(each -> !nodes.contains(each.server())).toList();
        List<Location> candidates = !withoutCopy.isEmpty() ? withoutCopy : !others.isEmpty() ? others : usable;
        for (Location each : candidates) {
            if (each.has(repository + "/config")) {
                return each;
            }
        }
        return candidates.getFirst();
    }

    @Override
    public void close() throws IOException {
        release.run();
        Directories.delete(scratch);
    }
}
