package io.kvorum.model.argument;

import io.kvorum.model.TlsRules;
import java.util.regex.Pattern;

/** The check of an argument that lists TLS cipher suites. Stateless. */
public final class CipherSuiteNames {
    private static final String CIPHERS = "AES_128_GCM_SHA256|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256";
    private static final Pattern KNOWN =
            Pattern.compile("TLS_(" + CIPHERS + ")|TLS_(ECDHE_ECDSA|ECDHE_RSA|DHE_RSA|RSA)_WITH_(" + CIPHERS
                    + "|AES_(128|256)_CBC_SHA(256|384)?|3DES_EDE_CBC_SHA|RC4_128_SHA)");

    /** A misspelled name stays in the list, because an empty list would allow all suites. */
    public static final ValueCheck CHECK = ValueCheck.ofEachItem(suite -> {
        if (!TlsRules.of(false, suite).cipherSuites().stream().allMatch(KNOWN.asMatchPredicate())) {
            throw new PartlySupportedValue("there is no such cipher suite; the other suites apply");
        }
    });

    private CipherSuiteNames() {}
}
