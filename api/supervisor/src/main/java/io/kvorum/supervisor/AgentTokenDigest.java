package io.kvorum.supervisor;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Computes an HMAC with which servers compare their agent tokens before joining, without revealing them. Computing it, or testing a
 * guess against it, needs the server token. Stateless.
 */
public final class AgentTokenDigest {
    /** The Kvorum-specific field in {@code /v1-k3s/config}. */
    public static final String MEMBER = "KvorumAgentTokenMark";

    private AgentTokenDigest() {}

    /** @param agentPassword the server password if there is no agent token */
    public static String of(String serverPassword, String agentPassword) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(serverPassword.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
            return HexFormat.of().formatHex(mac.doFinal(agentPassword.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support HmacSHA256", e);
        }
    }
}
