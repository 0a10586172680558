package io.kvorum.pki;

import io.kvorum.pki.LeafProfile.Usage;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * The X.509 fields of a leaf certificate.
 *
 * @param keyUsage bits of {@link KeyUsage}; 0 omits the extension
 * @param names subject alternative names
 */
record LeafContent(
        X500Name subject, PublicKey key, int keyUsage, List<KeyPurposeId> purposes, List<GeneralName> names) {
    LeafContent {
        purposes = List.copyOf(purposes);
        names = List.copyOf(names);
    }

    static LeafContent of(LeafProfile profile, PublicKey key) {
        var subject = new X500NameBuilder(BCStyle.INSTANCE);
        profile.organizations().forEach(organization -> subject.addRDN(BCStyle.O, organization));
        subject.addRDN(BCStyle.CN, profile.commonName());
        List<KeyPurposeId> purposes = new ArrayList<>();
        if (profile.usages().contains(Usage.SERVER)) {
            purposes.add(KeyPurposeId.id_kp_serverAuth);
        }
        if (profile.usages().contains(Usage.CLIENT)) {
            purposes.add(KeyPurposeId.id_kp_clientAuth);
        }
        List<GeneralName> names = profile.names().stream()
                .distinct()
                .map(name -> new GeneralName(kindOf(name), name))
                .toList();
        return new LeafContent(
                subject.build(), key, KeyUsage.digitalSignature | KeyUsage.keyEncipherment, purposes, names);
    }

    private static int kindOf(String name) {
        if (name.contains("://")) {
            return GeneralName.uniformResourceIdentifier;
        }
        return IPAddress.isValid(name) ? GeneralName.iPAddress : GeneralName.dNSName;
    }

    void addExtensions(JcaX509v3CertificateBuilder builder, PublicKey authority)
            throws IOException, GeneralSecurityException {
        var identifiers = new JcaX509ExtensionUtils();
        if (keyUsage != 0) {
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(keyUsage));
        }
        builder.addExtension(
                        Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new)))
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(
                        Extension.authorityKeyIdentifier, false, identifiers.createAuthorityKeyIdentifier(authority))
                .addExtension(Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(key));
        if (!names.isEmpty()) {
            builder.addExtension(
                    Extension.subjectAlternativeName, false, new GeneralNames(names.toArray(GeneralName[]::new)));
        }
    }
}
