package io.kvorum.kubelet.config;

import java.util.Arrays;
import java.util.Optional;

/** An eviction signal, with its name in kubelet arguments. Ordered by urgency, highest first. */
public enum EvictionSignal {
    MEMORY("memory.available", "memory", Condition.MEMORY),
    NODE_DISK("nodefs.available", "ephemeral-storage", Condition.DISK),
    IMAGE_DISK("imagefs.available", "ephemeral-storage", Condition.DISK),
    NODE_INODES("nodefs.inodesFree", "inodes", Condition.DISK),
    IMAGE_INODES("imagefs.inodesFree", "inodes", Condition.DISK),
    PIDS("pid.available", "pids", Condition.PIDS);

    /** The Node condition that reports the pressure. */
    public enum Condition {
        MEMORY,
        DISK,
        PIDS
    }

    private final String text;
    private final String resource;
    private final Condition condition;

    EvictionSignal(String text, String resource, Condition condition) {
        this.text = text;
        this.resource = resource;
        this.condition = condition;
    }

    public static Optional<EvictionSignal> of(String text) {
        return Arrays.stream(values()).filter(each -> each.text.equals(text)).findFirst();
    }

    public String text() {
        return text;
    }

    /** Returns the resource name used in requests and events. */
    public String resource() {
        return resource;
    }

    public Condition condition() {
        return condition;
    }

    public boolean isInBytes() {
        return this == MEMORY || this == NODE_DISK || this == IMAGE_DISK;
    }
}
