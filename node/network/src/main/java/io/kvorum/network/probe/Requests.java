package io.kvorum.network.probe;

import java.net.InetSocketAddress;
import java.util.Optional;

/** The requests of a probe. Each returns the reason of its failure, and has a timeout. */
interface Requests {
    Optional<String> echo(InetSocketAddress address, int payloadBytes);

    /** Any response counts as a success. */
    Optional<String> resolve(InetSocketAddress server, byte[] query);

    Optional<String> connect(InetSocketAddress address);

    /** Returns true if the other host refuses a connection from this host, as opposed to accepting or dropping it. */
    boolean isRefusedForHost(InetSocketAddress address);
}
