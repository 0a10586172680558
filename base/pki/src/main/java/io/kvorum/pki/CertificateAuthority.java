package io.kvorum.pki;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A CA of the cluster, stored as a certificate file and a key file. Thread-safe. */
public final class CertificateAuthority {
    /** K3s's lifetimes: ten years for a CA, one year for a leaf certificate. */
    private static final Duration AUTHORITY_LIFE = Duration.ofDays(3650);

    private static final Duration LEAF_LIFE = Duration.ofDays(365);
    /** More than the difference between any two time zones, because a host may start with a hardware clock in local time. */
    private static final Duration BACKDATE = Duration.ofHours(27);

    /** For certificates that clients request, and renew by their share of the validity period. */
    private static final Duration REQUEST_BACKDATE = Duration.ofHours(1);

    private final KeyPair keys;
    private final List<X509Certificate> chain;
    private final InstantSource clock;

    private CertificateAuthority(KeyPair keys, List<X509Certificate> chain, InstantSource clock) {
        this.keys = keys;
        this.chain = chain;
        this.clock = clock;
    }

    /** Reads the CA from {@code <name>.crt} and {@code <name>.key}, or creates it there with K3s's naming. */
    public static CertificateAuthority openOrCreate(Path directory, String file, String label, InstantSource clock) {
        Path certificateFile = directory.resolve(file + ".crt");
        Path keyFile = directory.resolve(file + ".key");
        var files = new KeyPairFiles(certificateFile, keyFile);
        files.completeWrite();
        if (Files.exists(keyFile) != Files.exists(certificateFile)) {
            throw new PkiException(
                    certificateFile,
                    "and its key must both exist or both be absent; restore the missing file from a backup");
        }
        if (Files.exists(keyFile)) {
            return open(certificateFile, keyFile, clock);
        }
        CertificateAuthority created = create(label, clock);
        files.write(created.keys.getPrivate(), created.chain);
        return created;
    }

    /** Creates a CA that exists only in memory. */
    public static CertificateAuthority create(String label, InstantSource clock) {
        KeyPair keys = newKeys();
        Instant now = clock.instant();
        return new CertificateAuthority(
                keys, List.of(selfSigned(keys, label + "@" + now.getEpochSecond(), now)), clock);
    }

    private static CertificateAuthority open(Path certificateFile, Path keyFile, InstantSource clock) {
        List<X509Certificate> chain = Pem.certificates(certificateFile);
        KeyPair keys = Pem.ownKeyPair(keyFile);
        if (!keys.getPublic().equals(chain.getFirst().getPublicKey())) {
            throw new PkiException(
                    keyFile,
                    "does not belong to %s; restore both from a backup".formatted(certificateFile.getFileName()));
        }
        return new CertificateAuthority(keys, chain, clock);
    }

    /**
     * The file contents of a CA that replaces this one. The old CA cross-signs the new one, so clients that trust the old CA accept new
     * leaf certificates. The bundle includes the old CA, so clients that trust the bundle accept existing ones.
     *
     * @param certificatesPem the cross-signed certificate of the new key, its chain, and finally the self-signed certificate that will
     *     eventually be the only root
     */
    public record Successor(String certificatesPem, String keyPem) {
        @Override
        public String toString() {
            return "Successor[" + certificatesPem.length() + " characters of certificates]";
        }
    }

    /** @param label the CA name, such as {@code k3s-server-ca}; a timestamp is appended, as in K3s */
    public Successor successor(String label) {
        KeyPair fresh = newKeys();
        Instant now = plausible(clock.instant());
        String commonName = label + "@" + now.getEpochSecond();
        List<X509Certificate> bundle = new ArrayList<>();
        bundle.add(vouched(fresh, commonName, now));
        bundle.addAll(chain);
        bundle.add(selfSigned(fresh, commonName, now));
        return new Successor(Pem.encode(bundle), Pem.encode(fresh.getPrivate()));
    }

