package io.kvorum.controlplane;

import io.kvorum.apiserver.ApiServerConfig;
import io.kvorum.apiserver.admission.AdmissionSettings;
import io.kvorum.apiserver.admission.plugin.NodeTolerationDefaults;
import io.kvorum.apiserver.admission.podsecurity.PodSecuritySettings;
import io.kvorum.apiserver.audit.AuditArguments;
import io.kvorum.apiserver.authn.external.AuthenticationArguments;
import io.kvorum.apiserver.settings.Arguments;
import io.kvorum.model.OperatorError;
import io.kvorum.model.TlsRules;
import java.nio.file.Path;
import java.util.Map;

/** The parsed values of {@code --kube-apiserver-arg}, with the contents of the files that they name. Immutable. */
record ApiSettings(
        ApiServerConfig.Limits limits,
        AdmissionSettings admission,
        AuthenticationArguments authentication,
        AuditArguments audit) {
    /** @throws OperatorError if an argument is invalid */
    static ApiSettings of(ControlPlaneSettings settings) {
        Arguments arguments = new Arguments(settings.arguments().apiServer());
        ApiServerConfig.Limits limits = ApiServerConfig.Limits.STANDARD;
        NodeTolerationDefaults lostNodes = settings.failOver().lostNodes();
        return new ApiSettings(
                new ApiServerConfig.Limits(
                        arguments.number("max-requests-inflight", limits.maxReading()),
                        arguments.number("max-mutating-requests-inflight", limits.maxMutating()),
                        arguments.duration("request-timeout", limits.requestTimeout())),
                new AdmissionSettings(
                        new NodeTolerationDefaults(
                                arguments.number("default-not-ready-toleration-seconds", lostNodes.notReadySeconds()),
                                arguments.number(
                                        "default-unreachable-toleration-seconds", lostNodes.unreachableSeconds())),
                        arguments
                                .text("admission-control-config-file")
                                .map(Path::of)
                                .map(PodSecuritySettings::read)
                                .orElse(PodSecuritySettings.NONE),
                        settings.advertised().getAddress().isLoopbackAddress()),
                new AuthenticationArguments(arguments),
                new AuditArguments(arguments));
    }

    /** Returns the TLS rules of the API port. */
    static TlsRules tls(Map<String, String> values) {
        Arguments arguments = new Arguments(values);
        // versions before TLS 1.2 are never enabled
        boolean isTls13Alone = arguments
                .oneOf("tls-min-version", "VersionTLS12", "VersionTLS13", "VersionTLS11", "VersionTLS10")
                .equals("VersionTLS13");
        try {
            return TlsRules.of(isTls13Alone, String.join(",", arguments.texts("tls-cipher-suites")));
        } catch (IllegalArgumentException e) {
            throw new OperatorError("--kube-apiserver-arg tls-cipher-suites: " + e.getMessage(), e);
        }
    }
}
