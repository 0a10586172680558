package io.kvorum.replication;

import io.kvorum.replication.Copy.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The arbiter's state of one volume, and all its transitions. Deterministic; docs/decisions/replicated-volumes.md has the protocol.
 *
 * @param copies the owner, which alone may mount the volume, and then its peer, if it has one
 * @param retired replaced copies, which are deleted when the volume has two current copies again
 * @param unconfirmed the IDs of the copies that may know a later record, because this one was restored
 */
public record VolumeRecord(
        long epoch, List<Copy> copies, List<Copy> retired, boolean formatted, List<String> unconfirmed) {
    private static final int MAX_RETIRED = 8;
    /** Exceeds every epoch that an absent copy can have seen. */
    private static final long EPOCH_JUMP = 1_000_000;

    public VolumeRecord {
        copies = List.copyOf(copies);
        retired = List.copyOf(retired.subList(Math.max(0, retired.size() - MAX_RETIRED), retired.size()));
        unconfirmed = List.copyOf(unconfirmed);
        if (epoch < 0
                || copies.isEmpty()
                || copies.size() > 2
                || copies.stream().map(Copy::node).distinct().count() < copies.size()
                || copies.stream().map(Copy::id).distinct().count() < copies.size()) {
            throw new IllegalArgumentException("a volume needs an epoch, and one or two copies on different nodes");
        }
    }

    public static VolumeRecord of(List<Copy> copies) {
        return new VolumeRecord(1, copies, List.of(), false, List.of());
    }

    public Copy owner() {
        return copies.getFirst();
    }

    public Optional<Copy> peer() {
        return copies.stream().skip(1).findFirst();
    }

    /** Finds the owner or its peer. */
    public Optional<Copy> copy(String id) {
        return copies.stream().filter(copy -> copy.id().equals(id)).findFirst();
    }

    /** Includes the retired copies. */
    public Stream<Copy> allCopies() {
        return Stream.concat(copies.stream(), retired.stream());
    }

    public boolean isRedundant() {
        return peer().filter(Copy::isCurrent).isPresent();
    }

    /** Returns true if no other copy can have a write that the owner lacks. */
    public boolean isOwnerAlone() {
        return peer().filter(Copy::mayBeConnected).isEmpty();
    }

    public boolean isRecovering() {
        return !unconfirmed.isEmpty();
    }

    /** Returns true if only transitions led from the earlier record to this one, so that no acknowledged write was given up. */
    public boolean continues(VolumeRecord earlier) {
        return epoch >= earlier.epoch && epoch - earlier.epoch < EPOCH_JUMP;
    }

    /**
     * Returns the next record, or empty if the request is rejected.
     *
     * @param seenEpoch the epoch that the copy read before it observed its device
     */
    public Optional<VolumeRecord> apply(String id, long seenEpoch, Transition transition, VolumeSpec spec) {
        if (seenEpoch != epoch) {
            return Optional.empty();
        }
        if (transition == Transition.FORGET) {
            return forget(id, spec);
        }
        return copy(id).filter(_ -> !isRecovering())
                .flatMap(copy -> copy.equals(owner()) ? applyAsOwner(transition, spec) : applyAsPeer(copy, transition));
    }

    private Optional<VolumeRecord> applyAsOwner(Transition transition, VolumeSpec spec) {
        return switch (transition) {
            case CONFIRM -> Optional.of(next(copies));
            case RESIGN -> Optional.of(with(owner().in(State.CURRENT)));
            case INVITE ->
                peerIn(State.WAITING).filter(peer -> !peer.revoked()).map(peer -> with(peer.in(State.JOINING)));
            case INCLUDE ->
                peerIn(State.JOINING)
                        .filter(peer -> !peer.revoked())
                        .map(peer -> next(List.of(owner().current(), peer.current())));
            case EXCLUDE ->
                Optional.of(peer().map(peer -> with(peer.excluded())).orElse(next(copies)));
            case DISMISS -> peerIn(State.JOINING).map(peer -> with(peer.in(State.STALE)));
            case FORMATTED -> Optional.of(new VolumeRecord(epoch + 1, copies, retired, true, unconfirmed));
            case REPLACE ->
                spec.replacementFor(this)
                        .filter(_ -> isOwnerAlone())
                        .map(copy -> retiringOthers(List.of(owner(), copy), 1));
            case LOSE, JOIN, ACQUIRE, TAKE_OVER, FORGET -> Optional.empty();
        };
    }

    private Optional<VolumeRecord> applyAsPeer(Copy self, Transition transition) {
        return switch (transition) {
            case CONFIRM -> Optional.of(next(copies));
            case RESIGN -> Optional.of(with(self.state() == State.NEW ? self.in(State.STALE) : self.excluded()));
            case LOSE -> Optional.of(with(self.in(State.STALE)));
            case JOIN -> peerIn(State.STALE).map(_ -> with(self.in(State.WAITING)));
            case ACQUIRE -> peerIn(State.CURRENT).map(_ -> next(copies.reversed()));
            case TAKE_OVER -> peerIn(State.CURRENT).map(_ -> next(List.of(self, owner().in(State.STALE))));
            case INVITE, INCLUDE, EXCLUDE, DISMISS, FORMATTED, REPLACE, FORGET -> Optional.empty();
        };
    }

    private Optional<VolumeRecord> forget(String id, VolumeSpec spec) {
        List<Copy> rest = retired.stream().filter(copy -> !copy.id().equals(id)).toList();
        return rest.size() < retired.size() && (spec.deleting() || !isRecovering())
                ? Optional.of(new VolumeRecord(epoch + 1, copies, rest, formatted, unconfirmed))
                : copy(id).filter(_ -> spec.deleting()).map(copy -> with(copy.in(State.DELETED)));
    }

    /** Returns this record as one that may be outdated. It accepts no transition until its copies have called {@link #recall}. */
    public VolumeRecord restored() {
        return new VolumeRecord(
                epoch, copies, retired, formatted, copies.stream().map(Copy::id).toList());
    }

    /** Merges the latest record that a copy has stored. A copy stores each record before it acts on it. */
    public VolumeRecord recall(String id, VolumeRecord stored) {
        boolean isLater = stored.epoch > epoch;
        if (copy(id).isEmpty() || !(isLater || unconfirmed.contains(id))) {
            return this;
        }
        VolumeRecord latest = isLater ? adopt(stored) : this;
        List<String> rest =
                latest.unconfirmed.stream().filter(other -> !other.equals(id)).toList();
        boolean isComplete = rest.isEmpty() || (latest.owner().id().equals(id) && latest.isOwnerAlone());
        return new VolumeRecord(
                latest.epoch + (isComplete ? EPOCH_JUMP : 0),
                latest.copies,
                latest.retired,
                latest.formatted,
                isComplete ? List.of() : rest);
    }

    /** Only the controller selects the nodes for new copies, so a node's record cannot add one. */
    private VolumeRecord adopt(VolumeRecord stored) {
        List<Copy> adopted = stored.copies.stream()
                .map(copy -> copy.state() == State.NEW && !copies.contains(copy) ? copy.in(State.STALE) : copy)
                .map(copy -> copy(copy.id()).filter(Copy::revoked).isPresent() ? copy.asRevoked() : copy)
                .toList();
        return new VolumeRecord(stored.epoch, copies, retired, formatted || stored.formatted, List.of())
                .retiringOthers(adopted, 0)
                .restored();
    }

    /** Takes the copies on a node from its host. The epoch stays, because a restored record must not overtake a later one. */
    public VolumeRecord revoking(String node) {
        return new VolumeRecord(
                epoch,
                copies.stream()
                        .map(copy -> copy.node().equals(node) ? copy.asRevoked() : copy)
                        .toList(),
                retired.stream().filter(copy -> !copy.node().equals(node)).toList(),
                formatted,
                unconfirmed);
    }

    /** Makes a copy the only one, on an administrator's command. The writes that it lacks are lost. */
    public VolumeRecord forcedTo(Copy copy) {
        // A restored record may be older than the file system, which must not be created again.
        return new VolumeRecord(epoch, copies, retired, formatted || isRecovering(), List.of())
                .retiringOthers(List.of(copy.current()), EPOCH_JUMP);
    }

    private VolumeRecord retiringOthers(List<Copy> kept, long epochs) {
        List<Copy> others = Stream.concat(retired.stream(), copies.stream())
                .filter(copy -> !copy.revoked()
                        && kept.stream().noneMatch(each -> each.id().equals(copy.id())))
                .map(copy -> copy.in(State.STALE))
                .toList();
        return new VolumeRecord(epoch + epochs, kept, others, formatted, List.of());
    }

    private Optional<Copy> peerIn(State state) {
        return peer().filter(peer -> peer.state() == state);
    }

    private VolumeRecord with(Copy changed) {
        return next(copies.stream()
                .map(copy -> copy.id().equals(changed.id()) ? changed : copy)
                .toList());
    }

    private VolumeRecord next(List<Copy> changed) {
        return new VolumeRecord(epoch + 1, changed, retired, formatted, unconfirmed);
    }
}
