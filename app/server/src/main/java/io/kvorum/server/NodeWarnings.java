package io.kvorum.server;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.kvorum.certificates.CertificateRenewal;
import io.kvorum.certificates.ExpiryWarning;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.pki.CertificateReport;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;

/** Records warning Events on this server's Node. Thread-safe. */
record NodeWarnings(EventRecorder events, String nodeName) {
    Consumer<String> withReason(String reason) {
        return message -> events.record(node(), EventRecorder.WARNING, reason, message);
    }

    /** Returns a listener that warns of expiring certificates. */
    CertificateRenewal.Listener certificateListener(Runnable onAdminRenewed, InstantSource clock) {
        var warning = new ExpiryWarning(withReason(ExpiryWarning.REASON), clock);
        return new CertificateRenewal.Listener() {
            @Override
            public void adminRenewed() {
                onAdminRenewed.run();
            }

            @Override
            public void seen(List<CertificateReport.Line> lines) {
                warning.look(lines);
            }
        };
    }

    /** Uses the name as the UID, as the kubelet does, because kubectl finds a Node's Events by that UID. */
    private ObjectReference node() {
        return new ObjectReferenceBuilder()
                .withApiVersion("v1")
                .withKind("Node")
                .withName(nodeName)
                .withUid(nodeName)
                .build();
    }
}
