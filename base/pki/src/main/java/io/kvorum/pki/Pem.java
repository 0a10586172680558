package io.kvorum.pki;

import io.kvorum.files.AtomicFile;
import io.kvorum.pki.migration.IncompleteKeyFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.jcajce.provider.asymmetric.util.EC5Util;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.util.io.pem.PemObject;
import org.jspecify.annotations.Nullable;

/** Reads and writes PEM keys and certificates. Keys are written as K3s does, SEC1 for EC and PKCS#1 for RSA; PKCS#8 is also read. */
public final class Pem {
    private static final String FROM_ELSEWHERE = "copy it from another server of the cluster, or from a backup";

    private Pem() {}

    public static String encode(List<X509Certificate> chain) {
        var text = new StringWriter();
        try (var pem = new JcaPEMWriter(text)) {
            for (X509Certificate certificate : chain) {
                pem.writeObject(certificate);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /** Encodes a private key as PEM. Includes the public key, which many programs require. */
    public static String encode(PrivateKey key) {
        return written(key instanceof ECPrivateKey ec ? sec1(ec) : key);
    }

    private static String written(Object object) {
        var text = new StringWriter();
        try (var pem = new JcaPEMWriter(text)) {
            pem.writeObject(object);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /** Writes the curve into the key, because SEC 1 lacks the PKCS #8 wrapper in which Java stores it. */
    private static PemObject sec1(ECPrivateKey key) {
        var curve = PrivateKeyInfo.getInstance(key.getEncoded())
                .getPrivateKeyAlgorithm()
                .getParameters();
        int orderBits = key.getParams().getOrder().bitLength();
        var publicHalf = new DERBitString(publicPoint(key).getEncoded(false));
        var inner = new org.bouncycastle.asn1.sec.ECPrivateKey(orderBits, key.getS(), publicHalf, curve);
        try {
            return new PemObject("EC PRIVATE KEY", inner.getEncoded());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Like {@link #keyPair}, for a file that Kvorum manages. Completes an {@link IncompleteKeyFile}. */
    public static KeyPair ownKeyPair(Path file) {
        KeyPair pair = keyPair(file);
        if (IncompleteKeyFile.matches(read(file))) {
            AtomicFile.write(file, encode(pair.getPrivate()), "rw-------");
        }
        return pair;
    }

    /** Reads all certificates of a bundle, in order. */
    public static List<X509Certificate> certificates(Path file) {
        List<X509Certificate> certificates;
        try {
            certificates = parsed(read(file));
        } catch (IOException | CertificateException e) {
            throw new PkiException(file, "is corrupt", FROM_ELSEWHERE, e);
        }
        if (certificates.isEmpty()) {
            throw new PkiException(file, "contains no certificate", FROM_ELSEWHERE, null);
        }
        return certificates;
    }

    /** Parses all certificates in the text, in order; empty if there are none. */
    public static List<X509Certificate> certificatesIn(String text) {
        try {
            return parsed(text);
        } catch (IOException | CertificateException e) {
            throw new PkiException("the PEM data contains a malformed certificate", e);
        }
    }

    private static List<X509Certificate> parsed(String text) throws IOException, CertificateException {
        List<X509Certificate> certificates = new ArrayList<>();
        try (var parser = new PEMParser(new StringReader(text))) {
            for (Object object = parser.readObject(); object != null; object = parser.readObject()) {
                if (object instanceof X509CertificateHolder holder) {
                    certificates.add(new JcaX509CertificateConverter().getCertificate(holder));
                }
            }
        } catch (RuntimeException e) { // the parser reports malformed data with many exception types
            throw new IOException("malformed PEM data", e);
        }
        return List.copyOf(certificates);
    }

    /** Like {@link #certificates}, but rejects a certificate with a damaged first line, which the parser skips as a comment. */
    public static List<X509Certificate> completeChain(Path file) {
        List<X509Certificate> chain = certificates(file);
        if (read(file)
                        .lines()
                        .filter(line -> line.startsWith("-----END CERTIFICATE"))
                        .count()
                > chain.size()) {
            throw new PkiException(file, "contains a damaged certificate");
        }
        return chain;
    }

    /** Returns the first key pair in a private key file. The file must be readable only by its owner. */
    public static KeyPair keyPair(Path file) {
        return keyPairs(file).getFirst();
    }

    /** Returns all key pairs in a private key file, which must contain at least one. The file must be readable only by its owner. */
    public static List<KeyPair> keyPairs(Path file) {
        if (Files.exists(file)) {
            SecretFile.rejectIfReadableByOthers(file);
        }
        List<KeyPair> pairs;
        try {
            pairs = parsedKeyPairs(read(file));
        } catch (IOException | IllegalArgumentException e) {
            throw new PkiException(file, "is corrupt", "restore it from a backup", e);
        }
        if (pairs.isEmpty()) {
            throw new PkiException(file, "contains no private key", FROM_ELSEWHERE, null);
        }
        return pairs;
    }

    /** Returns the key pair of the first private key in the text. */
    public static KeyPair keyPairIn(String text) {
        return keyPairsIn(text).getFirst();
    }

    /** Returns the key pairs of all private keys in the text, which must contain at least one. */
    public static List<KeyPair> keyPairsIn(String text) {
        List<KeyPair> pairs;
        try {
            pairs = parsedKeyPairs(text);
        } catch (IOException | IllegalArgumentException e) {
            throw new PkiException("the PEM data contains a malformed private key", e);
        }
        if (pairs.isEmpty()) {
            throw new PkiException("the PEM data contains no private key");
        }
        return pairs;
    }

    private static List<KeyPair> parsedKeyPairs(String text) throws IOException {
        List<KeyPair> pairs = new ArrayList<>();
        var converter = new JcaPEMKeyConverter();
        try (var parser = new PEMParser(new StringReader(text))) {
            for (Object object = parser.readObject(); object != null; object = parser.readObject()) {
                KeyPair pair = keyPair(converter, object);
                if (pair != null) {
                    pairs.add(pair);
                }
            }
        } catch (RuntimeException e) { // the parser reports malformed data with many exception types
            throw new IOException("malformed PEM data", e);
        }
        return List.copyOf(pairs);
    }

    /** Reads the public key from a public key file or a certificate file. */
    public static PublicKey publicKey(Path file) {
        try (var parser = new PEMParser(new StringReader(read(file)))) {
            return switch (parser.readObject()) {
                case SubjectPublicKeyInfo key -> new JcaPEMKeyConverter().getPublicKey(key);
                case X509CertificateHolder certificate ->
                    new JcaPEMKeyConverter().getPublicKey(certificate.getSubjectPublicKeyInfo());
                case null, default -> throw new PkiException(file, "contains no PEM-encoded public key");
            };
        } catch (IOException | IllegalArgumentException e) {
            throw new PkiException(file, "contains no usable public key", e);
        }
    }

    /** Returns the public keys of all public keys, certificates and private keys in the text. */
    public static List<PublicKey> publicKeysIn(String text) {
        List<PublicKey> keys = new ArrayList<>();
        var converter = new JcaPEMKeyConverter();
        try (var parser = new PEMParser(new StringReader(text))) {
            for (Object object = parser.readObject(); object != null; object = parser.readObject()) {
                switch (object) {
                    case SubjectPublicKeyInfo key -> keys.add(converter.getPublicKey(key));
                    case X509CertificateHolder certificate ->
                        keys.add(converter.getPublicKey(certificate.getSubjectPublicKeyInfo()));
                    default ->
                        Optional.ofNullable(keyPair(converter, object)).ifPresent(pair -> keys.add(pair.getPublic()));
                }
            }
        } catch (IOException | RuntimeException e) { // the parser reports malformed data with many exception types
            throw new PkiException("the PEM data contains a malformed key", e);
        }
        return keys;
    }

    /** Reads a private key of any type from a file. The file must be readable only by its owner. */
    public static PrivateKey privateKey(Path file) {
        if (Files.exists(file)) {
            SecretFile.rejectIfReadableByOthers(file);
        }
        return firstPrivateKey(file);
    }

    /** Like {@link #privateKey}, for a file whose permissions are the user's choice. */
    public static PrivateKey firstPrivateKey(Path file) {
        // Searching all providers for the default name, ECDSA, would slow down each command.
        var converter = new JcaPEMKeyConverter().setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC");
        try (var parser = new PEMParser(new StringReader(read(file)))) {
            for (Object object = parser.readObject(); object != null; object = parser.readObject()) {
                if ((object instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : object)
                        instanceof PrivateKeyInfo key) {
                    return converter.getPrivateKey(key);
                }
            }
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            throw new PkiException(file, "contains no usable private key", e);
        }
        throw new PkiException(file, "contains no PEM-encoded private key");
    }

    private static @Nullable KeyPair keyPair(JcaPEMKeyConverter converter, Object object) throws IOException {
        return switch (object) {
            case PEMKeyPair pair ->
                verified(withPublicKey(converter.getPrivateKey(pair.getPrivateKeyInfo())), pair.getPublicKeyInfo());
            case PrivateKeyInfo info -> withPublicKey(converter.getPrivateKey(info));
            default -> null;
        };
    }

    /** Rejects an EC key whose stored public key is damaged, because other programs use that instead of computing it. */
    private static KeyPair verified(KeyPair pair, @Nullable SubjectPublicKeyInfo stored) throws IOException {
        if (stored != null && pair.getPrivate() instanceof ECPrivateKey) {
            byte[] found = stored.getPublicKeyData().getBytes();
            byte[] computed = SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded())
                    .getPublicKeyData()
                    .getBytes();
            if (found.length == computed.length && !Arrays.equals(found, computed)) { // a compressed point is shorter
                throw new IOException("the public key does not match the private key");
            }
        }
        return pair;
    }

    /** Computes the public key, because not every tool stores it with the private key. */
    private static KeyPair withPublicKey(PrivateKey key) throws IOException {
        try {
            return switch (key) {
                case RSAPrivateCrtKey rsa ->
                    new KeyPair(
                            KeyFactory.getInstance("RSA")
                                    .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent())),
                            rsa);
                case ECPrivateKey ec -> new KeyPair(publicHalf(ec), ec);
                default -> throw new IOException("unsupported key type " + key.getAlgorithm());
            };
        } catch (GeneralSecurityException e) {
            throw new IOException("unusable private key", e);
        }
    }

    private static PublicKey publicHalf(ECPrivateKey key) throws GeneralSecurityException {
        var point = publicPoint(key);
        var w = new ECPoint(
                point.getAffineXCoord().toBigInteger(), point.getAffineYCoord().toBigInteger());
        return KeyFactory.getInstance("EC").generatePublic(new ECPublicKeySpec(w, key.getParams()));
    }

    private static org.bouncycastle.math.ec.ECPoint publicPoint(ECPrivateKey key) {
        return EC5Util.convertSpec(key.getParams()).getG().multiply(key.getS()).normalize();
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (NoSuchFileException e) {
            throw new PkiException(file, "is missing", e);
        } catch (IOException e) {
            throw new PkiException(file, "cannot be read", e);
        }
    }
}
