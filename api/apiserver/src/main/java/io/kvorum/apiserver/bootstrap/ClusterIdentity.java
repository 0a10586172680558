package io.kvorum.apiserver.bootstrap;

import java.util.List;
import java.util.function.Supplier;

/**
 * The in-cluster addresses and client CAs of the API.
 *
 * @param serviceAddress of the Service {@code kubernetes}: the first address of the service CIDR, such as 10.43.0.1
 * @param port the API servers' port, such as 6443
 * @param authorities the CAs that extension API servers use to authenticate callers
 * @param serverAddresses IP addresses of the running API servers; polled every few seconds
 * @param storeAddresses IP addresses of the etcd members, for the Endpoints {@code kube-system/etcd}; polled every few seconds; empty
 *     when unknown
 */
public record ClusterIdentity(
        String serviceAddress,
        int port,
        ClientAuthorities authorities,
        Supplier<List<String>> serverAddresses,
        Supplier<List<String>> storeAddresses) {
    /**
     * CA certificates in PEM.
     *
     * @param clients signs client certificates
     * @param frontProxy signs the certificates of authenticating proxies
     */
    public record ClientAuthorities(String clients, String frontProxy) {}
}
