package io.kvorum.controlplane;

import io.kvorum.apiserver.ApiServerConfig;
import io.kvorum.apiserver.admission.AdmissionSettings;
import io.kvorum.apiserver.admission.plugin.NodeTolerationDefaults;
import io.kvorum.apiserver.admission.podsecurity.PodSecuritySettings;
import io.kvorum.apiserver.audit.AuditArguments;
import io.kvorum.apiserver.authn.external.AuthenticationArguments;
import io.kvorum.model.OperatorError;
import io.kvorum.model.TlsRules;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.argument.ComponentArgument;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The parsed values of {@code --kube-apiserver-arg}, with the contents of the files that they name. Immutable. */
public record ApiSettings(
        ApiServerConfig.Limits limits,
        AdmissionSettings admission,
        AuthenticationArguments authentication,
        AuditArguments audit) {
    private static final ApiServerConfig.Limits LIMITS = ApiServerConfig.Limits.STANDARD;

    private static final ComponentArgument MAX_READING = ComponentArgument.of(
                    "max-requests-inflight", "integer", "Limit on concurrent read requests")
            .withDefault(LIMITS.maxReading());
    private static final ComponentArgument MAX_MUTATING = ComponentArgument.of(
                    "max-mutating-requests-inflight", "integer", "Limit on concurrent mutating requests")
            .withDefault(LIMITS.maxMutating());
    private static final ComponentArgument REQUEST_TIMEOUT = ComponentArgument.of(
                    "request-timeout", "duration", "Timeout of requests that are not long-running")
            .withDefault(LIMITS.requestTimeout().toSeconds() + "s");
    private static final ComponentArgument NOT_READY = ComponentArgument.of(
                    "default-not-ready-toleration-seconds", "integer", "Default toleration of the not-ready taint")
            .withComputedDefault(FailoverProfile.describe(FailoverProfile::podsStay, ""));
    private static final ComponentArgument UNREACHABLE = ComponentArgument.of(
                    "default-unreachable-toleration-seconds", "integer", "Default toleration of the unreachable taint")
            .withComputedDefault(FailoverProfile.describe(FailoverProfile::podsStay, ""));
    private static final ComponentArgument ADMISSION_FILE =
            ComponentArgument.of("admission-control-config-file", "path", "AdmissionConfiguration file");
    private static final ComponentArgument TLS_VERSION = ComponentArgument.of(
                    "tls-min-version", "string", "Minimum TLS version: VersionTLS12 or VersionTLS13")
            .oneOf("VersionTLS12", "VersionTLS13", "VersionTLS11", "VersionTLS10");
    private static final ComponentArgument CIPHER_SUITES =
            ComponentArgument.of("tls-cipher-suites", "list", "Allowed TLS cipher suites");

    /** The supported keys, in the order of the reference. */
    public static final List<ComponentArgument> ALL = List.of(
            MAX_READING,
            MAX_MUTATING,
            REQUEST_TIMEOUT,
            NOT_READY,
            UNREACHABLE,
            ADMISSION_FILE,
            TLS_VERSION,
            CIPHER_SUITES,
            ComponentArgument.of("enable-admission-plugins=NodeRestriction", "fixed", "Always enabled"),
            ComponentArgument.of("service-account-lookup=true", "fixed", "Always enabled"),
            ComponentArgument.of("profiling=false", "fixed", "Always disabled"));

    /** @throws OperatorError if an argument is invalid */
    static ApiSettings of(ControlPlaneSettings settings) {
        ArgumentValues arguments =
                ArgumentValues.ofApiServer(settings.arguments().apiServer());

        NodeTolerationDefaults lostNodes = settings.failOver().lostNodes();
        return new ApiSettings(
                new ApiServerConfig.Limits(
                        arguments.number(MAX_READING),
                        arguments.number(MAX_MUTATING),
                        arguments.duration(REQUEST_TIMEOUT)),
                new AdmissionSettings(
                        new NodeTolerationDefaults(
                                arguments.number(NOT_READY.withDefault(lostNodes.notReadySeconds())),
                                arguments.number(UNREACHABLE.withDefault(lostNodes.unreachableSeconds()))),
                        arguments
                                .find(ADMISSION_FILE)
                                .map(Path::of)
                                .map(PodSecuritySettings::read)
                                .orElse(PodSecuritySettings.NONE),
                        settings.advertised().getAddress().isLoopbackAddress(),
                        settings::isClusterAddress),
                new AuthenticationArguments(arguments),
                new AuditArguments(arguments));
    }

    /** Returns the TLS rules of the API port. */
    static TlsRules tls(Map<String, String> values) {
        ArgumentValues arguments = ArgumentValues.ofApiServer(values);
        // versions before TLS 1.2 are never enabled
        boolean isTls13Alone = arguments.text(TLS_VERSION).equals("VersionTLS13");
        try {
            return TlsRules.of(isTls13Alone, String.join(",", arguments.texts(CIPHER_SUITES)));
        } catch (IllegalArgumentException e) {
            throw new OperatorError("--kube-apiserver-arg tls-cipher-suites: " + e.getMessage(), e);
        }
    }
}
