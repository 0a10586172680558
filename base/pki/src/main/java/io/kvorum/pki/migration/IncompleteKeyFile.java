package io.kvorum.pki.migration;

import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.sec.ECPrivateKey;

/** Recognizes the key files of format 1, which lack the public key that many programs require. Stateless. */
public final class IncompleteKeyFile {
    private static final Pattern SINGLE_KEY =
            Pattern.compile("-----BEGIN EC PRIVATE KEY-----([\\w+/=\\s]+)-----END EC PRIVATE KEY-----\\s*");

    private IncompleteKeyFile() {}

    /** Returns true if the valid PEM text has such a key and nothing else, so that writing the key again loses nothing. */
    public static boolean matches(String text) {
        Matcher key = SINGLE_KEY.matcher(text);
        return key.matches()
                && ECPrivateKey.getInstance(Base64.getMimeDecoder().decode(key.group(1)))
                                .getPublicKey()
                        == null;
    }
}
