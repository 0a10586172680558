package io.kvorum.model;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** IPv4 or IPv6. */
public enum IpFamily {
    IPV4("IPv4", 32, "0.0.0.0", "127.0.0.0/8", "224.0.0.0/4"),
    IPV6("IPv6", 128, "::", "::1/128", "ff00::/8");

    private final String apiName;
    private final int bits;
    private final String anyAddress;
    private final String loopbackCidr;
    private final String multicastCidr;

    IpFamily(String apiName, int bits, String anyAddress, String loopbackCidr, String multicastCidr) {
        this.apiName = apiName;
        this.bits = bits;
        this.anyAddress = anyAddress;
        this.loopbackCidr = loopbackCidr;
        this.multicastCidr = multicastCidr;
    }

    /** Returns the family of a valid address or CIDR. */
    public static IpFamily of(String text) {
        return text.contains(":") ? IPV6 : IPV4;
    }

    /** Returns the families of valid addresses or CIDRs, in their order. */
    public static List<IpFamily> allOf(List<String> texts) {
        return texts.stream().map(IpFamily::of).distinct().toList();
    }

    public boolean includes(String text) {
        return of(text) == this;
    }

    public List<String> filter(List<String> texts) {
        return texts.stream().filter(this::includes).toList();
    }

    public Optional<String> first(List<String> texts) {
        return texts.stream().filter(this::includes).findFirst();
    }

    /** Returns the addresses with those of this family first. */
    public List<String> sortFirst(List<String> texts) {
        return texts.stream()
                .sorted(Comparator.comparing(text -> !includes(text)))
                .toList();
    }

    /** Selects the variant of a name or number for this family. */
    public <T> T select(T ofIpv4, T ofIpv6) {
        return this == IPV4 ? ofIpv4 : ofIpv6;
    }

    public int bits() {
        return bits;
    }

    public String anyAddress() {
        return anyAddress;
    }

    public String loopbackCidr() {
        return loopbackCidr;
    }

    public String multicastCidr() {
        return multicastCidr;
    }

    /** Returns the name in the Kubernetes API. */
    @Override
    public String toString() {
        return apiName;
    }
}
