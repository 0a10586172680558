package io.kvorum.server.store;

import io.kvorum.jraft.wire.PeerIdentity;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.server.config.ServerConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists the subject alternative names of this server's certificates. */
final class SubjectAltNames {
    private SubjectAltNames() {}

    static ServerCertificates.Names of(ServerConfig config, MemberIdentity member) {
        List<String> local = Stream.concat(
                        Stream.of("127.0.0.1", "::1", "localhost", config.node().name()),
                        config.node().addresses().stream())
                .toList();
        List<String> api = new ArrayList<>(local);
        api.add(config.listener().advertiseAddress());
        api.add(config.listener().host());
        api.addAll(config.node().externalAddresses());
        api.add(config.network().apiServiceAddress());
        String domain = config.network().clusterDomain();
        api.addAll(List.of(
                "kubernetes", "kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc." + domain));
        api.addAll(config.listener().tlsSans());
        List<String> etcd = Stream.concat(local.stream(), config.listener().tlsSans().stream())
                .toList();
        return new ServerCertificates.Names(
                config.node().name(), api.stream().distinct().toList(), etcd, PeerIdentity.uriOf(member.id()));
    }
}
