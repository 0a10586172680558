package io.kvorum.server.config;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.model.argument.UnsupportedValue;
import io.kvorum.model.argument.ValueCheck;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The API server's address arguments. In K3s, {@code bind-address} leaves the API port open on all addresses, and
 * nodes and pods may depend on that. It therefore applies only if it names the node IP, which they connect to. Stateless.
 */
public final class ApiAddressArguments {
    private static final ComponentArgument BIND = ComponentArgument.of(
                    "bind-address", "IP address", "Like --bind-address, but only for the node IP")
            .withCheck(ValueCheck.of(InetAddress::ofLiteral));
    private static final ComponentArgument ADVERTISE = ComponentArgument.of(
                    "advertise-address", "IP address", "Overrides --advertise-address")
            .withCheck(ValueCheck.of(ApiAddressArguments::checkAdvertised));
    static final List<ComponentArgument> ALL = List.of(BIND, ADVERTISE);

    private ApiAddressArguments() {}

    /** Returns the address to listen on, and reports an argument that does not apply. */
    static String bindAddress(Settings settings, String nodeAddress) {
        String ofFlag = settings.get(ServerOptions.BIND_ADDRESS);
        String wanted = find(settings, BIND).orElse(ofFlag);
        if (wanted.equals(ofFlag)) {
            return ofFlag;
        }
        Optional<String> obstacle = obstacle(settings, ofFlag, wanted.equals(nodeAddress));
        obstacle.ifPresent(reason -> settings.reject(ServerOptions.KUBE_APISERVER_ARG, BIND.name(), reason));
        return obstacle.isPresent() ? ofFlag : wanted;
    }

    static Optional<String> advertiseAddress(Settings settings, IpFamily family) {
        if (find(settings, ADVERTISE)
                .filter(address -> !family.includes(address))
                .isPresent()) {
            settings.reportUnsupported(
                    ServerOptions.KUBE_APISERVER_ARG,
                    ADVERTISE.name(),
                    "must be an %s address, like the node IP".formatted(family));
        }
        Optional<String> ofFlag = settings.find(ServerOptions.ADVERTISE_ADDRESS);
        return find(settings, ADVERTISE).filter(family::includes).or(() -> ofFlag);
    }

    private static Optional<String> obstacle(Settings settings, String ofFlag, boolean isNodeIp) {
        if (!InetAddress.ofLiteral(ofFlag).isAnyLocalAddress()) {
            return Optional.of("--bind-address names another address");
        }
        if (settings.isSet(ServerOptions.VIRTUAL_IP)) {
            return Optional.of("--virtual-ip requires the API server to listen on all addresses");
        }
        return isNodeIp
                ? Optional.empty()
                : Optional.of(
                        "pods and nodes reach the API at the node IP; to close that address anyway, set --bind-address");
    }

    /** Treats a wildcard address as unset. */
    private static Optional<String> find(Settings settings, ComponentArgument argument) {
        return Optional.ofNullable(
                        settings.arguments(ServerOptions.KUBE_APISERVER_ARG).get(argument.name()))
                .map(InetAddress::ofLiteral)
                .filter(address -> !address.isAnyLocalAddress())
                .map(InetAddress::getHostAddress)
                .map(IpNetwork::canonical);
    }

    private static void checkAdvertised(String text) {
        if (IpNetwork.address(text).isEmpty() || InetAddress.ofLiteral(text).isLoopbackAddress()) {
            throw new UnsupportedValue("must be an IP address that pods can reach");
        }
    }
}
