package io.kvorum.replication;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The controller's desired state of a volume. It is written from caches and timers, so no decision about which copy is current depends on it.
 *
 * @param verification counts the comparisons of the copies that have become due
 * @param source the directory on the owner's node whose files fill a new volume; empty for none
 */
public record VolumeSpec(
        Storage storage, long sizeBytes, Placement placement, long verification, String source, boolean deleting) {
    /**
     * The settings that never change.
     *
     * @param number the DRBD minor number and the TCP port
     * @param volumeGroup empty for files
     */
    public record Storage(int number, String volumeGroup, long resyncBytesPerSecond) {
        public static final int FIRST_PORT = 17000;
        public static final int LAST_PORT = FIRST_PORT + 999;

        public Storage {
            if (number < FIRST_PORT || number > LAST_PORT) {
                throw new IllegalArgumentException("the volume's port %d is out of range".formatted(number));
            }
            if (!volumeGroup.matches("(\\w[-\\w.+]{0,63})?")) {
                throw new IllegalArgumentException("volumeGroup is not a valid name of an LVM volume group");
            }
        }
    }

    /**
     * The desired moves. An empty string stands for none.
     *
     * @param podNode the node of all pods that use the volume
     * @param lostNode an owner's node that has left the cluster or whose disk hangs, although its replication link may work
     * @param replaced the ID of the copy that the replacement is for
     */
    public record Placement(
            String podNode,
            String lostNode,
            String replaced,
            @Nullable Copy replacement) {
        public static final Placement NONE = new Placement("", "", "", null);

        public Placement {
            Objects.requireNonNull(podNode);
            Objects.requireNonNull(lostNode);
            Objects.requireNonNull(replaced);
        }
    }

    public VolumeSpec {
        Objects.requireNonNull(storage);
        Objects.requireNonNull(placement);
        Objects.requireNonNull(source);
    }

    /** Returns the replacement, unless it was meant for an earlier record. */
    public Optional<Copy> replacementFor(VolumeRecord record) {
        return Optional.ofNullable(placement.replacement())
                .filter(copy -> record.peer().map(Copy::id).orElse("").equals(placement.replaced())
                        && !copy.node().equals(record.owner().node())
                        && record.allCopies().noneMatch(other -> other.id().equals(copy.id())));
    }
}
