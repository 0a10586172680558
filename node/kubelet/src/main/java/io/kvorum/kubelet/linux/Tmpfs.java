package io.kvorum.kubelet.linux;

import java.util.Optional;

/** The mount options of a tmpfs. A size of zero means the kernel's default; {@code swappable} must be false for secrets. */
public record Tmpfs(long sizeBytes, int mode, Optional<Long> group, boolean swappable) {
    String text() {
        return "mode=%o%s%s"
                .formatted(
                        mode,
                        sizeBytes > 0 ? ",size=" + sizeBytes : "",
                        group.map(gid -> ",gid=" + gid).orElse(""));
    }
}
