package io.kvorum.volumes;

import io.kvorum.replication.Arbiter;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import java.io.IOException;
import java.util.Optional;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one authenticated node, which can read and change only the volumes of which it has a copy. Thread-safe. */
record DatastoreArbiter(VolumeStore store, RebootPermits permits, String node) implements Arbiter {
    private static final Logger LOG = LoggerFactory.getLogger(DatastoreArbiter.class);

    @Override
    public Listing list() throws IOException {
        return new Listing(store.list().stream()
                .filter(volume -> volume.record().allCopies().anyMatch(copy -> copy.isOn(node)))
                .toList());
    }

    @Override
    public Response send(Request request) throws IOException {
        var checked = new CopyRequest(request, VolumeKey.of(store.api()));
        Optional<VolumeStore.Change> change = store.change(
                        request.volume(), volume -> hasCopy(volume, request) ? checked.applyTo(volume) : volume)
                .filter(each -> hasCopy(each.before(), request));
        if (change.isEmpty()) {
            return Response.NONE;
        }
        ReplicatedVolume before = change.get().before();
        ReplicatedVolume after = change.get().after();
        log(before.record(), after);
        boolean isMember = after.record()
                .copy(request.copy())
                .filter(copy -> copy.isOn(node))
                .isPresent();
        return new Response(
                checked.transition(before).isPresent() && (!request.reboots() || permits.grant(node, request)),
                hasCopy(after, request) ? after : null,
                isMember ? checked.key().linkSecret(after.record()) : "",
                isMember ? checked.sign(after) : null,
                change.get().description());
    }

    private boolean hasCopy(ReplicatedVolume volume, Request request) {
        return volume.record().allCopies().anyMatch(copy -> copy.id().equals(request.copy()) && copy.isOn(node));
    }

    private static void log(VolumeRecord before, ReplicatedVolume volume) {
        VolumeRecord after = volume.record();
        if (!before.owner().id().equals(after.owner().id()) || before.isRedundant() != after.isRedundant()) {
            LOG.atInfo()
                    .addKeyValue("volume", volume.name())
                    .addKeyValue("node", after.owner().node())
                    .addKeyValue("count", after.isRedundant() ? 2 : 1)
                    .log("the owner or the number of current copies of a replicated volume changed");
        }
    }
}
