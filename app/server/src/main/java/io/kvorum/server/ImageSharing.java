package io.kvorum.server;

import io.kvorum.http.Tls;
import io.kvorum.http.Tls.ClientCertificates;
import io.kvorum.kubelet.NodeAgent;
import io.kvorum.kubelet.NodeRuntime;
import io.kvorum.kubelet.config.NodeAgentConfig;
import io.kvorum.kubelet.mirror.ImageMirror;
import io.kvorum.model.Parts;
import io.kvorum.pki.Pem;
import io.kvorum.pki.Trust;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;

/**
 * What lets a node of a cluster with {@code --embedded-registry} share images.
 *
 * @param door of the node's kubelet, whose certificate the mirror shows too
 * @param identity of the node to others
 * @param agent knows the other nodes
 */
record ImageSharing(
        NodeAgentConfig.Door door, KeyManager identity, List<X509Certificate> serverAuthorities, NodeAgent agent) {
    /** Once the node's runtime is up. */
    void start(Parts parts, NodeRuntime runtime) throws InterruptedException {
        var self = new ImageMirror.NodeIdentity(
                door.bindAddress(),
                new Tls(door.keys(), door.callers(), ClientCertificates.NEEDED),
                Trust.clientContext(serverAuthorities, identity),
                Pem.encode(serverAuthorities));
        runtime.shareImages(self, agent::nodes).ifPresent(mirror -> parts.started("image mirror", mirror));
    }
}
