package io.kvorum.certificates;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * Lists the configured names and addresses of all servers, which may have different flags. Each server writes a record to the store: its
 * member ID and its names, one per line. A record counts while its server is a member or has a Node, so a removed server's host can join
 * as an agent. Reads need no quorum. Thread-safe.
 */
public final class ServerNameRecords {
    private static final String PREFIX = "/kvorum/server-names/";

    /** Nodes cannot set this label. */
    private static final String SERVER_NODES =
            "/api/v1/nodes?resourceVersion=0&labelSelector=node-role.kubernetes.io/control-plane";

    private final Store store;
    private final ClusterApi api;
    private final String memberId;
    private final Supplier<List<String>> allMemberIds;

    public ServerNameRecords(Store store, ClusterApi api, String memberId, Supplier<List<String>> allMemberIds) {
        this.store = store;
        this.api = api;
        this.memberId = memberId;
        this.allMemberIds = allMemberIds;
    }

    /** Writes this server's record, unless it is up to date. */
    void publish(ServerCertificates.Names names) {
        Key key = Key.of(PREFIX + names.nodeName());
        Bytes value = Bytes.utf8(memberId + "\n" + String.join("\n", names.apiNames()));
        if (read(KeyRange.single(key)).stream().noneMatch(item -> item.value().equals(value))) {
            store.txn(new Operation.Txn(List.of(), List.of(new Operation.Put(key, value)), List.of()));
        }
    }

    /** Returns the names in the records, and those in Nodes, because a stopped server may have no record after a restore. */
    List<String> all() {
        List<String> names = new ArrayList<>();
        Set<String> nodeNames = new TreeSet<>();
        for (JsonNode node : serverNodes()) {
            nodeNames.add(node.at("/metadata/name").asString(""));
            names.addAll(node.at("/status/addresses").findValuesAsString("address"));
        }
        names.addAll(nodeNames);
        List<String> memberIds = allMemberIds.get();
        for (KeyValue item : read(KeyRange.prefix(Key.of(PREFIX)))) {
            List<String> lines = List.of(item.value().utf8().split("\n", -1));
            if (memberIds.contains(lines.getFirst())
                    || nodeNames.contains(item.key().bytes().utf8().substring(PREFIX.length()))) {
                names.addAll(lines.subList(1, lines.size()));
            }
        }
        return names;
    }

    private JsonNode serverNodes() {
        try {
            return api.find(SERVER_NODES).orElseThrow().path("items");
        } catch (IOException e) {
            throw new UncheckedIOException("failed to list the servers' Nodes", e);
        }
    }

    private List<KeyValue> read(KeyRange range) {
        return store.range(new Operation.Range(range), Consistency.SERIALIZABLE)
                .answer()
                .items();
    }
}
