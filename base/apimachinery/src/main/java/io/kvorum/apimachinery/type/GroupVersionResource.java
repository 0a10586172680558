package io.kvorum.apimachinery.type;

import org.jspecify.annotations.Nullable;

/** Identifies a resource, such as apps, v1, deployments. */
public record GroupVersionResource(String group, String version, String resource) {
    public GroupVersion groupVersion() {
        return new GroupVersion(group, version);
    }

    /** Returns the name used in error messages, such as {@code pods} or {@code deployments.apps}. */
    public String qualified() {
        return group.isEmpty() ? resource : resource + "." + group;
    }

    // Implemented explicitly, because a record's generated methods are slow until the JIT has fully optimized their
    // callers.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupVersionResource that
                && resource.equals(that.resource)
                && group.equals(that.group)
                && version.equals(that.version);
    }

    @Override
    public int hashCode() {
        return (group.hashCode() * 31 + version.hashCode()) * 31 + resource.hashCode();
    }
}
