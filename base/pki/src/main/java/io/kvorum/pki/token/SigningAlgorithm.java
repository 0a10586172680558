package io.kvorum.pki.token;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;

/**
 * The asymmetric signature algorithms of RFC 7518. Service account tokens use RS256 or ES256; other issuers may use any of them.
 * Thread-safe.
 */
public enum SigningAlgorithm {
    RS256("SHA256withRSA", 0),
    RS384("SHA384withRSA", 0),
    RS512("SHA512withRSA", 0),
    ES256("SHA256withECDSAinP1363Format", 256),
    ES384("SHA384withECDSAinP1363Format", 384),
    ES512("SHA512withECDSAinP1363Format", 521),
    PS256("SHA-256", 0),
    PS384("SHA-384", 0),
    PS512("SHA-512", 0);

    /** The JCA name of the signature algorithm or, for PS*, of the digest. */
    private final String jcaName;
    /** The size of the elliptic curve in bits; 0 for RSA. */
    private final int curveBits;

    SigningAlgorithm(String jcaName, int curveBits) {
        this.jcaName = jcaName;
        this.curveBits = curveBits;
    }

    /** @throws IllegalArgumentException if the key is neither RSA nor EC P-256 */
    static SigningAlgorithm of(Key key) {
        if (key instanceof RSAKey) {
            return RS256;
        }
        if (ES256.fits(key)) {
            return ES256;
        }
        throw new IllegalArgumentException(
                "a service-account key must be RSA or EC P-256, got " + key.getAlgorithm() + "; generate a new key");
    }

    boolean fits(Key key) {
        return curveBits == 0
                ? key instanceof RSAKey
                : key instanceof ECKey ec && ec.getParams().getOrder().bitLength() == curveBits;
    }

    byte[] sign(PrivateKey key, byte[] message) {
        try {
            Signature signature = signature();
            signature.initSign(key);
            signature.update(message);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign a service-account token: " + e.getMessage(), e);
        }
    }

    boolean verify(PublicKey key, byte[] message, byte[] signed) {
        try {
            Signature signature = signature();
            signature.initVerify(key);
            signature.update(message);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private Signature signature() throws GeneralSecurityException {
        return switch (this) {
            case PS256 -> probabilistic(MGF1ParameterSpec.SHA256, 32);
            case PS384 -> probabilistic(MGF1ParameterSpec.SHA384, 48);
            case PS512 -> probabilistic(MGF1ParameterSpec.SHA512, 64);
            default -> Signature.getInstance(jcaName);
        };
    }

    private Signature probabilistic(MGF1ParameterSpec mask, int saltBytes) throws GeneralSecurityException {
        Signature signature = Signature.getInstance("RSASSA-PSS");
        signature.setParameter(
                new PSSParameterSpec(jcaName, "MGF1", mask, saltBytes, PSSParameterSpec.TRAILER_FIELD_BC));
        return signature;
    }
}
