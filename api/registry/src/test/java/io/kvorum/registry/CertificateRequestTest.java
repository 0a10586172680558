package io.kvorum.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.registry.request.WriteScope;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class CertificateRequestTest {
    @AutoClose
    private final Cluster cluster = new Cluster();

    private final ResourceType requests = Cluster.type("certificates.k8s.io/v1", "certificatesigningrequests");

    @BeforeEach
    void ask() {
        cluster.create(requests, Cluster.json("""
            {'apiVersion':'certificates.k8s.io/v1','kind':'CertificateSigningRequest','metadata':{'name':'r'},
             'spec':{'username':'alice','signerName':'example.com/a','usages':['client auth'],
              'request':'LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlISk1IRUNBUUF3RHpFTk1Bc0dBMVVFQXd3RWRHVnpkREJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSApBMElBQkF1VG4rTy9DS3p2bTc4TkNjK3pJZEhNM0UzSmJIeVJQTkREN2RUS0tFMlByS3AxZFd6OXpWRWhLQ3JuCnhlVEpWNUtpNkRNaGRxQWx2clBrNlZiLy9HbWdBREFLQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBOU56VzlnRzkKRWxqcWJhNkNtdlFPQXNoei9DNFk1VjhBSEU1SnpnYTU1SllDSUNDeXdHT1M4RjJDVG1HYXB3dWMrVUxGeE5mbgpCSndaWUNkbUVXZ05BQ3d5Ci0tLS0tRU5EIENFUlRJRklDQVRFIFJFUVVFU1QtLS0tLQo='}}\
            """));
    }

    @Test
    void requesterIsImmutable() {
        ObjectNode changed = cluster.update(requests, "r", current -> {
            current.withObjectProperty("spec").put("username", "system:node:a");
            return current;
        });

        assertThat(changed.at("/spec/username").stringValue()).isEqualTo("alice");
    }

    private ObjectNode approve(WriteScope part) {
        return cluster.update(requests, "r", part, current -> {
            current.withObjectProperty("status")
                    .putArray("conditions")
                    .addObject()
                    .put("type", "Approved")
                    .put("status", "True");
            return current;
        });
    }

    @Test
    void requestIsApprovedOnlyThroughTheApprovalSubresource() {
        assertThatThrownBy(() -> approve(WriteScope.STATUS))
                .hasMessageContaining("updates may not add a condition of type \"Approved\"");
        assertThat(approve(WriteScope.APPROVAL).at("/status/conditions/0/type").stringValue())
                .isEqualTo("Approved");
    }

    @Test
    void decisionCannotBeRemovedOrContradicted() {
        approve(WriteScope.APPROVAL);

        assertThatThrownBy(() -> cluster.update(requests, "r", WriteScope.APPROVAL, current -> {
                    current.withObjectProperty("status").putArray("conditions");
                    return current;
                }))
                .hasMessageContaining("updates may not remove a condition of type \"Approved\"");
        assertThatThrownBy(() -> cluster.update(requests, "r", WriteScope.APPROVAL, current -> {
                    current.withObjectProperty("status")
                            .withArrayProperty("conditions")
                            .addObject()
                            .put("type", "Denied")
                            .put("status", "True");
                    return current;
                }))
                .hasMessageContaining("Approved and Denied conditions are mutually exclusive");
    }
}
