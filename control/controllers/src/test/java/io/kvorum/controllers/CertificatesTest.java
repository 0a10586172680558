package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestStatus;
import io.kvorum.client.ObjectKey;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class CertificatesTest {
    private static final String CLIENT = "kubernetes.io/kube-apiserver-client";
    private static final String KUBELET = "kubernetes.io/kube-apiserver-client-kubelet";

    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private void request(String name, String signer, String content, String group) {
        cluster.api.create(new CertificateSigningRequestBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withSignerName(signer)
                .withRequest(content)
                .withUsername("somebody")
                .withGroups(group)
                .endSpec()
                .build());
    }

    /** As {@code kubectl certificate approve} does. */
    private void decide(String name, String type, String time) {
        cluster.api.changeStatus(
                CertificateSigningRequest.class,
                ObjectKey.ofCluster(name),
                request -> new CertificateSigningRequestBuilder(request)
                        .withNewStatus()
                        .addNewCondition()
                        .withType(type)
                        .withStatus("True")
                        .withLastUpdateTime(time)
                        .endCondition()
                        .endStatus()
                        .build());
    }

    private void approve(String name) {
        decide(name, "Approved", OptionalFields.now(InstantSource.system()));
    }

    private CertificateSigningRequestStatus status(String name) {
        CertificateSigningRequestStatus status = cluster.api
                .find(CertificateSigningRequest.class, ObjectKey.ofCluster(name))
                .orElseThrow()
                .getStatus();
        return status == null ? new CertificateSigningRequestStatus() : status;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void approvedRequestIsSignedOrReportsTheFailure() {
        request("waiting", CLIENT, "eve", "trusted");
        request("foreign", "example.com/signer", "ann", "trusted");
        request("refused", CLIENT, "bad", "trusted");
        request("signed", CLIENT, "ann", "trusted");

        approve("foreign");
        approve("refused");
        approve("signed");

        eventually(() -> assertThat(status("signed").getCertificate()).isEqualTo(base64("certificate of ann")));
        eventually(() -> assertThat(status("refused").getConditions())
                .filteredOn("type", "Failed")
                .extracting("message")
                .containsExactly("it is bad"));
        assertThat(List.of(status("waiting"), status("foreign"), status("refused")))
                .extracting(CertificateSigningRequestStatus::getCertificate)
                .containsOnlyNulls();
        assertThat(status("waiting").getConditions()).isEmpty();
    }

    @Test
    void nodeCertificateIsApprovedForAnAuthorizedRequester() {
        request("stranger", KUBELET, "system:node:h1", "strangers");
        request("person", CLIENT, "ann", "trusted");
        request("node", KUBELET, "system:node:h1", "trusted");

        eventually(
                () -> assertThat(status("node").getCertificate()).isEqualTo(base64("certificate of system:node:h1")));
        assertThat(status("stranger").getConditions()).isEmpty();
        assertThat(status("person").getConditions()).isEmpty();
    }

    @Test
    void finishedRequestIsDeletedAfterAnHour() {
        request("old", CLIENT, "ann", "trusted");
        request("new", CLIENT, "ann", "trusted");

        decide("new", "Denied", OptionalFields.now(InstantSource.system()));
        decide("old", "Denied", "2026-01-01T00:00:00Z");

        eventually(() -> assertThat(cluster.api.find(CertificateSigningRequest.class, ObjectKey.ofCluster("old")))
                .isEmpty());
        assertThat(status("new").getConditions()).hasSize(1);
    }
}
