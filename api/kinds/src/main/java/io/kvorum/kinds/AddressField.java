package io.kvorum.kinds;

/**
 * A field that holds IP addresses or CIDRs.
 *
 * @param path dotted, with {@code []} after each list
 * @param isJudgedByRules whether the kind's own validation rejects values that are not addresses
 * @param isDestination whether traffic is sent there, which rules out unspecified and link-local addresses
 */
public record AddressField(String path, boolean isNetwork, boolean isJudgedByRules, boolean isDestination) {
    public static AddressField address(String path) {
        return new AddressField(path, false, false, false);
    }

    public static AddressField network(String path) {
        return new AddressField(path, true, false, false);
    }

    public AddressField judgedByRules() {
        return new AddressField(path, isNetwork, true, isDestination);
    }

    public AddressField asDestination() {
        return new AddressField(path, isNetwork, isJudgedByRules, true);
    }
}
