package io.kvorum.server.config;

import io.kvorum.apiserver.ApiServerConfig;
import io.kvorum.controlplane.FailoverProfile;
import io.kvorum.jraft.JRaftLogConfig;
import io.kvorum.kubelet.config.KubeletOption;
import io.kvorum.kubelet.config.KubeletOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Declares the supported keys of {@code --kube-apiserver-arg} and similar flags; any other key causes a warning. The kubelet's keys come
 * from {@link KubeletOptions}. The other components parse their values themselves, so a default declared here only documents the
 * component's own default. Stateless.
 */
final class ComponentArguments {
    private ComponentArguments() {}

    static List<ComponentArgument> apiServer() {
        return Stream.of(requestHandling(), authentication(), audit())
                .flatMap(List::stream)
                .toList();
    }

    private static List<ComponentArgument> requestHandling() {
        ApiServerConfig.Limits limits = ApiServerConfig.Limits.STANDARD;
        String toleration = byFailover(FailoverProfile::podsStay, "");
        return List.of(
                argument("max-requests-inflight", "integer", limits.maxReading(), "Limit on concurrent read requests"),
                argument(
                        "max-mutating-requests-inflight",
                        "integer",
                        limits.maxMutating(),
                        "Limit on concurrent mutating requests"),
                argument(
                        "request-timeout",
                        "duration",
                        limits.requestTimeout().toSeconds() + "s",
                        "Timeout of requests that are not long-running"),
                argument(
                        "default-not-ready-toleration-seconds",
                        "integer",
                        toleration,
                        "Default toleration of the not-ready taint"),
                argument(
                        "default-unreachable-toleration-seconds",
                        "integer",
                        toleration,
                        "Default toleration of the unreachable taint"),
                argument("admission-control-config-file", "path", "", "AdmissionConfiguration file"),
                argument("service-node-port-range", "port range", "", "Overrides --service-node-port-range"),
                argument(
                        "tls-min-version",
                        "string",
                        "VersionTLS12",
                        "Minimum TLS version: VersionTLS12 or VersionTLS13"),
                argument("tls-cipher-suites", "list", "", "Allowed TLS cipher suites"),
                argument("enable-admission-plugins=NodeRestriction", "fixed", "", "Always enabled"),
                argument("service-account-lookup=true", "fixed", "", "Always enabled"),
                argument("profiling=false", "fixed", "", "Always disabled"));
    }

    private static List<ComponentArgument> authentication() {
        return List.of(
                argument("anonymous-auth", "boolean", "", "Allow anonymous requests"),
                argument("enable-bootstrap-token-auth", "boolean", "true", "Accept bootstrap tokens"),
                argument(
                        "service-account-extend-token-expiration",
                        "boolean",
                        "true",
                        "Extend the expiration of the service account tokens that are mounted into pods"),
                argument(
                        "authentication-config",
                        "path",
                        "",
                        "AuthenticationConfiguration file; cannot be combined with the oidc-* arguments"),
                argument("oidc-issuer-url", "URL", "", "URL of the OIDC issuer"),
                argument("oidc-client-id", "string", "", "Client ID that OIDC tokens must be issued for"),
                argument("oidc-username-claim", "string", "sub", "Claim to use as the user name"),
                argument(
                        "oidc-username-prefix",
                        "string",
                        "",
                        "Prefix of user names, or - for none. If unset, the issuer URL and #, unless the claim is email"),
                argument("oidc-groups-claim", "string", "", "Claim to use as the user's groups"),
                argument("oidc-groups-prefix", "string", "", "Prefix of group names"),
                argument("oidc-required-claim", "key=value", "", "Claim that tokens must have; repeatable"),
                argument("oidc-ca-file", "path", "", "CA file used to verify the issuer's TLS certificate"),
                argument("oidc-signing-algs", "list", "RS256", "Allowed signing algorithms"),
                argument(
                        "authentication-token-webhook-config-file",
                        "path",
                        "",
                        "Kubeconfig file of the token authentication webhook"),
                argument(
                        "authentication-token-webhook-cache-ttl",
                        "duration",
                        "2m",
                        "Time to cache the webhook's responses"),
                argument(
                        "authentication-token-webhook-version",
                        "string",
                        "v1beta1",
                        "TokenReview version: v1beta1 or v1"));
    }

