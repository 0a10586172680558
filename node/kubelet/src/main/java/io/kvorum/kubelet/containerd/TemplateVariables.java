package io.kvorum.kubelet.containerd;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.registry.Registries;
import io.kvorum.kubelet.registry.RegistryHosts;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import tools.jackson.databind.json.JsonMapper;

/** The variables of a containerd template, under K3s's names. Pure. */
final class TemplateVariables {
    /** The functions that K3s adds. Its {@code deschemify} changes only Windows paths. */
    static final Map<String, UnaryOperator<Object>> FUNCTIONS =
            Map.of("toJson", value -> JsonMapper.shared().writeValueAsString(value), "deschemify", value -> value);

    private TemplateVariables() {}

    /** @param runtimes the detected {@link AlternativeRuntimes} */
    static Map<String, Object> of(ContainerdSettings settings, Map<String, Object> runtimes) {
        return Map.ofEntries(
                Map.entry("Program", "k3s"),
                Map.entry("NodeConfig", node(settings)),
                Map.entry("SystemdCgroup", settings.host().usesSystemd()),
                Map.entry("DisableCgroup", false),
                Map.entry("IsRunningInUserNS", false),
                Map.entry("SELinuxEnabled", settings.defaults().hasSeLinux()),
                Map.entry("EnableUnprivileged", true),
                Map.entry("NonrootDevices", settings.defaults().hasNonrootDevices()),
                Map.entry("ExtraRuntimes", runtimes),
                Map.entry(
                        "PrivateRegistryConfig",
                        registries(settings.registries().registries())));
    }

    private static Map<String, Object> node(ContainerdSettings settings) {
        NodePaths paths = settings.paths();
        Map<String, Object> containerd = Map.ofEntries(
                Map.entry("Address", paths.containerdSocket().toString()),
                Map.entry("Root", paths.containerdRoot().toString()),
                Map.entry("State", paths.containerdRun().toString()),
                Map.entry("Opt", paths.containerdRoot().toString()),
                Map.entry("Registry", paths.registryHosts().toString()),
                Map.entry("Log", paths.containerdLog().toString()),
                Map.entry("BlockIOConfig", ""),
                Map.entry("RDTConfig", ""));
        Map<String, Object> agent = Map.ofEntries(
                Map.entry("PauseImage", settings.pauseImage()),
                Map.entry("Snapshotter", settings.defaults().snapshotter()),
                Map.entry("CNIBinDir", settings.cni().plugins().toString()),
                Map.entry("CNIConfDir", settings.cni().configurations().toString()),
                Map.entry("Systemd", settings.host().usesSystemd()),
                Map.entry("ImageServiceSocket", ""));
        String runtime = settings.defaults().runtime();
        return Map.ofEntries(
                Map.entry("Containerd", containerd),
                Map.entry("AgentConfig", agent),
                Map.entry("DefaultRuntime", runtime.equals(ContainerDefaults.USUAL.runtime()) ? "" : runtime),
                Map.entry("NoFlannel", settings.cni().equals(CniDirectories.USUAL)),
                Map.entry("SELinux", settings.defaults().hasSeLinux()));
    }

    /** The endpoints already include a mirror's rewrite rule. */
    private static Map<String, Object> registries(Registries registries) {
        Map<String, Object> mirrors = new TreeMap<>();
        registries
                .mirrors()
                .forEach((name, endpoints) -> mirrors.put(
                        name,
                        Map.of(
                                "Endpoints",
                                endpoints.stream().map(URI::toString).toList(),
                                "Rewrites",
                                Map.of())));
        Map<String, Object> configs = new TreeMap<>();
        registries
                .access()
                .forEach((name, access) ->
                        configs.put(RegistryHosts.serverOf(name), Map.of("Auth", auth(access), "TLS", tls(access))));
        return Map.of("Mirrors", mirrors, "Configs", configs);
    }

    private static Map<String, String> auth(Registries.Access access) {
        return access.credentials()
                .map(each -> Map.of(
                        "Username",
                        each.user(),
                        "Password",
                        each.password(),
                        "Auth",
                        each.auth(),
                        "IdentityToken",
                        each.identityToken()))
                .orElse(Map.of());
    }

    private static Map<String, Object> tls(Registries.Access access) {
        if (!access.saysTls()) {
            return Map.of();
        }
        return Map.ofEntries(
                Map.entry("CAFile", access.authority().map(Path::toString).orElse("")),
                Map.entry(
                        "CertFile",
                        access.certificate()
                                .map(pair -> pair.certificate().toString())
                                .orElse("")),
                Map.entry(
                        "KeyFile",
                        access.certificate().map(pair -> pair.key().toString()).orElse("")),
                Map.entry("InsecureSkipVerify", access.skipsVerification()));
    }
}
