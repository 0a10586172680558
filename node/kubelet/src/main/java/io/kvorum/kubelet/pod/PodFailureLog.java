package io.kvorum.kubelet.pod;

import io.kvorum.cri.CriException;
import io.kvorum.kubelet.desired.PodRef;
import io.kvorum.kubelet.node.ApiOutage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs once when one operation on one pod begins to fail, and once when it succeeds again. Outages of the API server and of containerd
 * affect all pods and are logged by the node's tasks instead. Not thread-safe.
 */
final class PodFailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(PodFailureLog.class);

    private final String pod;
    private final String failureMessage;
    private final String recoveryMessage;
    private boolean isLogged;

    PodFailureLog(PodRef pod, String failureMessage, String recoveryMessage) {
        this.pod = pod.name();
        this.failureMessage = failureMessage;
        this.recoveryMessage = recoveryMessage;
    }

    void failed(RuntimeException failure) {
        boolean isOutage = ApiOutage.isCauseOf(failure)
                || (failure instanceof CriException call && call.kind() == CriException.Kind.UNAVAILABLE);
        boolean isWarning = !isLogged && !isOutage;
        isLogged |= isWarning;
        (isWarning ? LOG.atWarn() : LOG.atDebug())
                .addKeyValue("pod", pod)
                .addKeyValue("reason", failure.getMessage())
                .log(failureMessage);
    }

    void succeeded() {
        if (isLogged) {
            isLogged = false;
            LOG.atInfo().addKeyValue("pod", pod).log(recoveryMessage);
        }
    }
}
