package io.kvorum.volumes;

import io.kvorum.replication.Arbiter;
import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.supervisor.RequestRejected;
import java.util.Optional;

/** Applies one request of a copy to its volume, and accepts from it only what the arbiter or the controller has issued. Pure. */
record CopyRequest(Arbiter.Request request, VolumeKey key) {
    private static final long MAX_EPOCH = Long.MAX_VALUE / 2;

    /** @throws RequestRejected if the copy has a later record that cannot be verified */
    ReplicatedVolume applyTo(ReplicatedVolume volume) {
        CopyReport report = request.report();
        ReplicatedVolume reported = report == null ? volume : volume.with(request.copy(), limited(report, volume));
        return reported.with(transition(volume).orElseGet(() -> recalled(volume.record())));
    }

    Optional<VolumeRecord> transition(ReplicatedVolume volume) {
        return Optional.ofNullable(request.transition())
                .flatMap(transition ->
                        recalled(volume.record()).apply(request.copy(), request.epoch(), transition, volume.spec()));
    }

    Arbiter.Signature sign(ReplicatedVolume volume) {
        return key.sign(volume.name(), request.copy(), volume.record(), requestedBytes(volume));
    }

    /** A restored datastore may lack an expansion. */
    private long requestedBytes(ReplicatedVolume volume) {
        return Math.max(
                volume.spec().sizeBytes(),
                key.verify(request).map(Arbiter.Signature::sizeBytes).orElse(0L));
    }

    private CopyReport limited(CopyReport report, ReplicatedVolume volume) {
        CopyReport.Results results = report.results();
        return new CopyReport(
                report.activity(),
                report.percent(),
                report.problem(),
                new CopyReport.Results(
                        Math.min(results.sizeBytes(), requestedBytes(volume)),
                        Math.min(results.verification(), volume.spec().verification()),
                        results.differingBytes(),
                        results.filled()),
                report.diskHung());
    }

    private VolumeRecord recalled(VolumeRecord record) {
        VolumeRecord stored = request.stored();
        if (stored == null || stored.epoch() >= MAX_EPOCH) {
            // A peer that was never created has stored nothing.
            return record.peer()
                            .filter(peer -> peer.id().equals(request.copy()) && peer.state() == Copy.State.NEW)
                            .isPresent()
                    ? record.recall(request.copy(), record)
                    : record;
        }
        if (stored.epoch() > record.epoch()
                && record.copy(request.copy()).isPresent()
                && key.verify(request).isEmpty()
                && !needsNoSignature(record)) {
            throw new RequestRejected(
                    409,
                    "the stored record of volume %s is later than the cluster's, but has no valid signature"
                            .formatted(request.volume()));
        }
        return record.recall(request.copy(), stored);
    }

    /**
     * A stored record may be unsigned, or signed before the cluster was installed again. After a restore it is accepted
     * from a current copy, which could become the only one by a transition anyway.
     */
    private boolean needsNoSignature(VolumeRecord record) {
        return record.isRecovering()
                && record.copy(request.copy())
                        .filter(copy -> copy.isCurrent() || copy.equals(record.owner()))
                        .isPresent();
    }
}
