package io.kvorum.kubelet.config;

import io.kvorum.kubelet.image.ImageGcPolicy;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.CpuSet;
import io.kvorum.model.argument.CipherSuiteNames;
import io.kvorum.model.argument.ValueCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Declares every supported kubelet setting. A declaration is enough for the setting to be accepted by {@code --kubelet-arg} and
 * in KubeletConfiguration files, validated at startup, and listed in docs/reference/flags.md. Read the value with
 * {@link KubeletConfig.Limits#get}. Thread-safe.
 */
public final class KubeletOptions {
    /** Modified only during class initialization. */
    private static final List<KubeletOption<?>> DECLARED = new ArrayList<>();

    public static final KubeletOption<String> CONFIG = flag("config", KubeletType.STRING)
            .help("KubeletConfiguration file, read before the files in agent/etc/kubelet.conf.d");
    static final KubeletOption<String> CONFIG_DIR = flag("config-dir", KubeletType.PATH)
            .check(new ValueCheck((_, flags) -> KubeletFiles.checkConfigDirectory(flags.values()), false))
            .help("Directory of KubeletConfiguration files named *.conf, read after agent/etc/kubelet.conf.d");
    public static final KubeletOption<Integer> MAX_PODS = flag("max-pods", KubeletType.POSITIVE_INTEGER)
            .field("maxPods")
            .defaultValue(110)
            .help("Maximum number of pods on the node");
    public static final KubeletOption<Integer> PODS_PER_CORE = flag("pods-per-core", KubeletType.COUNT)
            .field("podsPerCore")
            .defaultValue(0)
            .checked()
            .help("Maximum number of pods per CPU, up to max-pods; 0 for no limit");
    public static final KubeletOption<String> PROVIDER_ID = flag("provider-id", KubeletType.STRING)
            .field("providerID")
            .help("Provider ID of the node. If unset, k3s://NODE_NAME, or none with --disable-cloud-controller");
    public static final KubeletOption<String> CLOUD_PROVIDER = flag("cloud-provider", KubeletType.STRING)
            .help("With --disable-cloud-controller, set to external to wait for an external cloud controller manager");

    public static final KubeletOption<List<String>> NODE_LABELS = flag("node-labels", KubeletType.LABELS)
            .checkedPerItem()
            .help("Labels to register the node with, in addition to --node-label");
    public static final KubeletOption<List<String>> REGISTER_WITH_TAINTS = flag(
                    "register-with-taints", KubeletType.TAINTS)
            .field("registerWithTaints")
            .checkedPerItem()
            .help("Taints to register the node with, in addition to --node-taint");
    public static final KubeletOption<List<String>> NODE_IP = flag("node-ip", KubeletType.ADDRESSES)
            .checkedPerItem()
            .help(
                    "Node IP to request from an external cloud controller manager. Use --node-ip to change the node's own address");
    public static final KubeletOption<Duration> NODE_STATUS_UPDATE_FREQUENCY = flag(
                    "node-status-update-frequency", KubeletType.INTERVAL)
            .field("nodeStatusUpdateFrequency")
            .defaultValue("2s")
            .checked()
            .help(
                    "Interval at which a Ready node checks its status and reports changes; capacity and the runtime's conditions are read at most every 10s");
    public static final KubeletOption<Duration> NODE_STATUS_REPORT_FREQUENCY = flag(
                    "node-status-report-frequency", KubeletType.INTERVAL)
            .fieldOnly("nodeStatusReportFrequency")
            .defaultValue("5m")
            .checked()
            .help("Interval at which the node reports an unchanged status");
    public static final KubeletOption<Boolean> PROTECT_KERNEL_DEFAULTS = flag(
                    "protect-kernel-defaults", KubeletType.BOOLEAN)
            .field("protectKernelDefaults")
            .defaultValue(false)
            .checked(SettingChecks::kernelDefaults)
            .help("Verify that the kernel parameters have the kubelet's default values");
    public static final KubeletOption<String> ROOT_DIR = flag("root-dir", KubeletType.PATH)
            .defaultValue(NodePaths.DEFAULT_ROOT)
            .checked(RootDirectory.OF_HOST::check)
            .help("Directory of pod volumes, plugin sockets and seccomp profiles");
    static final KubeletOption<String> POD_MANIFEST_PATH = flag("pod-manifest-path", KubeletType.PATH)
            .field("staticPodPath")
            .checked()
            .help("File or directory of static pods, in addition to agent/pod-manifests; empty disables static pods");

    static final KubeletOption<List<String>> CLUSTER_DNS = flag("cluster-dns", KubeletType.ADDRESSES)
            .field("clusterDNS")
            .checkedPerItem()
            .help("Name servers of this node's pods, instead of the cluster's");
    static final KubeletOption<String> CLUSTER_DOMAIN = flag("cluster-domain", KubeletType.DOMAIN)
            .field("clusterDomain")
            .checked()
            .help("Search domain of this node's pods, instead of the cluster's");
    public static final KubeletOption<String> RESOLV_CONF = flag("resolv-conf", KubeletType.PATH)
            .field("resolvConf")
            .checked(SettingChecks::readable)
            .help("Overrides --resolv-conf; if empty, pods inherit no DNS settings from the host");

    public static final KubeletOption<String> ADDRESS = flag("address", KubeletType.ADDRESS)
            .field("address")
            .checked()
            .help(
                    "Address of the kubelet API, instead of --bind-address. If it excludes the node IP, connections to the node IP require a client certificate");
    public static final KubeletOption<String> HEALTHZ_BIND_ADDRESS = flag("healthz-bind-address", KubeletType.ADDRESS)
            .field("healthzBindAddress")
            .defaultValue("127.0.0.1")
            .checked()
            .help("Address of the health endpoint");
    public static final KubeletOption<Integer> HEALTHZ_PORT = flag("healthz-port", KubeletType.PORT)
            .field("healthzPort")
            .defaultValue(10248)
            .checked(SettingChecks::healthPort)
            .help("Port of the health endpoint, which also stays on 127.0.0.1:10248 for k3s doctor");
    public static final KubeletOption<Integer> READ_ONLY_PORT = flag("read-only-port", KubeletType.PORT)
            .field("readOnlyPort")
            .defaultValue(0)
            .checked()
            .help("Port that serves pods, statistics and metrics without TLS or authentication; 0 disables it");
    public static final KubeletOption<String> TLS_MIN_VERSION = flag(
                    "tls-min-version",
                    KubeletType.oneOf("VersionTLS12", "VersionTLS13", "VersionTLS11", "VersionTLS10"))
            .field("tlsMinVersion")
            .defaultValue("VersionTLS12")
            .checked()
            .help("Minimum TLS version of the kubelet API: VersionTLS12 or VersionTLS13");
    public static final KubeletOption<List<String>> TLS_CIPHER_SUITES = flag("tls-cipher-suites", KubeletType.LIST)
            .field("tlsCipherSuites")
            .check(CipherSuiteNames.CHECK)
            .help("Allowed TLS 1.2 cipher suites of the kubelet API");
    public static final KubeletOption<String> TLS_CERT_FILE = flag("tls-cert-file", KubeletType.PATH)
            .field("tlsCertFile")
            .checked(SettingChecks::servingFile)
            .help("Certificate of the kubelet API, signed by the cluster's server CA; read at startup");
    public static final KubeletOption<String> TLS_PRIVATE_KEY_FILE = flag("tls-private-key-file", KubeletType.PATH)
            .field("tlsPrivateKeyFile")
            .checked(SettingChecks::servingFile)
            .help("Private key of tls-cert-file");
    public static final KubeletOption<Duration> STREAMING_IDLE_TIMEOUT = flag(
                    "streaming-connection-idle-timeout", KubeletType.DURATION)
            .field("streamingConnectionIdleTimeout")
            .defaultValue("4h")
            .checked()
            .help(
                    "Time without data after which an exec, attach or port-forward connection is closed; 0 and longer values mean 4h");
    public static final KubeletOption<Boolean> ENABLE_DEBUGGING_HANDLERS = flag(
                    "enable-debugging-handlers", KubeletType.BOOLEAN)
            .field("enableDebuggingHandlers")
            .defaultValue(true)
            .checked()
            .help("Serve logs, exec, attach, port-forward and /configz");
    public static final KubeletOption<Boolean> ENABLE_SYSTEM_LOG_HANDLER = flag(
                    "enable-system-log-handler", KubeletType.BOOLEAN)
            .fieldOnly("enableSystemLogHandler")
            .defaultValue(true)
            .checked()
            .help("Serve the host's /var/log at /logs");

    static final KubeletOption<ReservedResources> SYSTEM_RESERVED = flag("system-reserved", KubeletType.RESOURCES)
            .field("systemReserved")
            .help("Resources reserved for the operating system: cpu, memory, ephemeral-storage and pid");
    static final KubeletOption<ReservedResources> KUBE_RESERVED = flag("kube-reserved", KubeletType.RESOURCES)
            .field("kubeReserved")
            .help("Resources reserved for Kubernetes components, in addition to system-reserved");
    static final KubeletOption<List<String>> ENFORCE_NODE_ALLOCATABLE = flag(
                    "enforce-node-allocatable", KubeletType.LIST)
            .field("enforceNodeAllocatable")
            .defaultValue("pods")
            .help("If the list contains pods, limit all pods together to the node's allocatable resources");
    static final KubeletOption<Long> POD_MAX_PIDS = flag("pod-max-pids", KubeletType.PID_LIMIT)
            .field("podPidsLimit")
            .defaultValue(-1)
            .help(
                    "Maximum number of processes and threads per pod; 0 or less for no limit. If not set, half of those of all pods");
    public static final KubeletOption<Optional<CgroupDriver>> CGROUP_DRIVER = flag(
                    "cgroup-driver", KubeletType.CGROUP_DRIVER)
            .field("cgroupDriver")
            .help("cgroupfs or systemd; detected if unset");
    static final KubeletOption<Boolean> SINGLE_PROCESS_OOM_KILL = flag("single-process-oom-kill", KubeletType.BOOLEAN)
            .fieldOnly("singleProcessOOMKill")
            .defaultValue(false)
            .help("On cgroup v2, make the OOM killer kill one process instead of the whole container");

    static final KubeletOption<String> CPU_MANAGER_POLICY = flag(
                    "cpu-manager-policy", KubeletType.oneOf("none", "static"))
            .field("cpuManagerPolicy")
            .defaultValue("none")
            .checked(SettingChecks::cpuManagerPolicy)
            .help("none, or static to give exclusive CPUs to containers of Guaranteed pods that request whole CPUs");
    static final KubeletOption<Duration> CPU_MANAGER_RECONCILE_PERIOD = flag(
                    "cpu-manager-reconcile-period", KubeletType.INTERVAL)
            .field("cpuManagerReconcilePeriod")
            .defaultValue("10s")
            .checked()
            .help("Interval at which the static CPU manager checks for containers with outdated CPUs");
    static final KubeletOption<CpuSet> RESERVED_CPUS = flag("reserved-cpus", KubeletType.CPUS)
            .field("reservedSystemCPUs")
            .checked(SettingChecks::reservedCpus)
            .help("CPUs that are never exclusive. Their number replaces the cpu of system-reserved and kube-reserved");
    static final KubeletOption<Boolean> CPU_CFS_QUOTA = flag("cpu-cfs-quota", KubeletType.BOOLEAN)
            .field("cpuCFSQuota")
            .defaultValue(true)
            .checked()
            .help("Enforce CPU limits");

    /** The default is K3s's, for pods that forward packets. */
    static final KubeletOption<List<String>> ALLOWED_UNSAFE_SYSCTLS = flag("allowed-unsafe-sysctls", KubeletType.LIST)
            .field("allowedUnsafeSysctls")
            .defaultValue("net.ipv4.ip_forward,net.ipv6.conf.all.forwarding")
            .help("Unsafe sysctls that pods may set, as names or as prefixes that end with *. Replaces the default");

    static final KubeletOption<Boolean> SECCOMP_DEFAULT = flag("seccomp-default", KubeletType.BOOLEAN)
            .field("seccompDefault")
            .defaultValue(false)
            .help("Use the RuntimeDefault seccomp profile for containers that specify none");

    static final KubeletOption<Long> CONTAINER_LOG_MAX_SIZE = flag("container-log-max-size", KubeletType.SIZE)
            .field("containerLogMaxSize")
            .defaultValue("10Mi")
            .help("Size at which a container's log is rotated");
    static final KubeletOption<Integer> CONTAINER_LOG_MAX_FILES = flag(
                    "container-log-max-files", KubeletType.POSITIVE_INTEGER)
            .field("containerLogMaxFiles")
            .defaultValue(5)
            .help("Maximum number of log files per container");

    /** The disk thresholds are K3s's, which suit small disks better than upstream's 10% and 15%. */
    static final KubeletOption<Map<EvictionSignal, Optional<ThresholdValue>>> EVICTION_HARD = flag(
                    "eviction-hard", KubeletType.THRESHOLDS)
            .field("evictionHard")
            .defaultValue("memory.available<100Mi,nodefs.available<5%,imagefs.available<5%,"
                    + "nodefs.inodesFree<5%,imagefs.inodesFree<5%,pid.available<5%")
            .help("Thresholds that evict pods immediately. Replaces all defaults; 0% or 100% disables a threshold");

    static final KubeletOption<Map<EvictionSignal, Optional<ThresholdValue>>> EVICTION_SOFT = flag(
                    "eviction-soft", KubeletType.THRESHOLDS)
            .field("evictionSoft")
            .help("Thresholds that evict pods after a grace period");
    static final KubeletOption<Map<EvictionSignal, Duration>> EVICTION_SOFT_GRACE_PERIOD = flag(
                    "eviction-soft-grace-period", KubeletType.SIGNAL_DURATIONS)
            .field("evictionSoftGracePeriod")
            .help("Grace period of each soft threshold; required for every signal in eviction-soft");
    static final KubeletOption<Map<EvictionSignal, Optional<ThresholdValue>>> EVICTION_MINIMUM_RECLAIM = flag(
                    "eviction-minimum-reclaim", KubeletType.SIGNAL_AMOUNTS)
            .field("evictionMinimumReclaim")
            .defaultValue("nodefs.available=10%,imagefs.available=10%")
            .help("Amount to reclaim in addition to the threshold before eviction stops");
    static final KubeletOption<Duration> EVICTION_PRESSURE_TRANSITION_PERIOD = flag(
                    "eviction-pressure-transition-period", KubeletType.DURATION)
            .field("evictionPressureTransitionPeriod")
            .defaultValue("5m")
            .help("Time that a pressure condition stays set after the pressure is gone");
    static final KubeletOption<Duration> EVICTION_MAX_POD_GRACE_PERIOD = flag(
                    "eviction-max-pod-grace-period", KubeletType.SECONDS_LIMIT)
            .field("evictionMaxPodGracePeriod")
            .defaultValue(0)
            .help("Maximum termination grace period of a soft eviction; negative to use the pod's own");

    static final KubeletOption<Integer> IMAGE_GC_HIGH_THRESHOLD = flag(
                    "image-gc-high-threshold", KubeletType.NON_NEGATIVE_INTEGER)
            .field("imageGCHighThresholdPercent")
            .defaultValue(ImageGcPolicy.usual().highPercent())
            .help("Disk usage in percent that starts image garbage collection");
    static final KubeletOption<Integer> IMAGE_GC_LOW_THRESHOLD = flag(
                    "image-gc-low-threshold", KubeletType.NON_NEGATIVE_INTEGER)
            .field("imageGCLowThresholdPercent")
            .defaultValue(ImageGcPolicy.usual().lowPercent())
            .help("Disk usage in percent that stops image garbage collection; at most image-gc-high-threshold");
    static final KubeletOption<Duration> MINIMUM_IMAGE_TTL_DURATION = flag(
                    "minimum-image-ttl-duration", KubeletType.DURATION)
            .field("imageMinimumGCAge")
            .defaultValue(ImageGcPolicy.usual().minimumAge().toSeconds() + "s")
            .help("Minimum age of an unused image before it is garbage collected");
    static final KubeletOption<Duration> IMAGE_MAXIMUM_GC_AGE = flag("image-maximum-gc-age", KubeletType.DURATION)
            .fieldOnly("imageMaximumGCAge")
            .defaultValue("0s")
            .checked()
            .help("Time after which an unused image is removed even if the disk is not full; 0s for never");
    static final KubeletOption<Boolean> SERIALIZE_IMAGE_PULLS = flag("serialize-image-pulls", KubeletType.BOOLEAN)
            .field("serializeImagePulls")
            .defaultValue(false)
            .checked()
            .help("Set maxParallelImagePulls to 1");
    static final KubeletOption<Integer> MAX_PARALLEL_IMAGE_PULLS = flag(
                    "max-parallel-image-pulls", KubeletType.POSITIVE_INTEGER)
            .fieldOnly("maxParallelImagePulls")
            .defaultValue(2)
            .checked()
            .help("Maximum number of concurrent image pulls, not counting those that have run for five minutes");

    static final KubeletOption<Duration> SHUTDOWN_GRACE_PERIOD = flag("shutdown-grace-period", KubeletType.DURATION)
            .fieldOnly("shutdownGracePeriod")
            .defaultValue("30s")
            .help("Total time for pods to terminate when the host shuts down; 0s disables graceful node shutdown");
    static final KubeletOption<Duration> SHUTDOWN_GRACE_PERIOD_CRITICAL_PODS = flag(
                    "shutdown-grace-period-critical-pods", KubeletType.DURATION)
            .fieldOnly("shutdownGracePeriodCriticalPods")
            .defaultValue("10s")
            .help(
                    "Part of shutdownGracePeriod reserved for critical pods. Requires that field, and defaults to 0s when it is set");
    static final KubeletOption<SortedMap<Integer, Duration>> SHUTDOWN_GRACE_PERIOD_BY_POD_PRIORITY = flag(
                    "shutdown-grace-period-by-pod-priority", KubeletType.PRIORITY_PERIODS)
            .fieldOnly("shutdownGracePeriodByPodPriority")
            .help("List of priority and shutdownGracePeriodSeconds, instead of shutdownGracePeriod");

    private KubeletOptions() {}

    /** Returns all options in the order of their declaration. */
    public static List<KubeletOption<?>> all() {
        return List.copyOf(DECLARED);
    }

    private static <T> Declaration<T> flag(String name, KubeletType<T> type) {
        return new Declaration<>(name, type);
    }

    /** Builds an option; {@link #help} completes and registers it. */
    private static final class Declaration<T> {
        private final String name;
        private final KubeletType<T> type;
        private boolean isFlag = true;
        private Optional<String> field = Optional.empty();
        private String defaultText = "";
        private ValueCheck check = ValueCheck.NONE;

        Declaration(String name, KubeletType<T> type) {
            this.name = name;
            this.type = type;
        }

        Declaration<T> field(String fieldName) {
            field = Optional.of(fieldName);
            return this;
        }

        Declaration<T> fieldOnly(String fieldName) {
            isFlag = false;
            return field(fieldName);
        }

        Declaration<T> defaultValue(Object value) {
            defaultText = value.toString();
            return this;
        }

        /** Lets a node with data start without an invalid value. */
        Declaration<T> checked() {
            return checked(_ -> {});
        }

        Declaration<T> checked(Consumer<T> test) {
            return check(ValueCheck.of(text -> test.accept(type.parse(text))));
        }

        Declaration<T> checkedPerItem() {
            return check(ValueCheck.ofEachItem(type::parse));
        }

        Declaration<T> check(ValueCheck valueCheck) {
            check = valueCheck;
            return this;
        }

        KubeletOption<T> help(String help) {
            var option = new KubeletOption<>(name, isFlag, field, type, defaultText, help, check);
            DECLARED.add(option);
            return option;
        }
    }
}
