package io.kvorum.server.config;

import static io.kvorum.server.config.OptionType.ARGUMENTS;
import static io.kvorum.server.config.OptionType.BOOLEAN;
import static io.kvorum.server.config.OptionType.IP_ADDRESSES;
import static io.kvorum.server.config.OptionType.LIST;
import static io.kvorum.server.config.OptionType.PATH;
import static io.kvorum.server.config.OptionType.PORT;
import static io.kvorum.server.config.OptionType.SECRET;
import static io.kvorum.server.config.OptionType.STRING;

import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.kubelet.containerd.ContainerDefaults;
import io.kvorum.kubelet.containerd.RuntimeEndpoints;
import io.kvorum.kubelet.image.CredentialProviders;
import io.kvorum.model.argument.ValueCheck;
import io.kvorum.server.config.Option.Support;
import java.nio.file.Path;
import java.util.List;

/** Declares the options that {@code server} and {@code agent} share; see {@link ServerOptions}. Thread-safe. */
public final class NodeOptions {
    /** A constant, so that the annotations of other commands can use it. */
    public static final String DEFAULT_DATA_DIR = "/var/lib/rancher/k3s";

    static final OptionGroup GENERAL = OptionGroup.ofServerAndAgent("General");
    private static final OptionGroup NODE = OptionGroup.ofServerAndAgent("Node");
    private static final OptionGroup RUNTIME = OptionGroup.ofServerAndAgent("Container runtime");
    private static final OptionGroup LOGGING = OptionGroup.ofServerAndAgent("Logging");
    static final List<OptionGroup> GROUPS = List.of(NODE, RUNTIME, LOGGING);

    public static final Option<Path> CONFIG = GENERAL.flag("config", PATH)
            .alias("c")
            .variable("K3S_CONFIG_FILE")
            .defaultValue("/etc/rancher/k3s/config.yaml")
            .help("Configuration file");
    public static final Option<Path> DATA_DIR = GENERAL.flag("data-dir", PATH)
            .alias("d")
            .variable("K3S_DATA_DIR")
            .defaultValue(DEFAULT_DATA_DIR)
            .help("Data directory");
    static final Option<String> ACKNOWLEDGE_UNSUPPORTED = GENERAL.flag("acknowledge-unsupported", LIST)
            .variable("KVORUM_ACKNOWLEDGE_UNSUPPORTED")
            .help("Unsupported settings that this node runs without and does not report, as named by check-config");

    static final Option<String> NODE_NAME = NODE.flag("node-name", STRING)
            .variable("K3S_NODE_NAME")
            .computedDefault("the previous name, or the hostname")
            .help("Name of this node");
    static final Option<Boolean> WITH_NODE_ID =
            NODE.flag("with-node-id", BOOLEAN).help("Append a random ID, stored on this host, to the node name");
    static final Option<String> NODE_LABEL =
            NODE.flag("node-label", LIST).help("Labels to set on the node at each start, as key=value");
    static final Option<String> NODE_TAINT =
            NODE.flag("node-taint", LIST).help("Taints to register the node with, as key=value:effect");
    static final Option<String> NODE_IP = NODE.flag("node-ip", IP_ADDRESSES)
            .alias("i")
            .computedDefault("the address of the previous interface, or else of the default route's")
            .help("IP address of this node, one per IP family");
    static final Option<String> NODE_EXTERNAL_IP =
            NODE.flag("node-external-ip", IP_ADDRESSES).help("External IP addresses of this node");
    static final Option<String> NODE_INTERNAL_DNS =
            NODE.flag("node-internal-dns", LIST).help("Internal DNS names of this node");
    static final Option<String> NODE_EXTERNAL_DNS =
            NODE.flag("node-external-dns", LIST).help("External DNS names of this node");
    static final Option<Path> RESOLV_CONF = NODE.flag("resolv-conf", PATH)
            .variable("K3S_RESOLV_CONF")
            .computedDefault("the host's resolv.conf")
            .help("File with the upstream name servers for pods");
    public static final Option<String> FLANNEL_IFACE = NODE.flag("flannel-iface", STRING)
            .help("Network interface to take the node IP from if --node-ip is not set");
    static final Option<String> FLANNEL_CONF =
            NODE.flag("flannel-conf", STRING).ignored().help("Custom flannel configuration file");
    static final Option<String> FLANNEL_CNI_CONF =
            NODE.flag("flannel-cni-conf", STRING).ignored().help("Custom CNI configuration file");
    static final Option<String> KUBELET_ARG = NODE.flag("kubelet-arg", ARGUMENTS)
            .arguments(ComponentArguments::kubelet)
            .help(
                    "Kubelet argument, as key=value; the kubelet also reads KubeletConfiguration files in agent/etc/kubelet.conf.d");
    static final Option<String> KUBE_PROXY_ARG = NODE.flag("kube-proxy-arg", ARGUMENTS)
            .arguments(ComponentArguments::kubeProxy)
            .help("Service proxy argument, as key=value");
    static final Option<Boolean> PROTECT_KERNEL_DEFAULTS = NODE.flag("protect-kernel-defaults", BOOLEAN)
            .check(KubeletOptions.PROTECT_KERNEL_DEFAULTS.check())
            .help("Verify that the kernel parameters have the kubelet's default values");
    static final Option<Boolean> SELINUX = NODE.flag("selinux", BOOLEAN)
            .variable("K3S_SELINUX")
            .help("Give containers and their volumes SELinux labels");
    static final Option<Integer> LB_SERVER_PORT = NODE.flag("lb-server-port", PORT)
            .variable("K3S_LB_SERVER_PORT")
            .defaultValue("6444")
            .help("Port on 127.0.0.1 through which this node reaches the API servers");
    static final Option<Boolean> DISABLE_APISERVER_LB = NODE.flag("disable-apiserver-lb", BOOLEAN)
            .onServer(Support.IGNORED)
            .help("Connect only to the address in --server, without load balancing across all servers");
    static final Option<String> VPN_AUTH =
            NODE.flag("vpn-auth", SECRET).variable("K3S_VPN_AUTH").ignored().help("Credentials of a VPN provider");
    static final Option<String> VPN_AUTH_FILE = NODE.flag("vpn-auth-file", STRING)
            .variable("K3S_VPN_AUTH_FILE")
            .ignored()
            .help("File with the credentials of a VPN provider");
    static final Option<Boolean> ROOTLESS =
            NODE.flag("rootless", BOOLEAN).ignored().help("Run without root privileges");

