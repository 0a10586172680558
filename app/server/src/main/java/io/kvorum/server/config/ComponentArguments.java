package io.kvorum.server.config;

import io.kvorum.apiserver.admission.optional.AdmissionArguments;
import io.kvorum.apiserver.audit.AuditArguments;
import io.kvorum.apiserver.authn.external.AuthenticationArguments;
import io.kvorum.apiserver.authn.external.ServiceAccountArguments;
import io.kvorum.apiserver.authz.AuthorizationArguments;
import io.kvorum.controlplane.ApiSettings;
import io.kvorum.controlplane.ControllerArguments;
import io.kvorum.controlplane.EtcdArguments;
import io.kvorum.controlplane.SchedulerFile;
import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.network.proxy.ProxyArguments;
import io.kvorum.secretsencryption.ProviderArguments;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists the supported keys of {@code --kube-apiserver-arg} and similar flags; ignored-settings.txt has the others. Declares only the keys that
 * this module reads. Stateless.
 */
public final class ComponentArguments {
    public static final ComponentArgument BIND_ADDRESS = ComponentArgument.of(
                    "bind-address", "IP address", "Address of the metrics and health endpoints")
            .withDefault("127.0.0.1");

    private static final int DEFAULT_CONTROLLER_MANAGER_PORT = 10257;
    private static final int DEFAULT_SCHEDULER_PORT = 10259;
    private static final ComponentArgument SECURE_PORT = ComponentArgument.of(
            "secure-port", "integer", "HTTPS port of the metrics and health endpoints; 0 disables them");

    public static final ComponentArgument CONTROLLER_MANAGER_PORT =
            SECURE_PORT.withDefault(DEFAULT_CONTROLLER_MANAGER_PORT);
    public static final ComponentArgument SCHEDULER_PORT = SECURE_PORT.withDefault(DEFAULT_SCHEDULER_PORT);

    public static final int PROXY_METRICS_PORT = 10249;
    public static final ComponentArgument PROXY_METRICS_ADDRESS = ComponentArgument.of(
                    "metrics-bind-address",
                    "address",
                    "IP address and optional port of the service proxy's metrics endpoint; empty disables it")
            .withDefault("127.0.0.1:" + PROXY_METRICS_PORT);

    static final ComponentArgument JOB_RESOURCES = ComponentArgument.of(
            "job-resources", "JSON", "Resource requests and limits of the Jobs that install HelmCharts");

    private ComponentArguments() {}

    public static List<ComponentArgument> apiServer() {
        String ports = ServerOptions.SERVICE_NODE_PORT_RANGE.name();
        return Stream.of(
                        ApiSettings.ALL,
                        List.of(ComponentArgument.of(ports, "port range", "Overrides --" + ports)),
                        AdmissionArguments.ALL,
                        ProviderArguments.ALL,
                        ApiAddressArguments.ALL,
                        AuthenticationArguments.ALL,
                        ServiceAccountArguments.ALL,
                        AuthorizationArguments.ALL,
                        AuditArguments.ALL)
                .flatMap(List::stream)
                .toList();
    }

    static List<ComponentArgument> etcd() {
        return EtcdArguments.ALL;
    }

    public static List<ComponentArgument> controllerManager() {
        return Stream.concat(
                        ControllerArguments.ALL.stream(),
                        Stream.of(
                                BIND_ADDRESS,
                                CONTROLLER_MANAGER_PORT,
                                MetricsTlsArguments.MIN_VERSION,
                                MetricsTlsArguments.CIPHER_SUITES))
                .toList();
    }

    public static List<ComponentArgument> scheduler() {
        return List.of(
                SchedulerFile.ARGUMENT,
                BIND_ADDRESS,
                SCHEDULER_PORT,
                MetricsTlsArguments.MIN_VERSION,
                MetricsTlsArguments.CIPHER_SUITES);
    }

    static List<ComponentArgument> helmController() {
        return List.of(JOB_RESOURCES);
    }

    static List<ComponentArgument> kubeProxy() {
        return Stream.concat(Stream.of(PROXY_METRICS_ADDRESS), ProxyArguments.ALL.stream())
                .toList();
    }

    /** Includes the settings that upstream has only as fields, because the kubelet also accepts them as arguments. */
    static List<ComponentArgument> kubelet() {
        return KubeletOptions.all().stream()
                .map(option -> ComponentArgument.of(option.name(), option.type().name(), option.help())
                        .withDefault(option.defaultText())
                        .withCheck(KubeletChecks.of(option)))
                .toList();
    }
}
