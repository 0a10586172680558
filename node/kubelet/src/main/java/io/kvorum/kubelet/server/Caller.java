package io.kvorum.kubelet.server;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Somebody whom the cluster knows, as its reviews name him. */
record Caller(String user, String uid, List<String> groups, SortedMap<String, List<String>> extra) {
    Caller {
        groups = List.copyOf(groups);
        extra = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(extra));
    }
}
