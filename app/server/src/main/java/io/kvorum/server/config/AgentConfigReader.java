package io.kvorum.server.config;

import io.kvorum.server.config.AgentConfig.JoinSecret;
import io.kvorum.server.config.ServerConfig.NodeSettings;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts {@link Settings} to an {@link AgentConfig}. {@link ServerConfigReader} reads the options that servers have too. */
public final class AgentConfigReader {
    private AgentConfigReader() {}

    /** @throws ConfigurationProblems with all errors at once */
    public static AgentConfig read(Settings settings, HostInfo machine) {
        var shared = new ServerConfigReader(settings, machine);
        @Nullable URI server = shared.server();
        if (server == null) {
            settings.problem(
                    "--server is required: the URL of a server, such as https://10.0.0.1:6443 (or set K3S_URL)");
        }
        @Nullable String token = shared.secret(ServerOptions.TOKEN, ServerOptions.TOKEN_FILE);
        if (token == null) {
            settings.problem(
                    "--token is required: the content of server/token on a server (or set K3S_TOKEN or --token-file)");
        }
        NodeAddressSelector addresses = NodeAddressSelector.read(settings, machine);
        NodeSettings node = shared.node(addresses.select(List.of(addresses.likelyFamily()), settings));
        int port = shared.balancerPort();
        boolean isVerbose = settings.isOn(NodeOptions.DEBUG);
        settings.rejectIfProblematic();
        return new AgentConfig(
                settings.get(NodeOptions.DATA_DIR).toAbsolutePath(),
                Objects.requireNonNull(server),
                new JoinSecret(Objects.requireNonNull(token)),
                !settings.isOn(NodeOptions.DISABLE_APISERVER_LB),
                port,
                node,
                addresses,
                isVerbose);
    }
}