    private static List<ComponentArgument> audit() {
        return List.of(
                argument("audit-policy-file", "path", "", "Audit policy file; requires audit-log-path"),
                argument("audit-log-path", "path", "", "Audit log file; requires audit-policy-file"),
                argument("audit-log-maxage", "integer", "", "Days to keep rotated audit logs"),
                argument("audit-log-maxbackup", "integer", "", "Number of rotated audit logs to keep"),
                argument("audit-log-maxsize", "integer", "100", "Size in MiB at which the audit log is rotated"),
                argument("audit-log-compress", "boolean", "false", "Compress rotated audit logs"),
                argument("audit-log-format", "string", "json", "json or legacy"),
                argument("audit-log-mode", "string", "blocking", "blocking, blocking-strict or batch"),
                argument("audit-log-version", "string", "audit.k8s.io/v1", "API version of audit events"));
    }

    static List<ComponentArgument> etcd() {
        JRaftLogConfig.Timings timings = JRaftLogConfig.Timings.DEFAULT;
        return List.of(
                argument(
                        "heartbeat-interval",
                        "integer",
                        timings.heartbeat().toMillis(),
                        "Raft heartbeat interval in milliseconds"),
                argument(
                        "election-timeout",
                        "integer",
                        timings.election().toMillis(),
                        "Raft election timeout in milliseconds"),
                argument(
                        "snapshot-count",
                        "integer",
                        JRaftLogConfig.SNAPSHOT_ENTRIES,
                        "Number of Raft entries between Raft snapshots"),
                argument(
                        "quota-backend-bytes",
                        "integer",
                        "",
                        "Size limit of the datastore, also for SQLite; negative for no limit"),
                argument("auto-compaction-mode", "string", "periodic", "periodic or revision"),
                argument(
                        "auto-compaction-retention",
                        "string",
                        "0",
                        "History to keep: hours or a duration in periodic mode, revisions in revision mode; 0 disables auto-compaction"),
                argument("tls-min-version", "string", "", "Minimum TLS version"),
                argument("cipher-suites", "list", "", "Allowed TLS cipher suites"));
    }

    static List<ComponentArgument> controllerManager() {
        return List.of(
                argument(
                        "node-monitor-grace-period",
                        "duration",
                        byFailover(FailoverProfile::nodeGrace, "s"),
                        "Time without a heartbeat before a node is marked unreachable"),
                argument("node-cidr-mask-size", "integer", "", "Prefix length of each node's pod CIDR"),
                argument("node-cidr-mask-size-ipv4", "integer", "", "Overrides node-cidr-mask-size"),
                metricsAddress(),
                metricsPort(10257));
    }

    static List<ComponentArgument> scheduler() {
        return List.of(metricsAddress(), metricsPort(10259));
    }

    private static ComponentArgument metricsAddress() {
        return argument("bind-address", "IP address", "127.0.0.1", "Address of the metrics and health endpoints");
    }

    private static ComponentArgument metricsPort(int port) {
        return argument(
                "secure-port", "integer", port, "HTTPS port of the metrics and health endpoints; 0 disables them");
    }

    static List<ComponentArgument> helmController() {
        return List.of(argument(
                "job-resources", "JSON", "", "Resource requests and limits of the Jobs that install HelmCharts"));
    }

    static List<ComponentArgument> kubeProxy() {
        return List.of(argument(
                "metrics-bind-address",
                "address",
                "127.0.0.1:10249",
                "IP address and optional port of the service proxy's metrics endpoint; empty disables it"));
    }

    static List<ComponentArgument> kubelet() {
        return KubeletOptions.all().stream()
                .filter(KubeletOption::isFlag)
                .map(option -> argument(option.name(), option.type().name(), option.defaultText(), option.help()))
                .toList();
    }

    private static ComponentArgument argument(String name, String type, Object defaultValue, String help) {
        return new ComponentArgument(name, type, defaultValue.toString(), help);
    }

    private static String byFailover(Function<FailoverProfile, Duration> setting, String unit) {
        return "%d%s (%d%s with --edge-failover)"
                .formatted(
                        setting.apply(FailoverProfile.of(false)).toSeconds(),
                        unit,
                        setting.apply(FailoverProfile.of(true)).toSeconds(),
                        unit);
    }
}