    public static final Option<String> CONTAINER_RUNTIME_ENDPOINT = RUNTIME.flag("container-runtime-endpoint", STRING)
            .check(ValueCheck.of(RuntimeEndpoints::socket))
            .help("Socket of an external container runtime");
    static final Option<String> IMAGE_SERVICE_ENDPOINT = RUNTIME.flag("image-service-endpoint", STRING)
            .check(ValueCheck.of(RuntimeEndpoints::checkImageService))
            .help("Socket of an external image service");
    static final Option<String> DEFAULT_RUNTIME = RUNTIME.flag("default-runtime", STRING)
            .defaultValue(ContainerDefaults.USUAL.runtime())
            .help("Runtime for pods without a RuntimeClass");
    static final Option<Boolean> DISABLE_DEFAULT_REGISTRY_ENDPOINT = RUNTIME.flag(
                    "disable-default-registry-endpoint", BOOLEAN)
            .help("For registries that have mirrors in registries.yaml, pull only from the mirrors");
    static final Option<Boolean> NONROOT_DEVICES =
            RUNTIME.flag("nonroot-devices", BOOLEAN).help("Let non-root containers use devices");
    static final Option<String> PAUSE_IMAGE = RUNTIME.flag("pause-image", STRING)
            .defaultValue("docker.io/rancher/mirrored-pause:3.6")
            .help("Image of the pod sandbox");
    public static final Option<String> SNAPSHOTTER = RUNTIME.flag("snapshotter", STRING)
            .defaultValue(ContainerDefaults.USUAL.snapshotter())
            .help("containerd snapshotter");
    static final Option<Path> PRIVATE_REGISTRY = RUNTIME.flag("private-registry", PATH)
            .defaultValue("/etc/rancher/k3s/registries.yaml")
            .help("Configuration file for private registries and mirrors");
    static final Option<String> SYSTEM_DEFAULT_REGISTRY = RUNTIME.flag("system-default-registry", STRING)
            .variable("K3S_SYSTEM_DEFAULT_REGISTRY")
            .onAgent(Option.Support.IGNORED)
            .help("Registry to pull the Helm job image from");
    static final Option<Path> IMAGE_CREDENTIAL_PROVIDER_BIN_DIR = RUNTIME.flag(
                    "image-credential-provider-bin-dir", PATH)
            .defaultValue("/var/lib/rancher/credentialprovider/bin")
            .help("Directory of image credential provider plugins");
    static final Option<Path> IMAGE_CREDENTIAL_PROVIDER_CONFIG = RUNTIME.flag("image-credential-provider-config", PATH)
            .defaultValue("/var/lib/rancher/credentialprovider/config.yaml")
            .check(ValueCheck.of(CredentialProviders::check))
            .help("Configuration file of image credential provider plugins");
    public static final Option<Boolean> PREFER_BUNDLED_BIN = RUNTIME.flag("prefer-bundled-bin", BOOLEAN)
            .help(
                    "Use the bundled network tools even if the host has its own, and the bundled containerd even if the node has run the host's");
    static final Option<Boolean> DOCKER = RUNTIME.flag("docker", BOOLEAN)
            .ignored()
            .help("Use Docker as the container runtime; run cri-dockerd and set --container-runtime-endpoint instead");

    public static final Option<Boolean> DEBUG =
            LOGGING.flag("debug", BOOLEAN).variable("K3S_DEBUG").help("Enable debug logging");
    static final Option<String> VERBOSITY = LOGGING.flag("v", STRING).ignored().help("Log verbosity");
    static final Option<String> VMODULE =
            LOGGING.flag("vmodule", STRING).ignored().help("Log verbosity per source file");
    public static final Option<Path> LOG = LOGGING.flag("log", PATH)
            .alias("l")
            .help("Log to this file; it is rotated at 10 MB and four old files are kept");
    public static final Option<Boolean> ALSOLOGTOSTDERR =
            LOGGING.flag("alsologtostderr", BOOLEAN).help("With --log, also log to standard error");
    static final Option<Boolean> ENABLE_PPROF =
            LOGGING.flag("enable-pprof", BOOLEAN).ignored().help("Serve pprof profiles");

    private NodeOptions() {}
}
