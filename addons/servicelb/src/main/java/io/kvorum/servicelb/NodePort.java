package io.kvorum.servicelb;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A port and protocol on a node. */
record NodePort(String protocol, int number) {
    static NodePort of(@Nullable String protocol, int number) {
        return new NodePort(Optional.ofNullable(protocol).orElse("TCP"), number);
    }

    @Override
    public String toString() {
        return number + "/" + protocol;
    }
}
