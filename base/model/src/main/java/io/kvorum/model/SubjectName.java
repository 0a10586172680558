package io.kvorum.model;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/**
 * The Kubernetes or etcd user in the subject of a certificate or certificate request. All subjects are parsed here, so that every
 * listener authenticates a certificate as the identity that was checked in its request.
 *
 * @param commonName the user; the last one if there are several, empty if there is none
 * @param organizations the user's groups
 */
public record SubjectName(String commonName, List<String> organizations) {
    public SubjectName {
        organizations = List.copyOf(organizations);
    }

    public static SubjectName of(X509Certificate certificate) {
        return of(certificate.getSubjectX500Principal());
    }

    public static SubjectName of(X500Principal subject) {
        List<String> commonNames = new ArrayList<>();
        List<String> organizations = new ArrayList<>();
        try {
            for (Rdn part : new LdapName(subject.getName()).getRdns()) { // keeps the order of the certificate
                for (Attribute each : Collections.list(part.toAttributes().getAll())) {
                    switch (each.getID()) {
                        case "CN" -> commonNames.addAll(texts(each));
                        case "O" -> organizations.addAll(texts(each));
                        default -> {}
                    }
                }
            }
        } catch (NamingException e) {
            return new SubjectName("", List.of()); // an unparsable subject identifies no user
        }
        return new SubjectName(commonNames.isEmpty() ? "" : commonNames.getLast(), organizations);
    }

    private static List<String> texts(Attribute attribute) throws NamingException {
        return Collections.list(attribute.getAll()).stream()
                .filter(String.class::isInstance)
                .map(String.class::cast)
                .toList();
    }
}
