package io.kvorum.membership;

import io.kvorum.engine.member.ClusterMember;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.raft.MemberId;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lists the running API servers. As upstream does, each keeps its address in a key with a lease, which expires when the server fails. A
 * background task renews the lease. Thread-safe.
 */
final class ApiServerLeases implements ApiServerAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(ApiServerLeases.class);
    /** The prefix of the keys, which is followed by an address. */
    static final String PREFIX = "/registry/masterleases/";

    private static final long TTL_SECONDS = 15;
    private static final Duration RENEW_EVERY = Duration.ofSeconds(5);

    private final Store store;
    private final LeaseClient leases;
    private final ObjectNode metadata;
    private final String address;
    private final LeaseId lease;
    private final BackgroundTask task;
    /** True if this server's key has been written. A lease may have been granted although its key could not be written. */
    private boolean isAnnounced;

    /** @param metadata identifies a server without an etcd member; otherwise empty */
    ApiServerLeases(Store store, LeaseClient leases, String address, ObjectNode metadata, RandomGenerator random) {
        this.store = store;
        this.leases = leases;
        this.metadata = metadata;
        this.address = address;
        this.lease = new LeaseId(random.nextLong(1, Long.MAX_VALUE));
        this.task = BackgroundTask.named("api-server-lease")
                .every(RENEW_EVERY)
                .expecting(StoreException.class)
                .uninterruptible()
                .start(this::renew);
    }

    private void renew() {
        if (!leases.keepAlive(lease)) {
            isAnnounced = false;
            leases.grant(lease, TTL_SECONDS);
        }
        if (!isAnnounced) {
            var put = new Operation.Put(Key.of(PREFIX + address), Bytes.utf8(document()), lease, false, false, false);
            store.txn(new Operation.Txn(List.of(), List.of(put), List.of()));
            isAnnounced = true;
        }
    }

    private String document() {
        return """
                {"kind":"Endpoints","apiVersion":"v1","metadata":%s,"subsets":[{"addresses":[{"ip":"%s"}]}]}""".formatted(metadata, address);
    }

    @Override
    public List<String> all() {
        return Stream.concat(addresses(store).stream(), Stream.of(address))
                .distinct()
                .toList();
    }

    static List<String> addresses(Store store) {
        return records(store)
                .map(item -> item.key().bytes().utf8().substring(PREFIX.length()))
                .toList();
    }

    static ObjectNode metadata(ClusterMember server) {
        ObjectNode metadata = JsonMapper.shared()
                .createObjectNode()
                .put("name", server.name())
                .put("uid", server.id().toString());
        metadata.putObject("annotations").put("url", server.clientUrls().getFirst());
        return metadata;
    }

    /** Returns the running servers that have no etcd member. The client URL of each is that of its API. */
    static List<ClusterMember> serversWithoutMember(Store store) {
        return records(store)
                .map(item -> ApiServerRecords.metadata(item.value()))
                .filter(each -> each.at("/annotations/url").isString()
                        && each.path("uid").asString("").matches("[0-9a-f]{1,16}"))
                .map(each -> new ClusterMember(
                        new MemberId(
                                HexFormat.fromHexDigitsToLong(each.path("uid").asString())),
                        each.path("name").asString(""),
                        List.of(),
                        List.of(each.at("/annotations/url").asString()),
                        false))
                .toList();
    }

    private static Stream<KeyValue> records(Store store) {
        try {
            // A key without a lease was migrated from another datastore, and never expires.
            return store
                    .range(new Operation.Range(KeyRange.prefix(Key.of(PREFIX))), Consistency.SERIALIZABLE)
                    .answer()
                    .items()
                    .stream()
                    .filter(item -> !item.lease().equals(LeaseId.NONE));
        } catch (StoreException e) {
            return Stream.empty();
        }
    }

    /** A graceful shutdown removes the address immediately. */
    @Override
    public void close() {
        task.cancel();
        try {
            leases.revoke(lease);
        } catch (StoreException e) {
            LOG.atDebug()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to delete the API server identity lease; it will expire");
        }
    }
}
