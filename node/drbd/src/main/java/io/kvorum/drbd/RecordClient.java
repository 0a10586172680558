package io.kvorum.drbd;

import io.kvorum.replication.Arbiter;
import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.Transition;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One copy's requests to the arbiter. It stores each record before the copy acts on it, so that a restored datastore can be corrected. Not thread-safe. */
final class RecordClient {
    private final Arbiter arbiter;
    private final CopyDirectory copy;
    private Arbiter.Response last = Arbiter.Response.NONE;
    private @Nullable ReplicatedVolume stored;
    private Arbiter.@Nullable Signature signature;
    private boolean isSaved = true;

    RecordClient(Arbiter arbiter, CopyDirectory copy) {
        this.arbiter = arbiter;
        this.copy = copy;
        this.stored = copy.load().orElse(null);
        this.signature = copy.loadSignature().orElse(null);
    }

    /** Returns the arbiter's last response; empty if no volume has this copy. */
    Optional<ReplicatedVolume> volume() {
        return Optional.ofNullable(last.volume());
    }

    Optional<ReplicatedVolume> stored() {
        return Optional.ofNullable(stored);
    }

    String secret() {
        return last.secret();
    }

    CopyOrigin origin() {
        return new CopyOrigin(copy.volume(), last.description());
    }

    void refresh() throws IOException {
        send(null, null, false);
    }

    boolean request(Transition transition) throws IOException {
        return send(transition, null, false);
    }

    /** A server without a quorum still serves reads, so only a transition shows that the volume can start again. */
    boolean requestReboot() throws IOException {
        return send(Transition.CONFIRM, null, true);
    }

    void report(CopyReport report) throws IOException {
        send(null, report, false);
    }

    /** Every request has the stored record, so no response is older than that. A copy whose directory is lost gets no new one. */
    private boolean send(@Nullable Transition transition, @Nullable CopyReport report, boolean reboots)
            throws IOException {
        long epoch = volume().map(volume -> volume.record().epoch()).orElse(0L);
        last = arbiter.send(new Arbiter.Request(
                copy.volume(),
                copy.id(),
                epoch,
                transition,
                stored == null ? null : stored.record(),
                signature,
                report,
                reboots));
        ReplicatedVolume volume = last.volume();
        if (volume != null
                && !volume.record().isRecovering()
                && !volume.spec().deleting()
                && volume.record()
                        .copy(copy.id())
                        .filter(own -> own.state() == Copy.State.NEW || Files.exists(copy.path()))
                        .isPresent()
                && (!isSaved
                        || stored == null
                        || !stored.record().equals(volume.record())
                        || (last.signature() != null && !last.signature().equals(signature)))) {
            signature = last.signature();
            stored = volume;
            isSaved = copy.save(volume, signature, !isSaved);
        }
        return last.accepted();
    }
}
