package io.kvorum.network.proxy;

import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the rules for control plane ports from a table that a release without {@link ListenerGuard} left in the kernel. Such a rule can
 * keep the node from the servers, which it needs for a sync. The first sync restores the permitted ones. Stateless.
 */
public final class ServiceRuleRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceRuleRepair.class);
    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final int DEFAULT_API_PORT = 6443;

    /** An element with a numeric protocol, unless it leads to the backends of a cluster IP. */
    private static final Pattern ELEMENT =
            Pattern.compile("(?<=\\s)((?:[\\d.]{7,15} \\. )?)(6|17) \\. (\\d{1,5}) : (?!goto in-)");

    private ServiceRuleRepair() {}

    /** Call it before the node connects to a server or a datastore. */
    public static void run(ControlPlaneAccess access) {
        run(access, List.of());
    }

    /** @param prefix a command prefix, for example to enter a network namespace */
    static void run(ControlPlaneAccess access, List<String> prefix) {
        try {
            if (!list(prefix, NftTableBuilder.NODE_PORTS).succeeded()
                    || list(prefix, NftTableBuilder.EXTERNAL_ADDRESSES).succeeded()) {
                return; // There is no table, or the guard has checked its rules.
            }
            String script = deletions(access, prefix);
            if (!script.isEmpty()) {
                nft(prefix, script, "-f", "-").runOrThrow();
                LOG.atWarn()
                        .addKeyValue("count", script.lines().count())
                        .log("removed Service rules for control plane ports");
            }
        } catch (CommandFailed failure) {
            LOG.atWarn()
                    .addKeyValue("reason", failure.getMessage())
                    .addKeyValue("remedy", "nft delete table ip " + NftScript.TABLE)
                    .log("failed to check the Service rules for control plane ports");
        }
    }

    private static String deletions(ControlPlaneAccess access, List<String> prefix) {
        Set<String> endpoints = access.endpoints().stream()
                .flatMap(endpoint -> ResolvedEndpoints.resolve(endpoint).stream())
                .collect(Collectors.toSet());
        // The other servers probably use the same port as the configured one.
        Set<Integer> ports = new HashSet<>(Set.of(DEFAULT_API_PORT));
        access.endpoints().forEach(endpoint -> ports.add(endpoint.getPort()));
        ports.remove(ControlPlaneAccess.HTTPS);
        StringBuilder script = new StringBuilder();
        for (String map : NftScript.maps()) {
            Matcher element = ELEMENT.matcher(list(prefix, map).output());
            while (element.find()) {
                String protocol = element.group(2).equals("6") ? "tcp" : "udp";
                int port = Integer.parseInt(element.group(3));
                String key = element.group(1) + protocol + " . " + port;
                if (ports.contains(port) || access.hasPort(protocol, port) || endpoints.contains(key)) {
                    script.append("delete element ip %s %s { %s }\n".formatted(NftScript.TABLE, map, key));
                }
            }
        }
        return script.toString();
    }

    private static Command.Outcome list(List<String> prefix, String map) {
        return nft(prefix, "", "-n", "list", "map", "ip", NftScript.TABLE, map).run();
    }

    private static Command nft(List<String> prefix, String input, String... arguments) {
        List<String> words = new ArrayList<>(prefix);
        words.add("nft");
        words.addAll(List.of(arguments));
        return new Command(words, input, DEADLINE);
    }
}
