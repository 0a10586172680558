package io.kvorum.kubelet.server;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** An authenticated user. */
record Caller(String user, String uid, List<String> groups, SortedMap<String, List<String>> extra) {
    Caller {
        groups = List.copyOf(groups);
        extra = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(extra));
    }
}
