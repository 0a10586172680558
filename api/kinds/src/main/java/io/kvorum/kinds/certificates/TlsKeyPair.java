package io.kvorum.kinds.certificates;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Optional;

/** Checks that a PEM certificate and a PEM private key belong together. Thread-safe. */
public final class TlsKeyPair {
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private TlsKeyPair() {}

    /** Describes why a TLS server could not use the pair; never quotes the key. */
    public static Optional<String> problem(byte[] certificateFile, byte[] keyFile) {
        List<PemBlock> certificates = PemBlock.parse(certificateFile);
        List<PemBlock> keys = PemBlock.parse(keyFile);
        Optional<PemBlock> certificate = certificates.stream()
                .filter(block -> block.type().equals("CERTIFICATE"))
                .findFirst();
        Optional<PemBlock> key = keys.stream()
                .filter(block -> block.type().endsWith("PRIVATE KEY"))
                .findFirst();
        if (certificate.isEmpty()) {
            return Optional.of(missing(certificates, "CERTIFICATE", "certificate"));
        }
        if (key.isEmpty()) {
            return Optional.of(missing(keys, "PRIVATE KEY", "key"));
        }
        PublicKey publicKey;
        try {
            publicKey = certificate.get().certifiedKey();
        } catch (CertificateException | IllegalArgumentException e) {
            return Optional.of("x509: malformed certificate");
        }
        try {
            return matches(publicKey, privateKey(key.get(), publicKey))
                    ? Optional.empty()
                    : Optional.of("tls: private key does not match public key");
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return Optional.of("tls: failed to parse private key");
        }
    }

    private static String missing(List<PemBlock> blocks, String type, String input) {
        return blocks.isEmpty()
                ? "tls: failed to find any PEM data in %s input".formatted(input)
                : "tls: failed to find \"%s\" PEM block in %s input".formatted(type, input);
    }

    /** Reads a PKCS #8 private key. A PKCS #1 or SEC 1 key is first wrapped in PKCS #8, with the algorithm of the certificate. */
    private static PrivateKey privateKey(PemBlock block, PublicKey publicKey) throws GeneralSecurityException {
        byte[] key = block.content();
        if (Der.parse(key).item(1).tag() != Der.SEQUENCE) {
            byte[] algorithm = Der.parse(publicKey.getEncoded()).item(0).encoded();
            key = Der.encode(Der.SEQUENCE, VERSION_0, algorithm, Der.encode(Der.OCTET_STRING, key));
        }
        return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(key));
    }

    private static boolean matches(PublicKey publicKey, PrivateKey privateKey) throws GeneralSecurityException {
        if (publicKey instanceof RSAKey certified && privateKey instanceof RSAKey held) {
            return certified.getModulus().equals(held.getModulus());
        }
        Signature signature = Signature.getInstance(
                publicKey.getAlgorithm().equals("EC") ? "SHA256withECDSA" : publicKey.getAlgorithm());
        signature.initSign(privateKey);
        byte[] proof = signature.sign();
        signature.initVerify(publicKey);
        return signature.verify(proof);
    }
}
