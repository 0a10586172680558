package io.kvorum.certificates;

import java.util.List;

/**
 * The cluster's CAs and their files.
 *
 * @param name K3s's name for the certificate; the key's name adds {@code Key}
 * @param file the path in {@code server/tls}, without {@code .crt} or {@code .key}
 * @param label the prefix of the subject
 */
record CaFiles(String name, String file, String label) {
    static final List<CaFiles> ALL = List.of(
            new CaFiles("ServerCA", "server-ca", "k3s-server-ca"),
            new CaFiles("ClientCA", "client-ca", "k3s-client-ca"),
            new CaFiles("RequestHeaderCA", "request-header-ca", "k3s-request-header-ca"),
            new CaFiles("ETCDServerCA", "etcd/server-ca", "etcd-server-ca"),
            new CaFiles("ETCDPeerCA", "etcd/peer-ca", "etcd-peer-ca"));

    /** K3s's name for the service account signing key, which has no certificate. */
    static final String SERVICE_KEY = "ServiceKey";

    static final String SERVICE_KEY_FILE = "service.key";

    String keyName() {
        return name + "Key";
    }
}
