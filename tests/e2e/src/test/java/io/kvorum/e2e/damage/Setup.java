package io.kvorum.e2e.damage;

import io.kvorum.e2e.fixture.Lab;
import java.util.List;

/** The role of the host whose files are damaged. That host is h1; its peers are servers without a kubelet. */
enum Setup {
    SQLITE,
    ETCD,
    THREE("h2", "h3"),
    AGENT("h2");

    final List<String> peers;

    Setup(String... peers) {
        this.peers = List.of(peers);
    }

    boolean hasEtcd() {
        return this == ETCD || this == THREE;
    }

    Lab lab(String name, String subnet) {
        return new Lab(name, subnet, 1 + peers.size());
    }
}
