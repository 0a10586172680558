package io.kvorum.apiserver.authz;

/** An authorization decision. There are no deny rules: a request that no rule allows is rejected. */
public sealed interface Decision {
    /** @param reason names the rule that allowed it */
    record Allowed(String reason) implements Decision {}

    /** @param reason empty when the only reason is that no rule matches */
    record Rejected(String reason) implements Decision {}

    default boolean isAllowed() {
        return this instanceof Allowed;
    }
}
