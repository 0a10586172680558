package io.kvorum.apiserver.handle;

import io.kvorum.apiserver.authz.Authorized;
import io.kvorum.http.Exchange;
import java.io.IOException;
import tools.jackson.databind.node.ObjectNode;

/** Passes a request on to the kubelet of a pod: log, exec, attach and port-forward. Thread-safe. */
@FunctionalInterface
public interface ConnectHandler {
    /** @param target the stored Pod */
    void connect(Authorized request, Exchange exchange, ObjectNode target) throws IOException;
}
