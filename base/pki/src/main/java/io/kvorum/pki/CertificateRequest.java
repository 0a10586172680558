package io.kvorum.pki;

import io.kvorum.model.SubjectName;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.jspecify.annotations.Nullable;

/** A PKCS#10 certificate signing request. Immutable. */
public final class CertificateRequest {
    /** The subject alternative name types allowed in cluster certificates. */
    private static final Set<Integer> NAMES = Set.of(
            GeneralName.dNSName, GeneralName.iPAddress, GeneralName.rfc822Name, GeneralName.uniformResourceIdentifier);

    private final X500Name subject;
    private final SubjectName subjectName;
    private final PublicKey key;
    private final List<GeneralName> names;

    private CertificateRequest(X500Name subject, PublicKey key, List<GeneralName> names) throws IOException {
        this.subject = subject;
        this.subjectName = SubjectName.of(new X500Principal(subject.getEncoded()));
        this.key = key;
        this.names = names;
    }

    /** Returns a DER-encoded certificate signing request for the key, as K3s agents send it. */
    public static byte[] of(KeyPair keys, String commonName) {
        String algorithm = keys.getPrivate().getAlgorithm().startsWith("EC") ? "SHA256withECDSA" : "SHA256withRSA";
        var subject = new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.CN, commonName)
                .build();
        try {
            var signer = new JcaContentSignerBuilder(algorithm).build(keys.getPrivate());
            return new JcaPKCS10CertificationRequestBuilder(subject, keys.getPublic())
                    .build(signer)
                    .getEncoded();
        } catch (OperatorCreationException | IOException e) {
            throw new PkiException("cannot create a certificate request for " + commonName, e);
        }
    }

    /**
     * Parses a request and verifies its signature.
     *
     * @param request DER or PEM
     * @throws PkiException if it is malformed or not signed by its own key
     */
    public static CertificateRequest parse(byte[] request) {
        try {
            var parsed = new JcaPKCS10CertificationRequest(parsed(request));
            PublicKey key = parsed.getPublicKey();
            if (!parsed.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
                throw new PkiException("the signature of the certificate request does not match its public key");
            }
            return new CertificateRequest(parsed.getSubject(), key, names(parsed.getRequestedExtensions()));
        } catch (IOException
                | GeneralSecurityException
                | OperatorCreationException
                | PKCSException
                | IllegalArgumentException
                | IllegalStateException e) {
            throw new PkiException("the body is not a certificate request (PKCS#10, DER or PEM)", e);
        }
    }

    private static PKCS10CertificationRequest parsed(byte[] request) throws IOException {
        String text = new String(request, StandardCharsets.ISO_8859_1);
        if (!text.startsWith("-----BEGIN")) {
            return new PKCS10CertificationRequest(request);
        }
        try (var parser = new PEMParser(new StringReader(text))) {
            if (parser.readObject() instanceof PKCS10CertificationRequest found) {
                return found;
            }
            throw new IOException("no certificate request in the PEM data");
        }
    }

    /** @param extensions null if the request has none */
    private static List<GeneralName> names(@Nullable Extensions extensions) {
        GeneralNames names =
                extensions == null ? null : GeneralNames.fromExtensions(extensions, Extension.subjectAlternativeName);
        return names == null
                ? List.of()
                : Arrays.stream(names.getNames())
                        .filter(name -> NAMES.contains(name.getTagNo()))
                        .toList();
    }

    /** Returns the public key to certify. */
    public PublicKey key() {
        return key;
    }

    public SubjectName subjectName() {
        return subjectName;
    }

    /** Returns the names that a TLS client may compare with its server's: the subject alternative names and every common name. */
    public List<String> hostNames() {
        Stream<String> commonNames = Arrays.stream(subject.getRDNs())
                .flatMap(part -> Arrays.stream(part.getTypesAndValues()))
                .filter(attribute -> attribute.getType().equals(BCStyle.CN))
                .map(attribute -> attribute.getValue().toString());
        return Stream.concat(names.stream().map(ApiServerNames::textOf), commonNames)
                .toList();
    }

    X500Name subject() {
        return subject;
    }

    /** Returns the subject alternative names: DNS names, IP addresses, email addresses and URIs. */
    List<GeneralName> names() {
        return names;
    }
}
