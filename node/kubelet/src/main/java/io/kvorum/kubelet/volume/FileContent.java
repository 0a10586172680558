package io.kvorum.kubelet.volume;

import io.kvorum.model.Bytes;
import java.util.Optional;

/** What a file of a projected volume holds, its permission bits and the user it belongs to, if that is not root. */
record FileContent(Bytes bytes, int mode, Optional<Long> owner) {
    FileContent(Bytes bytes, int mode) {
        this(bytes, mode, Optional.empty());
    }
}
