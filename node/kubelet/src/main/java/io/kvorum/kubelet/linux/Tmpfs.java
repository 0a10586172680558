package io.kvorum.kubelet.linux;

import java.util.Optional;

/** How a file system in memory begins: zero bytes of size mean the kernel's default; {@code swappable} is for what is no secret. */
public record Tmpfs(long sizeBytes, int mode, Optional<Long> group, boolean swappable) {
    String text() {
        return "mode=%o%s%s"
                .formatted(
                        mode,
                        sizeBytes > 0 ? ",size=" + sizeBytes : "",
                        group.map(gid -> ",gid=" + gid).orElse(""));
    }
}
