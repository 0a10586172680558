package io.kvorum.snapshot;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.StateSnapshot;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.storage.NameKey;
import io.kvorum.mvcc.storage.Table;
import io.kvorum.raft.LogPosition;
import io.kvorum.store.StoreException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Presents the state of a running store as snapshot content. History, leases, users and alarms are copied byte for byte; members and
 * metadata are converted to etcd's format. Valid while the state is open. Not thread-safe.
 */
public final class StoreContent implements PointInTimeContent {
    private final StateSnapshot state;
    private final boolean isStale;

    public StoreContent(StateSnapshot state) {
        this(state, false);
    }

    private StoreContent(StateSnapshot state, boolean isStale) {
        this.state = state;
        this.isStale = isStale;
    }

    /** Captures all committed changes. Without a quorum, captures this member's state as stale, because it may be the last copy. */
    public static StoreContent of(EmbeddedStore store) {
        boolean isStale = false;
        try {
            store.readBarrier();
        } catch (StoreException _) {
            isStale = true;
        }
        return new StoreContent(store.freeze(), isStale);
    }

    @Override
    public boolean isStale() {
        return isStale;
    }

    @Override
    public void scan(EtcdBucket bucket, Visitor visitor) {
        switch (bucket) {
            case KEY -> state.scan(Table.RECORDS, visitor::visit);
            case LEASE -> state.scan(Table.LEASES, visitor::visit);
            case ALARM -> state.scan(Table.ALARMS, visitor::visit);
            case AUTH -> state.scan(Table.AUTH, visitor::visit);
            case AUTH_USERS -> show(byName(Table.USERS), visitor);
            case AUTH_ROLES -> show(byName(Table.ROLES), visitor);
            case MEMBERS -> show(members(), visitor);
            case META -> show(facts().ofMeta(), visitor);
            case CLUSTER -> show(facts().ofCluster(), visitor);
            case MEMBERS_REMOVED -> {}
        }
    }

    @Override
    public long sizeBytes() {
        return state.sizeInUseBytes();
    }

    @Override
    public Path scratch() {
        return state.scratch();
    }

    @Override
    public void close() {
        state.close();
    }

    private static void show(Map<Bytes, Bytes> ascending, Visitor visitor) {
        ascending.forEach(visitor::visit);
    }

    /** Keys the entries by full name, because etcd looks up users and roles by full name, regardless of length. */
    private SortedMap<Bytes, Bytes> byName(Table table) {
        SortedMap<Bytes, Bytes> records = new TreeMap<>(Comparator.naturalOrder());
        state.scan(table, (key, record) -> records.put(NameKey.nameOf(key, record), record));
        return records;
    }

    /**
     * Returns the snapshot's metadata without the cluster and storage versions, which a restoring etcd would compare with its own. etcd
     * sets the versions at its first start.
     */
    private SnapshotMeta facts() {
        LogPosition applied = state.applied();
        return new SnapshotMeta(
                applied.index(),
                applied.term(),
                state.compacted(),
                state.swept(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(confState()));
    }

    private Bytes confState() {
        String json = "{\"voters\":[%s],\"auto_leave\":false}".formatted(ids(false));
        return Bytes.utf8(
                ids(true).isEmpty()
                        ? json
                        : json.replace("],\"auto", "],\"learners\":[%s],\"auto".formatted(ids(true))));
    }

    private String ids(boolean isLearner) {
        return state.members().stream()
                .filter(member -> member.isLearner() == isLearner)
                .map(member -> Long.toUnsignedString(member.id().value()))
                .collect(Collectors.joining(","));
    }

    private SortedMap<Bytes, Bytes> members() {
        SortedMap<Bytes, Bytes> members = new TreeMap<>(Comparator.naturalOrder());
        for (ClusterMember member : state.members()) {
            members.put(Bytes.utf8(Long.toHexString(member.id().value())), Bytes.utf8(json(member)));
        }
        return members;
    }

    private static String json(ClusterMember member) {
        StringBuilder json = new StringBuilder("{\"id\":")
                .append(Long.toUnsignedString(member.id().value()))
                .append(",\"peerURLs\":")
                .append(texts(member.peerUrls()));
        if (member.isLearner()) {
            json.append(",\"isLearner\":true");
        }
        if (!member.name().isEmpty()) {
            json.append(",\"name\":").append(text(member.name()));
        }
        if (!member.clientUrls().isEmpty()) {
            json.append(",\"clientURLs\":").append(texts(member.clientUrls()));
        }
        return json.append('}').toString();
    }

    private static String texts(List<String> values) {
        return values.stream().map(StoreContent::text).collect(Collectors.joining(",", "[", "]"));
    }

    private static String text(String value) {
        StringBuilder quoted = new StringBuilder("\"");
        value.chars().forEach(letter -> {
            if (letter == '"' || letter == '\\') {
                quoted.append('\\').append((char) letter);
            } else if (letter < ' ') {
                quoted.append("\\u%04x".formatted(letter));
            } else {
                quoted.append((char) letter);
            }
        });
        return quoted.append('"').toString();
    }
}
