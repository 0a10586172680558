"DNS should provide /etc/hosts entries for the cluster": dns/resolver_configuration
"DNS should support configurable pod DNS nameservers": dns/resolver_configuration
"DNS should provide DNS for ExternalName services": dns/external_names
"DNS should provide DNS for pods for Hostname": dns/records
"DNS should provide DNS for pods for Subdomain": dns/records
"DNS should provide DNS for services": dns/records
"DNS should provide DNS for the cluster": dns/records
"DNS should resolve DNS of partial qualified names for services": dns/records
"EndpointSlice should create Endpoints and EndpointSlices for Pods matching a Service": endpoints/follow_pods
"EndpointSlice should create and delete Endpoints and EndpointSlices for a Service with a selector specified": endpoints/follow_pods
"EndpointSlice should have Endpoints and EndpointSlices pointing to API Server": endpoints/api_server
"EndpointSlice should support a Service with multiple endpoint IPs specified in multiple EndpointSlices": services/endpoints_without_selector
"EndpointSlice should support a Service with multiple ports specified in multiple EndpointSlices": services/endpoints_without_selector
"EndpointSlice should support creating EndpointSlice API operations": network_storage_api/network_kinds
"EndpointSliceMirroring should mirror a custom Endpoints resource through create update and delete": endpoints/mirroring
"HostPort validates that there is no conflict between pods with same hostPort but different hostIP and protocol": services/host_ports
"Ingress API should support creating Ingress API operations": network_storage_api/network_kinds
"IngressClass API should support creating IngressClass API operations": network_storage_api/network_kinds
"Networking Granular Checks: Pods should function for intra-pod communication: http": services/pod_network
"Networking Granular Checks: Pods should function for intra-pod communication: udp": services/pod_network
"Networking Granular Checks: Pods should function for node-pod communication: http": services/pod_network
"Networking Granular Checks: Pods should function for node-pod communication: udp": services/pod_network
"Service endpoints latency should not be very high": endpoints/many_services
"ServiceCIDR and IPAddress API should support IPAddress API operations": network_storage_api/network_kinds
"ServiceCIDR and IPAddress API should support ServiceCIDR API operations": network_storage_api/network_kinds
"Services should be able to change the type from ClusterIP to ExternalName": dns/external_names
"Services should be able to change the type from NodePort to ExternalName": dns/external_names
"Services should be able to change the type from ExternalName to ClusterIP": services/types_and_protocols
"Services should be able to change the type from ExternalName to NodePort": services/types_and_protocols
"Services should be able to create a functioning NodePort service": services/types_and_protocols
"Services should serve endpoints on same port and different protocols": services/types_and_protocols
"Services should be able to switch session affinity for NodePort service": services/session_affinity
"Services should be able to switch session affinity for service with type clusterIP": services/session_affinity
"Services should have session affinity work for NodePort service": services/session_affinity
"Services should have session affinity work for service with type clusterIP": services/session_affinity
"Services should complete a service status lifecycle": network_storage_api/network_kinds
"Services should delete a collection of services": network_storage_api/network_kinds
"Services should test the lifecycle of an Endpoint": network_storage_api/network_kinds
"Services should find a service from listing all namespaces": endpoints/api_server
"Services should provide secure master service": endpoints/api_server
"Services should serve a basic endpoint from pods": endpoints/follow_pods
"Services should serve multiport endpoints from pods": endpoints/follow_pods
