package io.kvorum.nodestate.replaced;

import java.time.Instant;

/** A {@link KeptEntry} as a node reports it to a server. */
public record KeptItem(String path, Origin origin, Instant time, int hours, long bytes) {
    /** The kubelet's endpoint. It takes the parameter {@code claim}, and lists (GET), holds (POST) or erases (DELETE) its entries. */
    public static final String ENDPOINT = "keptData";

    public static KeptItem of(KeptEntry entry) {
        String deviceBytes = entry.origin().detail(Origin.DEVICE_BYTES);
        long bytes = deviceBytes.matches("\\d{1,18}") ? Long.parseLong(deviceBytes) : entry.bytes();
        return new KeptItem(entry.path().toString(), entry.origin(), entry.time(), entry.hours(), bytes);
    }
}
