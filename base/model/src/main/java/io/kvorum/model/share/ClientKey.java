package io.kvorum.model.share;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The party that gets one share of a resource. */
public record ClientKey(Kind kind, String name) {
    private static final String SERVICE_ACCOUNT = "system:serviceaccount:";
    private static final List<String> USERS_OF_ALL_NODES = List.of("system:kube-proxy", "system:k3s-controller");

    /** The source of the name. */
    public enum Kind {
        USER,
        NAMESPACE,
        ADDRESS,
        LOOPBACK
    }

    /** All service accounts of a namespace are one client, because a tenant can create any number of them. */
    public static ClientKey ofUser(String user) {
        int end = user.startsWith(SERVICE_ACCOUNT) ? user.indexOf(':', SERVICE_ACCOUNT.length()) : -1;
        return end < 0
                ? new ClientKey(Kind.USER, user)
                : new ClientKey(Kind.NAMESPACE, user.substring(SERVICE_ACCOUNT.length(), end));
    }

    /** Divides the users that all nodes have in common by source address. A node can get any number of their certificates. */
    public static ClientKey ofUser(String user, ClientKey address) {
        return ofUser(USERS_OF_ALL_NODES.contains(user) ? user + " at " + address.name() : user);
    }

    /** Returns the key of a client that has not authenticated. A closed socket may have no address. */
    public static ClientKey ofAddress(@Nullable SocketAddress remote) {
        if (remote instanceof InetSocketAddress inet) {
            Kind kind = inet.getAddress().isLoopbackAddress() ? Kind.LOOPBACK : Kind.ADDRESS;
            return new ClientKey(kind, inet.getAddress().getHostAddress());
        }
        return new ClientKey(Kind.ADDRESS, "unknown");
    }

    public boolean isAuthenticated() {
        return kind == Kind.USER || kind == Kind.NAMESPACE;
    }

    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT) + " " + name;
    }
}
