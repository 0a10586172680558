package io.kvorum.apimachinery.type;

import org.jspecify.annotations.Nullable;

/** Identifies a kind, such as apps, v1, Deployment. */
public record GroupVersionKind(String group, String version, String kind) {
    public GroupVersion groupVersion() {
        return new GroupVersion(group, version);
    }

    // Implemented explicitly, because a record's generated methods are slow until the JIT has fully optimized their
    // callers.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupVersionKind that
                && kind.equals(that.kind)
                && group.equals(that.group)
                && version.equals(that.version);
    }

    @Override
    public int hashCode() {
        return (group.hashCode() * 31 + version.hashCode()) * 31 + kind.hashCode();
    }
}
