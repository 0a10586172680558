package io.kvorum.ingress;

import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps users' routes off the entry points for probes and metrics. A priority is not enough, because a TCP route takes precedence over
 * all HTTP routes. Admission rejects routes that name an entry point with the prefix {@code kvorum-}.
 *
 * @param probes the name of the entry point for the kubelet's probes
 * @param servesPing true if that entry point serves {@code /ping}. Traefik serves it on only one, so the file provider must then serve it
 *     on the entry point {@code traefik}
 */
record InternalEntryPoints(String probes, boolean servesPing) {
    static final int PROBE_PORT = 10_244;
    static final String METRICS = "metrics";

    static InternalEntryPoints addTo(
            Arguments arguments, ClusterState site, boolean isOnHostNetwork, boolean hasOwnFileProvider) {
        setDefaultEntryPoints(arguments);
        protectMetrics(arguments, site);
        String probes = "kvorum-probes-" + site.id();
        arguments.add(option(probes, "address"), hiddenFromGateways(probeHost(isOnHostNetwork) + ":" + PROBE_PORT));
        // the dashboard of api.insecure has a higher priority than any route of the file provider
        boolean servesPing = !hasOwnFileProvider
                && arguments.has("ping")
                && Stream.of("api.insecure", "ping.entrypoint", "ping.manualrouting")
                        .noneMatch(arguments::has);
        if (servesPing) {
            arguments.add("ping.entrypoint", probes);
        }
        return new InternalEntryPoints(probes, servesPing);
    }

    /** Returns the address of the entry point for probes; empty for all addresses of the pod. */
    static String probeHost(boolean isOnHostNetwork) {
        return isOnHostNetwork ? "127.0.0.1" : "";
    }

    /** Without a default, Traefik attaches a route that names no entry point to all except {@code traefik}. */
    private static void setDefaultEntryPoints(Arguments arguments) {
        List<String> names = arguments.children("entryPoints");
        if (names.stream().noneMatch(name -> arguments.has(option(name, "asDefault")))) {
            List<String> external = names.stream()
                    .filter(name -> !name.equals(EntryPoint.INTERNAL) && !name.equals(METRICS))
                    .toList();
            (external.isEmpty() ? List.of(EntryPoint.INTERNAL) : external)
                    .forEach(name -> arguments.add(option(name, "asDefault"), true));
        }
    }

    /** Renames the entry point only when necessary, because administrators' routes may name it too. */
    private static void protectMetrics(Arguments arguments, ClusterState site) {
        String address = option(METRICS, "address");
        if (arguments.has(InstallConfiguration.GATEWAY)) {
            arguments.value(address).ifPresent(value -> arguments.add(address, hiddenFromGateways(value)));
        }
        if (site.hasTcpRouteOnMetrics()) {
            arguments.renameEntryPoint(METRICS, "kvorum-metrics-" + site.id());
        }
    }

    /** Adds a leading zero to the port. Traefik finds the entry point of a Gateway's listener by comparing the ports as text. */
    private static String hiddenFromGateways(String address) {
        return new StringBuilder(address)
                .insert(address.lastIndexOf(':') + 1, '0')
                .toString();
    }

    private static String option(String entryPoint, String name) {
        return "entryPoints." + entryPoint + "." + name;
    }
}
