package io.kvorum.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.repository.BackupHistory;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.restore.CopySelector;
import io.kvorum.backups.restore.RestoreRequest;
import io.kvorum.backups.restore.SitePlan;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.job.DataPosition;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One claim of a site, its hosts and two backup disks. It knows what each restore must give, and asks the planners. Not thread-safe. */
final class SiteModel {
    private static final BackupTarget TARGET = new BackupTarget("/mnt/usb");
    private static final String CLAIM = "shop/data";
    private static final BackupRetention RETENTION = new BackupRetention(2, 1, 1);

    /** @param content empty for an empty directory */
    private record Directory(String content, Optional<DataPosition> position) {}

    /** A disk's backups, newest first, and what the model expects of them. */
    private static final class Disk {
        final List<BackupManifest> backups = new ArrayList<>();
        /** The content that the site has last saved here. */
        String saved;
        /** The contents that the site's later backups lack, and whose loss nobody has confirmed. */
        final Set<String> lost = new HashSet<>();
        /** The backups that a copy of the site has saved. */
        final Set<String> foreign = new HashSet<>();
    }

    private final List<Disk> disks = Stream.generate(Disk::new).limit(2).collect(Collectors.toList());
    private final Map<String, String> contents = new HashMap<>();
    /** By host and volume. */
    private final Map<List<String>, Directory> directories = new HashMap<>();

    private final List<String> confirmed = new ArrayList<>();
    /** Each snapshot, followed by the place whose present directory it has read. */
    private final Set<String> readFrom = new HashSet<>();

    private Instant now = Samples.NOW;
    private int counter;
    private String host = "a";
    private String writer = "";
    private String base = "";
    private LocalVolume volume = newVolume();

    void write() {
        put("write-" + ++counter);
    }

    void empty() {
        put("");
    }

    void recreateClaim() {
        volume = newVolume();
    }

    void migrate() {
        String content = content();
        volume = newVolume().withOrigin(volume.origin());
        put(content);
    }

    void swapDisk() {
        Collections.reverse(disks);
    }

    void confirmLosses() {
        history().losses().forEach(loss -> confirmed.add(loss.id()));
        disk().lost.clear();
    }

    void backUp() {
        Disk disk = disk();
        boolean isOtherData = lastSaved()
                .filter(last -> !last.source().origin().equals(volume.origin()))
                .isPresent();
        if (disk.saved != null && !disk.saved.isEmpty() && content().isEmpty() && !isOtherData) {
            disk.lost.add(disk.saved);
        }
        if (!content().isEmpty()) {
            disk.lost.clear();
        }
        DataPosition position =
                directory().position().orElseGet(DataPosition::create).next();
        directories.put(place(), new Directory(content(), Optional.of(position)));
        save(history(), content(), position);
        disk.saved = content();
        List<BackupManifest> expired = history().expired(RETENTION, List.of(), now);
        assertThat(expired).as("pruned backups").noneMatch(backup -> disk.foreign.contains(backup.name()));
        disk.backups.removeAll(expired);
        assertThat(disk.backups.stream().map(this::contentOf))
                .as("the last copies")
                .containsAll(disk.lost);
        assertThat(history().rivals().stream().map(BackupManifest::name))
                .as("the reported second writers")
                .containsExactlyInAnyOrderElementsOf(disk.foreign);
    }

    /** Someone restores the site without --drill while it is switched off, and that copy saves a backup. */
    void runSecondWriter() {
        if (history().own().isEmpty()) {
            return;
        }
        String id = "copy-" + ++counter;
        BackupManifest saved =
                save(BackupHistory.of(List.copyOf(disk().backups), id, writer, now), id, DataPosition.create());
        disk().foreign.add(saved.name());
        backUp();
        assertThat(BackupHistory.of(disk().backups, id, writer, now).rivals())
                .as("the copy's view")
                .isNotEmpty();
    }

    void pruneOtherWriters() {
        disk().backups.removeAll(history().rivals());
        assertThat(disk().backups).noneMatch(backup -> disk().foreign.contains(backup.name()));
        disk().foreign.clear();
    }

    /** Returns false if the restore was refused. */
    boolean restoreClaim() throws IOException {
        Optional<CopySelector.Copy> copy = select("");
        assertThat(copy.isPresent()).isEqualTo(disk().saved != null);
        if (copy.isEmpty() || !copy.get().alternatives().isEmpty()) {
            return false;
        }
        assertThat(disk().lost)
                .as("the losses that the restore did not mention")
                .isEmpty();
        apply(copy.get());
        assertThat(content()).as("the restored claim").isEqualTo(disk().saved);
        return true;
    }

    void restoreNamedBackup(int choice) throws IOException {
        List<BackupManifest> line = history().line();
        if (!line.isEmpty()) {
            BackupManifest backup = line.get(choice % line.size());
            apply(select(backup.name()).orElseThrow());
            assertThat(content()).isEqualTo(contentOf(backup));
        }
    }

