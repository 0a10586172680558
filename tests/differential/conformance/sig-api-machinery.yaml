"API priority and fairness should support FlowSchema API operations": api_requests/flow_schema_operations
"API priority and fairness should support PriorityLevelConfiguration API operations": api_requests/priority_level_operations
"FieldValidation should detect unknown and duplicate fields of a typed object": api_requests/unknown_and_duplicate_fields
"FieldValidation should detect unknown metadata fields of a typed object": api_requests/unknown_metadata_fields
"Garbage collector should delete RS created by deployment when not orphaning": owners/background_deletion_of_a_deployment
"Garbage collector should delete pods created by rc when not orphaning": owners/background_deletion_of_a_controller
"Garbage collector should keep the rc around until all its pods are deleted if the deleteOptions says so": owners/foreground_deletion_waits
"Garbage collector should not be blocked by dependency circle": owners/cycle_of_owners
"Garbage collector should not delete dependents that have both valid owner and owner that's waiting for dependents to be deleted": owners/second_owner_keeps_a_dependent
"Garbage collector should orphan RS created by deployment when deleteOptions.PropagationPolicy is Orphan": owners/orphaning_by_a_deployment
"Garbage collector should orphan pods created by rc if delete options say so": owners/orphaning_by_a_controller
"Namespaces should apply a finalizer to a Namespace": owners/namespace_changes
"Namespaces should apply an update to a Namespace": owners/namespace_changes
"Namespaces should apply changes to a namespace status": owners/namespace_changes
"Namespaces should ensure that all pods are removed when a namespace is deleted": owners/namespace_deletion
"Namespaces should ensure that all services are removed when a namespace is deleted": owners/namespace_deletion
"Namespaces should patch a Namespace": owners/namespace_changes
"OrderedNamespaceDeletion namespace deletion should delete pod first": owners/namespace_deletes_pods_first
"ResourceQuota should apply changes to a resourcequota status": quota/status_changes
"ResourceQuota should be able to update and delete ResourceQuota.": quota/lifecycle
"ResourceQuota should create a ResourceQuota and capture the life of a configMap.": quota/config_maps
"ResourceQuota should create a ResourceQuota and capture the life of a pod.": quota/pods
"ResourceQuota should create a ResourceQuota and capture the life of a replica set.": quota/replica_sets
"ResourceQuota should create a ResourceQuota and capture the life of a replication controller.": quota/replication_controllers
"ResourceQuota should create a ResourceQuota and capture the life of a secret.": quota/secrets
"ResourceQuota should create a ResourceQuota and capture the life of a service.": quota/services
"ResourceQuota should create a ResourceQuota and ensure its status is promptly calculated.": quota/secrets
"ResourceQuota should manage the lifecycle of a ResourceQuota": quota/lifecycle
"ResourceQuota should verify ResourceQuota with best effort scope.": quota/best_effort_scopes
"ResourceQuota should verify ResourceQuota with terminating scopes.": quota/terminating_scopes
"Servers with support for API chunking should return chunks of results for list calls": api_requests/list_in_chunks
"Servers with support for API chunking should support continue listing from the last key if the original version has been compacted away, though the list is inconsistent": {uncovered: "A compaction takes up to ten minutes. api_requests/list_continued_at_the_latest_version compares the continuation after it."}
"Watchers should be able to restart watching from the last resource version observed by the previous watch": api_requests/watch_resumed
"Watchers should be able to start watching from a specific resource version": api_requests/watch_from_a_version
"Watchers should observe add, update, and delete watch notifications on configmaps": api_requests/several_watchers
"Watchers should observe an object deletion if it stops meeting the requirements of the selector": api_requests/watch_of_changing_labels
"Watchers should receive events on concurrent watches in same order": api_requests/watches_agree_on_the_order
