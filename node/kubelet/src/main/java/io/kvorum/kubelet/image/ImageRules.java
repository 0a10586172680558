package io.kvorum.kubelet.image;

import java.time.Duration;

/**
 * When images that nobody uses are removed.
 *
 * @param highPercent how full the disk must be for it
 * @param lowPercent how full it may be afterwards
 * @param minimumAge younger ones are kept: a pod may be about to use them
 */
public record ImageRules(int highPercent, int lowPercent, Duration minimumAge) {
    public ImageRules {
        if (highPercent < lowPercent || lowPercent < 0 || highPercent > 100) {
            throw new IllegalArgumentException("invalid image garbage collection thresholds: high is %d%%, low is %d%%"
                    .formatted(highPercent, lowPercent));
        }
    }

    /** As upstream. */
    public static ImageRules usual() {
        return new ImageRules(85, 80, Duration.ofMinutes(2));
    }
}