    /** A drill on the spare host, whose application then writes. */
    void runDrill() {
        plan().map(plan -> List.of(spare(), plan.requests().getFirst().volume()))
                .ifPresent(place -> {
                    directories.put(place, new Directory("drill", Optional.empty()));
                    readFrom.removeIf(each -> each.endsWith(place.toString()));
                });
    }

    void reinstallSpare() {
        directories.keySet().removeIf(place -> place.getFirst().equals(spare()));
    }

    /** Returns false if the restore was refused. */
    boolean restoreSite(boolean isOnSpare) {
        Optional<SitePlan> plan = plan();
        if (plan.isEmpty()) {
            return false;
        }
        RestoreRequest request = plan.get().requests().getFirst();
        SavedVolume saved = plan.get().backup().volumes().getFirst();
        assertThat(contentOf(plan.get().backup())).as("the selected backup").isEqualTo(disk().saved);
        Map<List<String>, Directory> before = Map.copyOf(directories);
        host = isOnSpare ? spare() : host;
        volume = request.destination();
        boolean isOriginal = readFrom.contains(saved.result().snapshot() + place());
        if (content().isEmpty()
                || !request.forNode(saved.result()).isContinuedBy(directory().position())) {
            directories.put(place(), new Directory(contentOf(plan.get().backup()), Optional.empty()));
            readFrom.removeIf(each -> each.endsWith(place().toString()));
        }
        String original = isOriginal
                ? before.getOrDefault(place(), new Directory("", Optional.empty()))
                        .content()
                : "";
        assertThat(content()).as("the restored site").isEqualTo(original.isEmpty() ? disk().saved : original);
        base = plan.get().backup().writer().id();
        writer = "site-" + ++counter;
        confirmed.clear();
        // The other disk may have a later history, for which the model has no expectation.
        disks.set(1, new Disk());
        return true;
    }

    private Optional<SitePlan> plan() {
        try {
            return Optional.of(
                    SitePlan.of(TARGET, disk().backups, new SitePlan.Order("", Map.of(), false, false, false, false)));
        } catch (BackupFailed e) {
            assertThat(disk().backups.isEmpty() || !disk().foreign.isEmpty())
                    .as(e.getMessage())
                    .isTrue();
            return Optional.empty();
        }
    }

    private Optional<CopySelector.Copy> select(String name) throws IOException {
        var target = new CopySelector.Target(TARGET, disk().backups, history(), SavedVolume::hasData);
        return new CopySelector(List.of(target), name, _ -> {})
                .select(saved -> saved.claim().equals(CLAIM));
    }

    private void apply(CopySelector.Copy copy) {
        volume = volume.withOrigin(copy.saved().source().origin());
        put(contents.get(copy.saved().result().snapshot()));
    }

    private BackupManifest save(BackupHistory history, String content, DataPosition position) {
        now = now.plus(Duration.ofDays(1));
        String snapshot = "%064x".formatted(++counter);
        contents.put(snapshot, content);
        readFrom.add(snapshot + place());
        var result = new VolumeResult(
                volume.volume().name(),
                snapshot,
                VolumeResult.FROZEN,
                content.isEmpty() ? 4096 : 1 << 20,
                0,
                "",
                position,
                "");
        long sequence = disk().backups.isEmpty() ? 1 : disk().backups.getFirst().sequence() + 1;
        var draft = new BackupManifest(
                1,
                "b" + counter,
                "cluster",
                sequence,
                now,
                counter,
                true,
                List.of(new SavedVolume(volume, "", "", now, result)),
                null);
        disk().backups
                .addFirst(draft.with(new BackupManifest.Context(
                        history.writer(), history.lossesWith(draft), List.of(), List.of(), "")));
        return disk().backups.getFirst();
    }

    private Optional<SavedVolume> lastSaved() {
        return history().line().stream().findFirst().flatMap(backup -> backup.volumeOf(CLAIM));
    }

    private BackupHistory history() {
        return BackupHistory.of(List.copyOf(disk().backups), writer, base, now).withConfirmed(confirmed);
    }

    private LocalVolume newVolume() {
        String name = "pvc-" + ++counter;
        return new LocalVolume(
                new NodeJob.Volume(name, "shop", "data", "/storage/" + name, false, 1, false),
                host,
                "{}",
                Map.of(),
                Map.of(),
                false,
                now.plusSeconds(counter));
    }

    private String contentOf(BackupManifest backup) {
        return contents.get(backup.volumes().getFirst().result().snapshot());
    }

    private void put(String content) {
        directories.put(place(), new Directory(content, directory().position()));
    }

    private String content() {
        return directory().content();
    }

    private Directory directory() {
        return directories.getOrDefault(place(), new Directory("", Optional.empty()));
    }

    private List<String> place() {
        return List.of(host, volume.volume().name());
    }

    private String spare() {
        return host.equals("a") ? "b" : "a";
    }

    private Disk disk() {
        return disks.getFirst();
    }
}
