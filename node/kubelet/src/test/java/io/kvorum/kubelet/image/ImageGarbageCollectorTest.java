package io.kvorum.kubelet.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.image.StoredImages.StoredImage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ImageGarbageCollectorTest {
    private Instant now = Instant.parse("2026-01-02T03:04:05Z");
    private final Disk disk = new Disk();
    private final ImageGarbageCollector cleaner = new ImageGarbageCollector(disk, ImageGcPolicy.usual(), () -> now);

    /** A disk on which each image takes five percent. */
    private static final class Disk implements StoredImages {
        final List<StoredImage> images = new ArrayList<>();
        final Set<String> used = new HashSet<>();
        final Set<String> copies = new HashSet<>();
        double otherPercent;

        void hold(String... ids) {
            for (String id : ids) {
                images.add(new StoredImage(id, List.of("registry.local/" + id + ":1"), true));
            }
        }

        @Override
        public List<StoredImage> all() {
            return List.copyOf(images);
        }

        @Override
        public Set<String> used() {
            return Set.copyOf(used);
        }

        @Override
        public Set<String> copies() {
            return Set.copyOf(copies);
        }

        @Override
        public void remove(String id) {
            images.removeIf(image -> image.id().equals(id));
        }

        @Override
        public double usedPercent() {
            return otherPercent + 5 * images.size();
        }

        List<String> ids() {
            return images.stream().map(StoredImage::id).toList();
        }
    }

    @Test
    void imageIsRemovedAtItsMaximumAgeButNotByAClockJump() {
        var collector = new ImageGarbageCollector(
                disk, new ImageGcPolicy(85, 80, Duration.ZERO, Duration.ofMinutes(10)), () -> now);
        disk.hold("used", "unused");
        disk.used.add("used");
        collector.step();
        now = now.plus(Duration.ofDays(365));
        collector.step();
        assertThat(disk.ids()).containsExactly("used", "unused");

        now = now.plus(Duration.ofMinutes(5));
        collector.step();
        assertThat(disk.ids()).containsExactly("used");
    }

    @Test
    void imagesAreKeptWhileThereIsFreeSpace() {
        disk.hold("a", "b");
        disk.otherPercent = 74;
        cleaner.step();
        pass(Duration.ofMinutes(5));
        assertThat(disk.ids()).containsExactly("a", "b");
    }

    @Test
    void leastRecentlyUsedImagesAreRemovedDownToTheLowThreshold() {
        disk.hold("a", "b", "c", "d");
        disk.used.add("a");
        cleaner.step();
        disk.used.clear();
        disk.used.add("d");
        disk.otherPercent = 70;
        pass(Duration.ofMinutes(5));
        assertThat(disk.ids()).containsExactly("a", "d");
    }

    @Test
    void importedAndInUseImagesAreKeptEvenUnderDiskPressure() {
        disk.hold("used", "unused");
        disk.images.add(new StoredImages.StoredImage("imported", List.of("busybox:1"), false));
        disk.used.add("used");
        cleaner.step();
        now = now.plusSeconds(121);
        cleaner.removeAllUnused();
        assertThat(disk.ids()).containsExactly("used", "imported");
    }

    @Test
    void recentImageIsKeptBecauseAPodMayNeedIt() {
        disk.hold("old");
        cleaner.removeAllUnused();
        disk.hold("fresh");
        cleaner.removeAllUnused();
        now = now.plusSeconds(119);
        cleaner.removeAllUnused();
        assertThat(disk.ids()).containsExactly("fresh");
        now = now.plusSeconds(1);
        cleaner.removeAllUnused();
        assertThat(disk.ids()).isEmpty();
    }

    @Test
    void copiesAreSparedUntilTheDiskIsTight() {
        disk.hold("copy", "other copy", "unused", "used");
        disk.used.add("used");
        disk.copies.addAll(Set.of("copy", "other copy", "used"));
        disk.otherPercent = 90;
        cleaner.step();
        assertThat(disk.ids()).containsExactly("copy", "other copy", "used");

        cleaner.makeRoom(() -> disk.ids().size() > 2);
        assertThat(disk.ids()).containsExactly("other copy", "used");
        cleaner.removeAllUnused();
        assertThat(disk.ids()).containsExactly("used");
    }

    private void pass(Duration time) {
        now = now.plus(time);
        cleaner.step();
    }
}
