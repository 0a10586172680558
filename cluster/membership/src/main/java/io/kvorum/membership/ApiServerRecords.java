package io.kvorum.membership;

import io.kvorum.engine.member.ClusterMember;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.raft.MemberId;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lists the API servers that share an external datastore. Each server periodically rewrites its record under upstream's key, and a
 * server whose record stops changing is considered down. This class counts the polls that find a record unchanged, not the elapsed time,
 * so a datastore outage removes no server. Writes in the background. Thread-safe.
 */
final class ApiServerRecords implements ApiServerAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(ApiServerRecords.class);
    private static final String PREFIX = ApiServerLeases.PREFIX;
    private static final Duration EVERY = Duration.ofSeconds(5);
    private static final int MAX_UNCHANGED_LOOKS = 3;

    private final Store store;
    private final String address;
    private final MemberIdentity self;
    private final BackgroundTask task;
    private volatile Map<String, Sighting> sightings = Map.of();

    /** A record, and the number of polls that found it unchanged. */
    private record Sighting(Revision modified, Bytes document, int unchangedLooks) {}

    ApiServerRecords(Store store, String address, MemberIdentity self) {
        this.store = store;
        this.address = address;
        this.self = self;
        // Faster retries would count more polls than the other servers have had time to write.
        this.task = BackgroundTask.named("api-server-record")
                .every(EVERY)
                .backoff(EVERY, EVERY)
                .expecting(StoreException.class)
                .uninterruptible()
                .build(this::renew);
    }

    ApiServerRecords start() {
        task.start();
        return this;
    }

    /** Writes this server's record and reads the others, once. */
    void renew() {
        var put = new Operation.Put(Key.of(PREFIX + address), Bytes.utf8(document()));
        store.txn(new Operation.Txn(List.of(), List.of(put), List.of()));
        look();
    }

    /** An Endpoints object, in upstream's format. */
    private String document() {
        ObjectNode document = JsonMapper.shared().createObjectNode();
        document.put("kind", "Endpoints").put("apiVersion", "v1");
        document.putObject("metadata")
                .put("name", self.name())
                .put("uid", self.id().toString());
        document.putArray("subsets")
                .addObject()
                .putArray("addresses")
                .addObject()
                .put("ip", address);
        return document.toString();
    }

    private void look() {
        var range = new Operation.Range(KeyRange.prefix(Key.of(PREFIX)));
        SortedMap<String, Sighting> found = new TreeMap<>();
        for (KeyValue item :
                store.range(range, Consistency.LINEARIZABLE).answer().items()) {
            String other = item.key().bytes().utf8().substring(PREFIX.length());
            Sighting before = sightings.get(other);
            int unchanged =
                    before != null && before.modified().equals(item.modified()) ? before.unchangedLooks() + 1 : 0;
            if (unchanged <= MAX_UNCHANGED_LOOKS) {
                found.put(other, new Sighting(item.modified(), item.value(), unchanged));
            } else {
                delete(item);
            }
        }
        sightings = found;
    }

    private void delete(KeyValue record) {
        store.txn(new Operation.Txn(
                List.of(Compare.isModifiedAt(record.key(), record.modified())),
                List.of(new Operation.DeleteRange(KeyRange.single(record.key()), false)),
                List.of()));
    }

    @Override
    public List<String> all() {
        List<String> addresses = new ArrayList<>(sightings.keySet());
        if (!addresses.contains(address)) {
            addresses.add(address);
        }
        return addresses;
    }

    List<String> otherAddresses() {
        return sightings.keySet().stream()
                .filter(other -> !other.equals(address))
                .toList();
    }

    /** Returns the other Kvorum servers. A record that does not identify a Kvorum server was written by K3s. */
    List<ClusterMember> others() {
        List<ClusterMember> others = new ArrayList<>();
        sightings.forEach((place, sighting) -> {
            JsonNode metadata = metadata(sighting.document());
            String id = metadata.path("uid").asString("");
            if (!place.equals(address) && id.matches("[0-9a-f]{1,16}")) {
                others.add(new ClusterMember(
                        new MemberId(HexFormat.fromHexDigitsToLong(id)),
                        metadata.path("name").asString(""),
                        List.of(),
                        List.of(),
                        false));
            }
        });
        return others;
    }

    static JsonNode metadata(Bytes document) {
        try {
            return JsonMapper.shared().readTree(document.toByteArray()).path("metadata");
        } catch (JacksonException e) {
            return JsonMapper.shared().createObjectNode(); // in upstream's protobuf encoding
        }
    }

    /** A graceful shutdown removes the address immediately. */
    @Override
    public void close() {
        task.cancel();
        try {
            var delete = new Operation.DeleteRange(KeyRange.single(Key.of(PREFIX + address)), false);
            store.txn(new Operation.Txn(List.of(), List.of(delete), List.of()));
        } catch (StoreException e) {
            LOG.atDebug()
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to delete the API server endpoint record; it will expire");
        }
    }
}
