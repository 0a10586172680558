package io.kvorum.registry.cache;

import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.model.Bytes;
import io.kvorum.model.JsonSpans;

/** Lets a list of one node's pods skip the other pods without parsing them. Each kubelet requests such a list. Stateless. */
final class NodeNameHash {
    /** The hash of a pod or selection that may have any node name. */
    static final int ANY = 0;

    private NodeNameHash() {}

    static int ofPod(Bytes json) {
        byte[] pod = json.toByteArray();
        String name = JsonSpans.rawString(pod, JsonSpans.field(pod, 0, "spec", "nodeName"));
        return name.isEmpty() || name.contains("\\") ? ANY : name.hashCode();
    }

    static int of(Selection selection) {
        return selection.fields().exact("spec.nodeName").map(String::hashCode).orElse(ANY);
    }

    static boolean differ(int one, int other) {
        return one != other && one != ANY && other != ANY;
    }
}
