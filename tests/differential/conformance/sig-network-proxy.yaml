"Proxy version v1 A set of valid responses are returned for both pod and service Proxy": proxy/methods_and_paths
"Proxy version v1 A set of valid responses are returned for both pod and service ProxyWithPath": proxy/methods_and_paths
"Proxy version v1 should proxy through a service and a pod": proxy/links_and_redirects
