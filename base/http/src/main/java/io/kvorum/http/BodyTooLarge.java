package io.kvorum.http;

import java.io.IOException;

/** A request body exceeds the listener's limit; the response is 413. */
public final class BodyTooLarge extends IOException {
    private final long limitBytes;

    public BodyTooLarge(long limitBytes) {
        super("request body is longer than " + limitBytes + " bytes; send a smaller request");
        this.limitBytes = limitBytes;
    }

    public long limitBytes() {
        return limitBytes;
    }
}