    private X509Certificate vouched(KeyPair fresh, String commonName, Instant now) {
        var name = new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.CN, commonName)
                .build();
        try {
            var builder = new JcaX509v3CertificateBuilder(
                    new org.bouncycastle.cert.jcajce.JcaX509CertificateHolder(certificate()).getSubject(),
                    serial(),
                    Date.from(earliest(now, BACKDATE)),
                    certificate().getNotAfter(),
                    name,
                    fresh.getPublic());
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    new JcaX509ExtensionUtils()
                            .createAuthorityKeyIdentifier(certificate().getPublicKey()));
            addAuthorityExtensions(builder, fresh.getPublic());
            return sign(builder, keys);
        } catch (IOException | GeneralSecurityException e) {
            throw new PkiException("cannot cross-sign the CA " + commonName, e);
        }
    }

    /** Generates a P-256 key pair. */
    public static KeyPair newKeys() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new PkiException("this JVM does not support P-256", e);
        }
    }

    /** Returns the CA's certificate followed by its issuers. */
    public List<X509Certificate> chain() {
        return chain;
    }

    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /** Generates a key pair and issues a certificate for it. */
    public Identity issue(LeafProfile profile) {
        KeyPair leaf = newKeys();
        return new Identity(leaf.getPrivate(), certify(profile, leaf.getPublic()));
    }

    /** Returns the chain up to its root, without further bundled certificates, which Java's key stores reject in a leaf's chain. */
    private List<X509Certificate> upToRoot() {
        int length = 1;
        while (length < chain.size()
                && chain.get(length - 1)
                        .getIssuerX500Principal()
                        .equals(chain.get(length).getSubjectX500Principal())) {
            length++;
        }
        return chain.subList(0, length);
    }

    /** Signs a public key; returns the leaf certificate and this CA's chain. */
    public List<X509Certificate> certify(LeafProfile profile, PublicKey key) {
        Instant now = plausible(clock.instant());
        List<X509Certificate> leafChain = new ArrayList<>();
        leafChain.add(leaf(LeafContent.of(profile, key), earliest(now, BACKDATE), now.plus(LEAF_LIFE)));
        leafChain.addAll(upToRoot());
        return leafChain;
    }

    /**
     * Signs requested content; returns the leaf certificate and this CA's chain without the root.
     *
     * @param wantedLife capped at one year and at this CA's expiry
     */
    List<X509Certificate> certify(LeafContent content, Duration wantedLife) {
        Instant now = plausible(clock.instant());
        Duration life = wantedLife.compareTo(LEAF_LIFE) < 0 ? wantedLife : LEAF_LIFE;
        Instant end = now.plus(life);
        Instant ownEnd = certificate().getNotAfter().toInstant();
        // Clients renew after about 80% of the validity period, so a long backdating would make them renew
        // immediately.
        Duration past = REQUEST_BACKDATE.compareTo(life.dividedBy(10)) < 0 ? REQUEST_BACKDATE : life.dividedBy(10);
        List<X509Certificate> leafChain = new ArrayList<>();
        leafChain.add(leaf(content, earliest(now, past), end.isBefore(ownEnd) ? end : ownEnd));
        upToRoot().stream()
                .filter(each -> !each.getIssuerX500Principal().equals(each.getSubjectX500Principal()))
                .forEach(leafChain::add);
        return leafChain;
    }

    private X509Certificate leaf(LeafContent content, Instant from, Instant to) {
        try {
            var builder = new JcaX509v3CertificateBuilder(
                    new org.bouncycastle.cert.jcajce.JcaX509CertificateHolder(certificate()).getSubject(),
                    serial(),
                    Date.from(from),
                    Date.from(to),
                    content.subject(),
                    content.key());
            content.addExtensions(builder, certificate().getPublicKey());
            return sign(builder, keys);
        } catch (IOException | GeneralSecurityException e) {
            throw new PkiException("cannot issue a certificate for " + content.subject(), e);
        }
    }

    /** Corrects a time that is earlier than the CA's creation, which indicates a wrong clock. */
    private Instant plausible(Instant now) {
        Instant birth = certificate().getNotBefore().toInstant();
        return now.isBefore(birth) ? birth : now;
    }

    private Instant earliest(Instant now, Duration past) {
        Instant authority = certificate().getNotBefore().toInstant();
        Instant backdated = now.minus(past);
        return backdated.isBefore(authority) ? authority : backdated;
    }

    private static X509Certificate selfSigned(KeyPair keys, String commonName, Instant now) {
        var name = new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.CN, commonName)
                .build();
        try {
            var builder = new JcaX509v3CertificateBuilder(
                    name,
                    serial(),
                    Date.from(now.minus(BACKDATE)),
                    Date.from(now.plus(AUTHORITY_LIFE)),
                    name,
                    keys.getPublic());
            addAuthorityExtensions(builder, keys.getPublic());
            return sign(builder, keys);
        } catch (IOException | GeneralSecurityException e) {
            throw new PkiException("cannot create the CA " + commonName, e);
        }
    }

    private static void addAuthorityExtensions(JcaX509v3CertificateBuilder builder, PublicKey key)
            throws IOException, GeneralSecurityException {
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                .addExtension(
                        Extension.keyUsage,
                        true,
                        new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment | KeyUsage.keyCertSign))
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static BigInteger serial() {
        return new BigInteger(63, new SecureRandom()).add(BigInteger.ONE);
    }

    private static X509Certificate sign(JcaX509v3CertificateBuilder builder, KeyPair keys) throws CertificateException {
        String algorithm = keys.getPrivate().getAlgorithm().startsWith("EC") ? "SHA256withECDSA" : "SHA256withRSA";
        try {
            var signer = new JcaContentSignerBuilder(algorithm).build(keys.getPrivate());
            return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
        } catch (OperatorCreationException e) {
            throw new CertificateException("cannot sign with " + algorithm, e);
        }
    }
}
