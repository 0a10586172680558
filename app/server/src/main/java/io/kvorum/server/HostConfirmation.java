package io.kvorum.server;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.apiserver.ApiServer;
import io.kvorum.model.ShutdownStack;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.server.host.HostRecord;
import io.kvorum.server.host.NodeInstance;
import io.kvorum.server.store.ServerStore;
import java.util.function.Consumer;

/**
 * Waits until the cluster accepts that this host runs the server, and no copy of its disk does. A local datastore confirms the host.
 * With a remote one, only the Node has an identity. Used by the starting thread.
 *
 * @param restart restarts the server for the given reason
 */
record HostConfirmation(
        HostRecord host, String nodeName, boolean hasRemoteDatastore, ShutdownStack parts, Consumer<String> restart) {
    void awaitMember(ServerStore store) throws InterruptedException {
        if (!hasRemoteDatastore) {
            store.awaitConfirmation();
            host.save(nodeName);
        }
    }

    /** Returns the listener for changes of this server's Node. */
    Consumer<Node> awaitNode(ServerCertificates certificates, ApiServer api, Runnable stopCheck)
            throws InterruptedException {
        if (!hasRemoteDatastore) {
            return _ -> {};
        }
        host.rejectKnownCopy(nodeName);
        KubernetesClient client = parts.started(
                "node instance's client",
                Server.client("k3s-supervisor", api, certificates.live(certificates.supervisor())));
        NodeInstance instance = parts.started("node instance", new NodeInstance(host, nodeName, client, restart));
        instance.confirm(stopCheck);
        return instance::nodeChanged;
    }
}
