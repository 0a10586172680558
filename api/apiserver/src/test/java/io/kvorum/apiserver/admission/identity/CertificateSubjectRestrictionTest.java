package io.kvorum.apiserver.admission.identity;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.BuiltInCatalogue;
import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apiserver.admission.request.AdmissionContext;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.cluster.FakeClusterObjects;
import io.kvorum.pki.CertificateAuthority;
import java.security.KeyPair;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.junit.jupiter.api.Test;

class CertificateSubjectRestrictionTest {
    private static final Catalogue CATALOGUE = BuiltInCatalogue.load();
    private static final Caller ANN = new Caller("ann", "", List.of(), Map.of());
    private static final Caller NODE = new Caller("system:node:h1", "", List.of("system:nodes"), Map.of());

    private static void ask(Caller caller, String signer, String request) {
        new CertificateSubjectRestriction()
                .check(new AdmissionRequest(
                        Operation.CREATE,
                        CATALOGUE
                                .resource(CertificateSignerAuthorization.REQUESTS)
                                .orElseThrow(),
                        "",
                        "",
                        "r",
                        FakeClusterObjects.json(
                                "{'metadata':{'name':'r'},'spec':{'signerName':'kubernetes.io/%s','request':'%s'}}"
                                        .formatted(signer, request)),
                        null,
                        caller,
                        new AdmissionContext(new AdmissionContext.Options(false, "", "", Tree.object()), true)));
    }

    private static String requestFor(String subject) throws Exception {
        KeyPair keys = CertificateAuthority.newKeys();
        var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
        byte[] request = new JcaPKCS10CertificationRequestBuilder(new X500Name(subject), keys.getPublic())
                .build(signer)
                .getEncoded();
        return Base64.getEncoder().encodeToString(request);
    }

    @Test
    void administratorCertificateCannotBeRequested() throws Exception {
        ask(ANN, "kube-apiserver-client", requestFor("O=dev,CN=eve"));
        String administrator = requestFor("O=system:masters,CN=eve");
        assertThatThrownBy(() -> ask(ANN, "kube-apiserver-client", administrator))
                .hasMessageContaining("signer with system:masters group is not allowed");
    }

    @Test
    void nodeRequestsOnlyItsOwnCertificates() throws Exception {
        String own = requestFor("O=system:nodes,CN=system:node:h1");
        String others = requestFor("O=system:nodes,CN=system:node:h2");
        for (String signer : List.of("kube-apiserver-client-kubelet", "kubelet-serving")) {
            ask(NODE, signer, own);
            ask(ANN, signer, others);
            assertThatThrownBy(() -> ask(NODE, signer, others))
                    .hasMessageContaining("system:node:h1 can only request certificates for its own name");
        }
    }

    @Test
    void malformedRequestIsRejected() {
        assertThatThrownBy(() -> ask(ANN, "kubelet-serving", "eA=="))
                .hasMessageContaining("spec.request: Invalid value: must be a PEM-encoded PKCS#10 request");
    }
}
