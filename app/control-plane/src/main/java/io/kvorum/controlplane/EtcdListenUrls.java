package io.kvorum.controlplane;

import io.kvorum.model.argument.ArgumentValues;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts etcd's {@code listen-*-urls} arguments to socket addresses. Stateless. */
final class EtcdListenUrls {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdListenUrls.class);

    private EtcdListenUrls() {}

    /** @throws IllegalArgumentException if the URL has another scheme, a host name other than localhost, or no port */
    static InetSocketAddress parse(String text, String scheme) {
        URI url = URI.create(text);
        if (!scheme.equals(url.getScheme()) || url.getHost() == null || url.getPort() < 1) {
            throw new IllegalArgumentException(
                    "a URL that is not %s://IP:PORT is left out; the other URLs apply".formatted(scheme));
        }
        return new InetSocketAddress(
                InetAddress.ofLiteral(url.getHost().equals("localhost") ? "127.0.0.1" : url.getHost()), url.getPort());
    }

    /** Returns the addresses that can be bound together. Logs the others, because Kubernetes does not need these listeners. */
    static List<InetSocketAddress> available(String urls, String scheme) {
        List<InetSocketAddress> chosen = new ArrayList<>();
        for (String url : ArgumentValues.items(urls)) {
            InetSocketAddress address = parse(url, scheme);
            if (chosen.stream().noneMatch(other -> covers(other, address)) && canBind(address)) {
                chosen.removeIf(other -> covers(address, other));
                chosen.add(address);
            }
        }
        return chosen;
    }

    /** Returns the URLs that none of the addresses serves. */
    static List<String> unserved(String urls, String scheme, List<InetSocketAddress> bound) {
        return ArgumentValues.items(urls).stream()
                .filter(url -> bound.stream().noneMatch(address -> covers(address, parse(url, scheme))))
                .toList();
    }

    private static boolean covers(InetSocketAddress one, InetSocketAddress other) {
        return one.equals(other) || (one.getAddress().isAnyLocalAddress() && one.getPort() == other.getPort());
    }

    private static boolean canBind(InetSocketAddress address) {
        try (var socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
            return true;
        } catch (IOException e) {
            LOG.atError()
                    .addKeyValue("address", address)
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to listen on an etcd address, continuing without it");
            return false;
        }
    }
}
