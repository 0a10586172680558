package io.kvorum.controlplane;

import io.kvorum.apiserver.ApiServerConfig;
import io.kvorum.apiserver.admission.AdmissionSettings;
import io.kvorum.apiserver.admission.optional.AdmissionArguments;
import io.kvorum.apiserver.admission.plugin.NodeTolerationDefaults;
import io.kvorum.apiserver.audit.AuditArguments;
import io.kvorum.apiserver.authn.external.AuthenticationArguments;
import io.kvorum.apiserver.authn.external.ServiceAccountArguments;
import io.kvorum.apiserver.authz.AuthorizationArguments;
import io.kvorum.apiserver.authz.AuthorizationWebhook;
import io.kvorum.apiserver.settings.RuntimeConfig;
import io.kvorum.model.GoDuration;
import io.kvorum.model.OperatorError;
import io.kvorum.model.TlsRules;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.argument.CipherSuiteNames;
import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.model.argument.ValueCheck;
import io.kvorum.pki.token.TokenOverrides;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The parsed values of {@code --kube-apiserver-arg}, with the contents of the files that they name. Immutable. */
public record ApiSettings(
        ApiServerConfig.Limits limits,
        AdmissionSettings admission,
        AuthenticationArguments authentication,
        AuditArguments audit,
        TokenOverrides tokens,
        Optional<AuthorizationWebhook.Settings> authorizationWebhook,
        Duration eventLifetime) {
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
            .withDefault(NodeTolerationDefaults.STANDARD.notReadySeconds());
    private static final ComponentArgument UNREACHABLE = ComponentArgument.of(
                    "default-unreachable-toleration-seconds", "integer", "Default toleration of the unreachable taint")
            .withDefault(NodeTolerationDefaults.STANDARD.unreachableSeconds());
    private static final ComponentArgument EVENT_TTL = ComponentArgument.of(
                    "event-ttl", "duration", "Time to keep Events; 0s keeps them indefinitely")
            .withDefault("1h")
            .withCheck(ValueCheck.of(GoDuration::parse));
    private static final ComponentArgument RUNTIME_CONFIG = ComponentArgument.of(
                    "runtime-config",
                    "list",
                    "API versions to serve; only entries that match the served APIs are supported")
            .withCheck(ValueCheck.ofEachItem(RuntimeConfig::check));
    private static final ComponentArgument TLS_VERSION = ComponentArgument.of(
                    "tls-min-version", "string", "Minimum TLS version: VersionTLS12 or VersionTLS13")
            .oneOf("VersionTLS12", "VersionTLS13", "VersionTLS11", "VersionTLS10");
    private static final ComponentArgument CIPHER_SUITES = ComponentArgument.of(
                    "tls-cipher-suites", "list", "Allowed TLS cipher suites")
            .withCheck(CipherSuiteNames.CHECK);

    /** The supported keys, in the order of the reference. */
    public static final List<ComponentArgument> ALL = List.of(
            MAX_READING,
            MAX_MUTATING,
            REQUEST_TIMEOUT,
            NOT_READY,
            UNREACHABLE,
            EVENT_TTL,
            RUNTIME_CONFIG,
            TLS_VERSION,
            CIPHER_SUITES);

    /** @throws OperatorError if an argument is invalid */
    public static ApiSettings of(ControlPlaneSettings settings) {
        ArgumentValues arguments =
                ArgumentValues.ofApiServer(settings.arguments().apiServer());

        return new ApiSettings(
                new ApiServerConfig.Limits(
                        arguments.number(MAX_READING),
                        arguments.number(MAX_MUTATING),
                        arguments.duration(REQUEST_TIMEOUT)),
                new AdmissionSettings(
                        tolerations(arguments),
                        AdmissionArguments.podSecurity(arguments),
                        settings.advertised().getAddress().isLoopbackAddress(),
                        settings::isClusterAddress,
                        AdmissionArguments.plugins(arguments)),
                new AuthenticationArguments(arguments),
                new AuditArguments(arguments),
                ServiceAccountArguments.overrides(arguments),
                AuthorizationArguments.webhook(arguments),
                arguments.duration(EVENT_TTL));
    }

    static NodeTolerationDefaults tolerations(ArgumentValues arguments) {
        return new NodeTolerationDefaults(arguments.number(NOT_READY), arguments.number(UNREACHABLE));
    }

    /** Returns the TLS rules of the API port. */
    public static TlsRules tls(Map<String, String> values) {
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
