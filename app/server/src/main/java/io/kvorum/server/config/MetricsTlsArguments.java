package io.kvorum.server.config;

import io.kvorum.model.TlsRules;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.argument.CipherSuiteNames;
import io.kvorum.model.argument.ComponentArgument;
import java.util.List;

/** The TLS arguments of the controller manager's and the scheduler's listeners. Stateless. */
public final class MetricsTlsArguments {
    static final ComponentArgument MIN_VERSION = ComponentArgument.of(
                    "tls-min-version", "string", "Minimum TLS version of the metrics and health endpoints")
            .oneOf("VersionTLS12", "VersionTLS13", "VersionTLS11", "VersionTLS10")
            .withComputedDefault("the API server's")
            .checkedBy(values -> versions(values, TlsRules.STANDARD));
    static final ComponentArgument CIPHER_SUITES = ComponentArgument.of(
                    "tls-cipher-suites", "list", "Allowed TLS cipher suites of the metrics and health endpoints")
            .withComputedDefault("the API server's")
            .withCheck(CipherSuiteNames.CHECK);

    private MetricsTlsArguments() {}

    public static TlsRules rules(ArgumentValues values, TlsRules ofApiServer) {
        return new TlsRules(
                versions(values, ofApiServer),
                values.find(CIPHER_SUITES)
                        .map(suites -> TlsRules.of(false, suites))
                        .orElse(ofApiServer)
                        .cipherSuites());
    }

    private static List<String> versions(ArgumentValues values, TlsRules ofApiServer) {
        return values.find(MIN_VERSION).isEmpty()
                ? ofApiServer.versions()
                : TlsRules.of(values.text(MIN_VERSION).equals("VersionTLS13"), "")
                        .versions();
    }
}
