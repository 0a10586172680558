package io.kvorum.kubelet.image;

import io.kvorum.kubelet.image.StoredImages.StoredImage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Image garbage collection: removes unused images, least recently used first, when the disk fills up. Imported images stay, because no
 * registry may have them. Not thread-safe.
 */
public final class ImageGarbageCollector {
    private static final Logger LOG = LoggerFactory.getLogger(ImageGarbageCollector.class);
    private static final Duration LOOK = Duration.ofMinutes(5);

    private record History(Instant firstSeen, Instant lastUsed) {}

    private final StoredImages images;
    private final ImageGcPolicy rules;
    private final InstantSource clock;
    /** By image ID; removed with the image. */
    private final Map<String, History> histories = new HashMap<>();

    /** How long each image has been unused, by ID. Counted in runs, so that a jump of the clock removes nothing. */
    private Map<String, Duration> unusedTimes = Map.of();

    private Instant looked = Instant.MIN;
    private boolean isFirstLook = true;
    private boolean isFullTold;

    public ImageGarbageCollector(StoredImages images, ImageGcPolicy rules, InstantSource clock) {
        this.images = images;
        this.rules = rules;
        this.clock = clock;
    }

    /** Runs garbage collection if it is due. Call this method frequently; it checks the disk only every five minutes. */
    public void step() {
        Instant now = clock.instant();
        if (now.isBefore(looked.plus(LOOK))) {
            return;
        }
        looked = now;
        List<StoredImage> unused = removeExpired(unused(now));
        if (images.usedPercent() >= rules.highPercent()) {
            remove(unused, () -> images.usedPercent() > rules.lowPercent());
            boolean isFull = images.usedPercent() > rules.lowPercent();
            if (isFull && !isFullTold) {
                LOG.atWarn()
                        .addKeyValue("used-percent", Math.round(images.usedPercent()))
                        .log("the image file system is still full, and all remaining images are new or in use");
            }
            isFullTold = isFull;
        }
    }

    /** Removes the images that exceed the maximum age, and returns the others. */
    private List<StoredImage> removeExpired(List<StoredImage> unused) {
        if (rules.maximumAge().isZero()) {
            return unused;
        }
        Map<String, Duration> times = new HashMap<>();
        List<StoredImage> kept = new ArrayList<>();
        for (StoredImage image : unused) {
            Duration time = unusedTimes.getOrDefault(image.id(), Duration.ZERO);
            if (time.compareTo(rules.maximumAge()) >= 0) {
                remove(List.of(image), () -> true);
            } else {
                times.put(image.id(), time.plus(LOOK));
                kept.add(image);
            }
        }
        unusedTimes = times;
        return kept;
    }

    /** Removes all unused images, for a node under disk pressure. */
    public void removeAllUnused() {
        remove(unused(clock.instant()), () -> true);
        removeCopies(() -> true);
    }

    /** Removes unused images, and then the copies that wait for a failover, until there is room. */
    public void makeRoom(BooleanSupplier isNeeded) {
        if (rules.highPercent() < 100) { // Otherwise the administrator has turned the collection off.
            remove(unused(clock.instant()), isNeeded);
        }
        removeCopies(isNeeded);
    }

    private void removeCopies(BooleanSupplier isNeeded) {
        Set<String> used = images.used();
        Set<String> copies = images.copies();
        // A registry may have the others.
        remove(
                images.all().stream()
                        .filter(image -> copies.contains(image.id()) && !used.contains(image.id()))
                        .filter(StoredImage::isReplaceable)
                        .sorted(Comparator.comparing(
                                image -> image.names().stream().noneMatch(name -> name.contains("@"))))
                        .toList(),
                isNeeded);
    }

    /** The removable images, least recently used first. */
    private List<StoredImage> unused(Instant now) {
        Set<String> used = new HashSet<>(images.used());
        used.addAll(images.copies());
        // Images that exist at startup do not count as new.
        Instant firstSeen = isFirstLook ? Instant.MIN : now;
        isFirstLook = false;
        List<StoredImage> all = images.all();
        histories.keySet().retainAll(all.stream().map(StoredImage::id).toList());
        for (StoredImage image : all) {
            History before = histories.getOrDefault(image.id(), new History(firstSeen, Instant.MIN));
            histories.put(image.id(), used.contains(image.id()) ? new History(before.firstSeen(), now) : before);
        }
        return all.stream()
                .filter(image -> !used.contains(image.id()) && image.isReplaceable())
                .filter(image ->
                        !historyOf(image).firstSeen().plus(rules.minimumAge()).isAfter(now))
                .sorted(Comparator.comparing(
                                (StoredImage image) -> historyOf(image).lastUsed())
                        .thenComparing(image -> historyOf(image).firstSeen()))
                .toList();
    }

    private History historyOf(StoredImage image) {
        return histories.getOrDefault(image.id(), new History(Instant.MIN, Instant.MIN));
    }

    private void remove(List<StoredImage> unused, BooleanSupplier isWanted) {
        for (StoredImage image : unused) {
            if (!isWanted.getAsBoolean()) {
                return;
            }
            images.remove(image.id());
            histories.remove(image.id());
            LOG.atInfo().addKeyValue("image", image.names()).log("removed an unused image");
        }
    }
}
