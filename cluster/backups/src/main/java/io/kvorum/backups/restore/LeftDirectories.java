package io.kvorum.backups.restore;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.NodeJobs;
import io.kvorum.backups.state.BackupRecords;
import io.kvorum.membership.SharedRecord;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import io.kvorum.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The directories of the volumes that a restore has moved to another node, newest first. They may have newer data than the backup. */
public record LeftDirectories(List<Entry> entries) {
    private static final int MAX_ENTRIES = 200;

    /** @param hasData true once the node has returned with data in the directory */
    public record Entry(String node, NodeJob.Volume volume, boolean hasData) {}

    public static SharedRecord<LeftDirectories> in(Store store) {
        return BackupRecords.of(store, "left-directories", LeftDirectories.class, new LeftDirectories(List.of()));
    }

    static void record(Store store, RestoreRequest request) {
        LocalVolume moved = request.destination();
        if (moved.hasCopies()
                || moved.volume().isShared()
                || request.options().createsClaim()
                || moved.node().equals(request.node())) {
            return;
        }
        List<String> nodes = List.of(moved.node(), request.node());
        in(store)
                .update(left -> new LeftDirectories(Stream.concat(
                                Stream.of(new Entry(moved.node(), moved.volume(), false)),
                                left.entries.stream()
                                        .filter(each -> !each.volume.name().equals(request.volume())
                                                || !nodes.contains(each.node)))
                        .limit(MAX_ENTRIES)
                        .toList()));
    }

    List<String> nodes() {
        return entries.stream().map(Entry::node).distinct().toList();
    }

    List<NodeJobs.Assignment> assignments(String node) {
        return entries.stream()
                .filter(each -> each.node.equals(node))
                .map(each -> new NodeJobs.Assignment(new NodeJob.Item(each.volume, "", null), null))
                .toList();
    }

    /** Forgets the directories that the node no longer has. */
    LeftDirectories inspected(String node, List<VolumeResult> results) {
        List<Entry> remaining = new ArrayList<>();
        for (Entry entry : entries) {
            Optional<VolumeResult> result = results.stream()
                    .filter(each -> entry.node.equals(node)
                            && each.volume().equals(entry.volume.name())
                            && each.error().isEmpty())
                    .findFirst();
            if (result.isEmpty()) {
                remaining.add(entry);
            } else if (result.get().action().equals(VolumeResult.KEPT)) {
                remaining.add(new Entry(node, entry.volume, true));
            }
        }
        return new LeftDirectories(remaining);
    }
}
