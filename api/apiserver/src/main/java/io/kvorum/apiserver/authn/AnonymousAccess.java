package io.kvorum.apiserver.authn;

import java.util.Set;

/** The paths that accept requests without credentials, as {@code system:anonymous}. */
public sealed interface AnonymousAccess {
    /** Anonymous access is disabled, as in K3s. */
    static AnonymousAccess none() {
        return new ToPaths(Set.of());
    }

    /** Anonymous requests are accepted on all paths, subject to authorization. */
    record Everywhere() implements AnonymousAccess {}

    /** @param paths exact paths, such as {@code /livez} */
    record ToPaths(Set<String> paths) implements AnonymousAccess {
        public ToPaths {
            paths = Set.copyOf(paths);
        }
    }

    default boolean isAllowed(String path) {
        return switch (this) {
            case Everywhere() -> true;
            case ToPaths(Set<String> paths) -> paths.contains(path);
        };
    }
}
