package io.kvorum.kubelet.volume;

import io.kvorum.model.Bytes;
import java.util.Optional;

/** The content, mode and non-root owner of a file in a projected volume. */
record FileContent(Bytes bytes, int mode, Optional<Long> owner) {
    FileContent(Bytes bytes, int mode) {
        this(bytes, mode, Optional.empty());
    }
}
