"AggregatedDiscovery should support aggregated discovery interface": discovery/aggregated_built_in
"AggregatedDiscovery should support aggregated discovery interface for CRDs": discovery/aggregated_custom
"AggregatedDiscovery should support raw aggregated discovery endpoint Accept headers": discovery/aggregated_built_in
"AggregatedDiscovery should support raw aggregated discovery request for CRDs": discovery/aggregated_custom
"Aggregator Should be able to support the 1.17 Sample API Server using the current Aggregator": discovery/aggregated_api  # with nginx in place of the sample API server
"Discovery should locate the groupVersion and a resource within each APIGroup": discovery/groups_and_versions
"Discovery should validate PreferredVersion for each APIGroup": discovery/groups_and_versions
"Servers with support for Table transformation should return a 406 for a backend which does not implement metadata": discovery/table_of_a_review
"server version should find the server version": discovery/server_version
