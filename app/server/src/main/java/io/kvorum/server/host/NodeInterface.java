package io.kvorum.server.host;

import io.kvorum.model.IpNetwork;
import io.kvorum.network.kernel.HostNetwork;
import java.util.Optional;

/** An address that a node uses, with its prefix length and its interface. */
record NodeInterface(String name, IpNetwork cidr) {
    static NodeInterface of(HostNetwork.Address address) {
        return new NodeInterface(address.link(), address.cidr());
    }

    /** Parses the result of {@link #toString}; empty if the text has another form. */
    static Optional<NodeInterface> parse(String line) {
        String[] words = line.split(" ", -1);
        return words.length == 2
                ? IpNetwork.cidr(words[1]).map(cidr -> new NodeInterface(words[0], cidr))
                : Optional.empty();
    }

    String address() {
        return cidr.addressText();
    }

    /** Returns true for a /32 or /128 address, which programs such as keepalived move between hosts. */
    boolean isSingleAddress() {
        return cidr.prefix() == cidr.bits();
    }

    @Override
    public String toString() {
        return name + " " + address() + "/" + cidr.prefix();
    }
}
