package io.kvorum.volumes;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.CopyReport.Activity;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives a volume's status and problems. Pure.
 *
 * @param nodeProblems why a node cannot serve its copy; empty if it can
 * @param isYoung true for a volume that may still be in its creation
 */
record VolumeAssessment(ReplicatedVolume volume, String claim, Function<String, String> nodeProblems, boolean isYoung) {
    static final String UNAVAILABLE = "Unavailable";
    static final String DEGRADED = "Degraded";

    VolumeStatus status() {
        VolumeRecord record = volume.record();
        Optional<String> outage = outage();
        String message = outage.or(this::degradation).orElse("");
        String state = message.isEmpty() ? "Healthy" : outage.isPresent() ? UNAVAILABLE : DEGRADED;
        if (volume.spec().deleting() || (isYoung && record.owner().initial())) {
            state = volume.spec().deleting() ? "Deleting" : "Creating";
            message = record.copies().stream()
                    .flatMap(copy -> problemOf(copy).stream())
                    .findFirst()
                    .orElse("");
        }
        return new VolumeStatus(
                volume.name(),
                claim,
                volume.spec().sizeBytes(),
                state,
                message,
                record.copies().stream().map(this::summary).toList());
    }

    List<HealthProblem> problems() {
        VolumeStatus status = status();
        String name = claim.isEmpty() ? volume.name() : claim;
        List<HealthProblem> problems = new ArrayList<>();
        if (status.state().equals(UNAVAILABLE) || status.state().equals(DEGRADED)) {
            ProblemKind kind =
                    status.state().equals(DEGRADED) ? ProblemKind.VOLUME_DEGRADED : ProblemKind.VOLUME_UNAVAILABLE;
            problems.add(kind.of(
                    name,
                    "Replicated volume %s is %s: %s."
                            .formatted(name, status.state().toLowerCase(Locale.ROOT), status.message())));
        }
        long differing = volume.lastVerification().differingBytes();
        if (differing > 0) {
            problems.add(ProblemKind.VOLUME_COPIES_DIFFERED.of(
                    name,
                    "The copies of volume %s differed in %d KiB; both now get the blocks of the mounted copy, and the standby's node keeps its own for seven days."
                            .formatted(name, differing >> 10)));
        }
        return problems;
    }

    private Optional<String> outage() {
        VolumeRecord record = volume.record();
        if (record.isRecovering()) {
            return Optional.of(record.copies().stream()
                    .filter(copy -> record.unconfirmed().contains(copy.id()))
                    .map(Copy::node)
                    .collect(Collectors.joining(
                            " and ", "its record was restored, and awaits the confirmation of ", "")));
        }
        if (volume.ownerReport().isMounted() && hostProblem(record.owner()).isEmpty()) {
            return Optional.empty();
        }
        return problemOf(record.owner())
                .or(() -> record.peer()
                        .filter(Copy::mayBeConnected)
                        .map(peer -> "%s waits for the copy on %s, which may have later writes"
                                .formatted(record.owner().node(), peer.node())))
                .or(() -> Optional.of("it is not mounted on " + record.owner().node()));
    }

    private Optional<String> degradation() {
        Optional<Copy> peer = volume.record().peer();
        if (peer.isEmpty()) {
            return Optional.of("no node has space for a second copy");
        }
        return problemOf(peer.get())
                .or(() -> peer.filter(copy -> !copy.isCurrent()).map(this::staleness))
                .or(() -> problemOf(volume.record().owner()));
    }

    private String staleness(Copy copy) {
        CopyReport report = volume.report(copy.id());
        return "the copy on %s %s"
                .formatted(
                        copy.node(),
                        switch (report.activity()) {
                            case RESYNCHRONIZING -> "is resynchronizing (%d%%)".formatted(report.percent());
                            case STANDBY -> "is not current yet";
                            default ->
                                "is not connected on TCP port "
                                        + volume.spec().storage().number();
                        });
    }

    private Optional<String> problemOf(Copy copy) {
        CopyReport report = volume.report(copy.id());
        return Stream.of(
                        hostProblem(copy),
                        report.activity() == Activity.MISSING ? "its data is missing" : report.problem())
                .filter(text -> !text.isEmpty())
                .findFirst()
                .map(text -> copy.node() + ": " + text);
    }

    private String hostProblem(Copy copy) {
        return copy.revoked() ? "the host with the copy was revoked or replaced" : nodeProblems.apply(copy.node());
    }

    private VolumeStatus.CopyStatus summary(Copy copy) {
        CopyReport report = volume.report(copy.id());
        boolean isOnline = hostProblem(copy).isEmpty();
        boolean isOwner = copy.equals(volume.record().owner());
        // A previous owner that is down has not replaced its last report.
        String activity = !isOnline || (report.isMounted() && !isOwner)
                ? "unknown"
                : report.activity().name().toLowerCase(Locale.ROOT);
        return new VolumeStatus.CopyStatus(
                copy.node(), isOwner, copy.isCurrent() && !copy.revoked(), activity, isOnline ? report.percent() : 0);
    }
}
