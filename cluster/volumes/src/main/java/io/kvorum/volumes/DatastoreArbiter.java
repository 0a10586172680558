package io.kvorum.volumes;

import io.kvorum.model.Sha256;
import io.kvorum.replication.Arbiter;
import io.kvorum.replication.Copy;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.stream.Collectors;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Serves one authenticated node, which can read and change only the volumes of which it has a copy. Thread-safe. */
record DatastoreArbiter(VolumeStore store, String node) implements Arbiter {
    private static final Logger LOG = LoggerFactory.getLogger(DatastoreArbiter.class);
    private static final String SECRETS = "/api/v1/namespaces/kube-system/secrets";
    private static final String SECRET = "kvorum-replicated-volumes";
    private static final int SECRET_LENGTH = 48;
    private static final long MAX_EPOCH = Long.MAX_VALUE / 2;

    @Override
    public Listing list() throws IOException {
        return new Listing(store.list().stream()
                .filter(volume ->
                        volume.record().allCopies().anyMatch(copy -> copy.node().equals(node)))
                .toList());
    }

    @Override
    public Response send(Request request) throws IOException {
        Optional<VolumeStore.Change> change = store.change(request.volume(), volume -> apply(request, volume))
                .filter(each -> hasCopy(each.before(), request));
        if (change.isEmpty()) {
            return new Response(false, null, "");
        }
        ReplicatedVolume before = change.get().before();
        ReplicatedVolume after = change.get().after();
        log(before.record(), after);
        return new Response(
                transition(request, before).isPresent(),
                hasCopy(after, request) ? after : null,
                after.record().copy(request.copy()).isPresent() ? secret(after.record()) : "");
    }

    private ReplicatedVolume apply(Request request, ReplicatedVolume volume) {
        if (!hasCopy(volume, request)) {
            return volume;
        }
        ReplicatedVolume reported = request.report() == null ? volume : volume.with(request.copy(), request.report());
        return reported.with(transition(request, volume).orElseGet(() -> recalled(request, volume.record())));
    }

    private static Optional<VolumeRecord> transition(Request request, ReplicatedVolume volume) {
        return Optional.ofNullable(request.transition())
                .flatMap(transition -> recalled(request, volume.record())
                        .apply(request.copy(), request.epoch(), transition, volume.spec()));
    }

    private static VolumeRecord recalled(Request request, VolumeRecord record) {
        if (request.stored() != null && request.stored().epoch() < MAX_EPOCH) {
            return record.recall(request.copy(), request.stored());
        }
        // A peer that was never created has stored nothing.
        return record.peer()
                        .filter(peer -> peer.id().equals(request.copy()) && peer.state() == Copy.State.NEW)
                        .isPresent()
                ? record.recall(request.copy(), record)
                : record;
    }

    private boolean hasCopy(ReplicatedVolume volume, Request request) {
        return volume.record()
                .allCopies()
                .anyMatch(
                        copy -> copy.id().equals(request.copy()) && copy.node().equals(node));
    }

    /** Each pair of copies has its own secret, so a replaced copy cannot connect. */
    private String secret(VolumeRecord record) throws IOException {
        Optional<ObjectNode> found = store.api().find(SECRETS + "/" + SECRET);
        if (found.isEmpty()) {
            byte[] key = new byte[32];
            new SecureRandom().nextBytes(key);
            ObjectNode secret = JsonMapper.shared()
                    .createObjectNode()
                    .put("apiVersion", "v1")
                    .put("kind", "Secret")
                    .put("immutable", true);
            secret.putObject("metadata").put("name", SECRET);
            secret.putObject("data").put("key", key);
            store.api().create(SECRETS, secret);
            found = store.api().find(SECRETS + "/" + SECRET);
        }
        String key = found.flatMap(secret -> secret.at("/data/key").stringValueOpt())
                .filter(text -> !text.isEmpty())
                .orElseThrow(
                        () -> new IOException("the Secret kube-system/%s has no key; delete it".formatted(SECRET)));
        return Sha256.hex(record.copies().stream()
                        .map(copy -> copy.id() + "@" + copy.node())
                        .sorted()
                        .collect(Collectors.joining(",", "", "," + key)))
                .substring(0, SECRET_LENGTH);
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
