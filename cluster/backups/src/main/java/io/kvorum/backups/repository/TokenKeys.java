package io.kvorum.backups.repository;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The token keys of a repository {@code cluster}. Each writer of each cluster has its own, also if their tokens are equal, so that a
 * rotation removes no key that the backups of another one need. Pure.
 *
 * @param byId by the name of the key's file
 */
record TokenKeys(Map<String, Key> byId) {
    private static final String WRITER = "writer:";

    /**
     * The unencrypted fields of a key.
     *
     * @param mark see {@link BackupKeys#mark}
     * @param cluster see {@link BackupKeys#clusterTag}; empty if release 1.1 or earlier has written the key
     */
    record Key(String mark, String writer, String cluster) {
        static Key parse(String user, String host) {
            String[] owner = (host.startsWith(WRITER) ? host.substring(WRITER.length()) : "").split("@", 2);
            return new Key(user, owner[0], owner.length > 1 ? owner[1] : "");
        }

        String host() {
            return WRITER + writer + "@" + cluster;
        }
    }

    /**
     * Returns the IDs of the keys that no backup needs once the current key exists.
     *
     * @param otherClusters the tags of the other clusters that have data in the target
     */
    List<String> obsolete(Key current, BackupHistory history, Set<String> otherClusters, Instant now) {
        Set<String> clustersWithoutKey = new HashSet<>(otherClusters);
        Set<String> rivalsWithoutKey = new HashSet<>();
        history.rivals().forEach(rival -> rivalsWithoutKey.add(rival.writer().id()));
        for (Key key : byId.values()) {
            clustersWithoutKey.remove(key.cluster());
            if (key.cluster().equals(current.cluster())) {
                rivalsWithoutKey.remove(key.writer());
            }
        }
        if (!clustersWithoutKey.isEmpty() || !rivalsWithoutKey.isEmpty()) {
            return List.of(); // Any key may be the one that opens their backups.
        }
        return byId.entrySet().stream()
                .filter(each -> !each.getValue().equals(current))
                .filter(each -> !otherClusters.contains(each.getValue().cluster()))
                .filter(each -> each.getValue().writer().equals(current.writer()) || history.isAlone(now))
                .map(Map.Entry::getKey)
                .toList();
    }
}
