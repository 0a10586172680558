package io.kvorum.pki.token;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** An unverified JSON Web Token. Do not trust its content before the signature is verified. Immutable. */
public final class SignedToken {
    /** Longer tokens are rejected without parsing. Tokens with hundreds of groups stay below this limit. */
    private static final int MAX_CHARS = 32 * 1024;

    private static final Base64.Decoder DECODER = Base64.getUrlDecoder();

    private final JsonNode header;
    private final ObjectNode claims;
    private final String signed;
    private final byte[] signature;

    private SignedToken(JsonNode header, ObjectNode claims, String signed, byte[] signature) {
        this.header = header;
        this.claims = claims;
        this.signed = signed;
        this.signature = signature;
    }

    /** @return empty if the text is not a signed JWT */
    public static Optional<SignedToken> parse(String token) {
        String[] parts = token.length() > MAX_CHARS ? new String[0] : token.split("\\.", -1);
        if (parts.length != 3) {
            return Optional.empty();
        }
        try {
            JsonNode header = JsonMapper.shared().readTree(DECODER.decode(parts[0]));
            JsonNode claims = JsonMapper.shared().readTree(DECODER.decode(parts[1]));
            return claims instanceof ObjectNode object
                    ? Optional.of(new SignedToken(header, object, parts[0] + "." + parts[1], DECODER.decode(parts[2])))
                    : Optional.empty();
        } catch (JacksonException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the algorithm that the token declares, such as {@code RS256} or {@code none}. */
    public String algorithm() {
        return header.path("alg").asString("");
    }

    /** Empty if the token has no key ID. */
    String keyId() {
        return header.path("kid").asString("");
    }

    public ObjectNode claims() {
        return claims;
    }

    byte[] signedBytes() {
        return signed.getBytes(StandardCharsets.US_ASCII);
    }

    byte[] signature() {
        return signature;
    }
}
