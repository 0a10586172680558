package io.kvorum.bench.cluster;

import java.nio.file.Path;

/**
 * The address and directories of one member.
 *
 * @param host a separate loopback address, so that all members can use etcd's ports
 * @param directory the directory with its data and log
 * @param certificates the directory with the run's certificates
 */
public record MemberLocation(String name, String host, Path directory, Path certificates, boolean isSecured) {
    static final int CLIENT_PORT = 2379;
    private static final int PEER_PORT = 2380;

    String clientUrl() {
        return scheme() + "://" + host + ":" + CLIENT_PORT;
    }

    String peerUrl() {
        return scheme() + "://" + host + ":" + PEER_PORT;
    }

    private String scheme() {
        return isSecured ? "https" : "http";
    }

    Path data() {
        return directory.resolve("data");
    }
}
