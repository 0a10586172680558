package io.kvorum.apiserver.authn;

import java.util.Set;

/** Who gets in without credentials, as {@code system:anonymous}. */
public sealed interface AnonymousAccess {
    /** Nobody, as K3s has it. */
    static AnonymousAccess none() {
        return new ToPaths(Set.of());
    }

    /** Anybody, everywhere that the policy lets such callers go. */
    record Everywhere() implements AnonymousAccess {}

    /** @param paths whole ones, such as {@code /livez} */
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
