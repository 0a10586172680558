package io.kvorum.e2e.damage;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Selects cases that can share one start. Two files cannot if one is the source of the other's repair, or if the repair of one replaces
 * the other. Stateless.
 */
final class Batches {
    private static final Pattern SUFFIXES = Pattern.compile("(\\.(crt|key|backup))+$");
    private static final String STORE = "/server/db/.*(state\\.db(-wal)?|data\\.mdb|\\.log|raft_meta|snapshot_meta)$";
    private static final String IDENTITY = "/db/\\w+/(member-id|cluster-id|name|identity\\.backup)$";
    private static final Pattern DATABASE = Pattern.compile(STORE + "|\\.db$");
    private static final List<Dependency> DEPENDENCIES = List.of(
            new Dependency(STORE, "/server/"),
            new Dependency(IDENTITY, IDENTITY),
            new Dependency("/tls\\.backup", "/tls/(.*-ca\\.|service\\.)"),
            new Dependency("/node/password$", "/agent/client-kubelet"),
            new Dependency("/etcd/cluster-id$|/wal/identity$", "/wal/cluster$"),
            new Dependency("/server/token", "/server/(node|agent)-token$"),
            new Dependency("/agent/containerd/(.*\\.db|images-on-disk)$", "/agent/(containerd|images)/"),
            new Dependency("/imported-archives$|/agent/images/", "/blobs/|/fs/"));

    private record Dependency(Pattern one, Pattern other) {
        Dependency(String one, String other) {
            this(Pattern.compile(one), Pattern.compile(other));
        }

        boolean links(String first, String second) {
            return one.matcher(first).find() && other.matcher(second).find();
        }
    }

    private Batches() {}

    /** The first case, and every later one that is independent of those selected before it. */
    static List<Case> next(List<Case> pending) {
        List<Case> batch = new ArrayList<>();
        for (Case candidate : pending) {
            if (batch.stream().noneMatch(each -> areDependent(each.file(), candidate.file()))) {
                batch.add(candidate);
            }
        }
        return batch;
    }

    static boolean isDatabase(String file) {
        return DATABASE.matcher(file).find();
    }

    private static boolean areDependent(String one, String other) {
        return stem(one).equals(stem(other))
                || DEPENDENCIES.stream().anyMatch(each -> each.links(one, other) || each.links(other, one));
    }

    /** The name that a certificate, its key and their backups share. */
    private static String stem(String file) {
        return SUFFIXES.matcher(file).replaceFirst("");
    }
}
