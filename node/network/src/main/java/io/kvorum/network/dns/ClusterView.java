package io.kvorum.network.dns;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import java.util.Optional;

/** The API objects that cluster DNS needs. Thread-safe; never blocks. */
interface ClusterView {
    Optional<Service> service(String namespace, String name);

    List<EndpointSlice> slices(String namespace, String service);

    /** Returns the Service with this cluster IP. */
    Optional<Service> serviceAt(String address);

    List<EndpointSlice> slicesWith(String address);

    boolean hasNamespace(String name);

    /** Returns the names of the servers with this internal address. */
    List<String> serversAt(String address);

    /** Returns the internal addresses of a node. Only a server has a name with dots, because an agent could choose any public name. */
    List<String> nodeAddresses(String name);
}
