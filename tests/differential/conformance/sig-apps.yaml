"ControllerRevision should manage the lifecycle of a ControllerRevision": daemon_sets/controller_revisions
"CronJob should not schedule jobs when suspended": cron_jobs/suspension_and_deadline
"CronJob should not schedule new jobs when ForbidConcurrent": cron_jobs/forbid
"CronJob should replace jobs when ReplaceConcurrent": cron_jobs/replace
"CronJob should schedule multiple jobs concurrently": cron_jobs/concurrent_jobs_and_history
"CronJob should support CronJob API operations": workload_apis/cron_job
"Daemon set should list and delete a collection of DaemonSets": workload_apis/daemon_set
"Daemon set should retry creating failed daemon pods": daemon_sets/one_pod_per_node
"Daemon set should rollback without unnecessary restarts": daemon_sets/rolling_update_and_rollback
"Daemon set should run and stop complex daemon": daemon_sets/node_labels
"Daemon set should run and stop simple daemon": daemon_sets/one_pod_per_node
"Daemon set should update pod when spec was updated and update strategy is RollingUpdate": daemon_sets/rolling_update_and_rollback
"Daemon set should verify changes to a daemon set status": workload_apis/daemon_set
"Deployment Deployment should have a working scale subresource": workload_apis/deployment
"Deployment RecreateDeployment should delete old pods and create new ones": deployments/recreate
"Deployment RollingUpdateDeployment should delete old pods and create new ones": deployments/rolling_update_and_rollback
"Deployment deployment should delete old replica sets": deployments/rolling_update_and_rollback
"Deployment deployment should support proportional scaling": deployments/proportional_scaling
"Deployment deployment should support rollover": deployments/rollover_of_adopted_replica_set
"Deployment should run the lifecycle of a Deployment": workload_apis/deployment
"Deployment should validate Deployment Status endpoints": workload_apis/deployment
"DisruptionController Listing PodDisruptionBudgets for all namespaces should list and delete a collection of PodDisruptionBudgets": workload_apis/pod_disruption_budget
"DisruptionController should block an eviction until the PDB is updated to allow it": disruption_budgets/bare_pods
"DisruptionController should create a PodDisruptionBudget": workload_apis/pod_disruption_budget
"DisruptionController should observe PodDisruptionBudget status updated": disruption_budgets/bare_pods
"DisruptionController should update/patch PodDisruptionBudget status": workload_apis/pod_disruption_budget
"Job should adopt matching orphans and release non-matching pods": jobs/adoption_and_deletion
"Job should allow to use a pod failure policy to ignore failure matching on DisruptionTarget condition": jobs/eviction_is_ignored
"Job should allow to use the pod failure policy on exit code to fail the job early": jobs/failure_policy_fails_job
"Job should apply changes to a job status": workload_apis/job
"Job should create pods for an Indexed job with completion indexes and specified hostname": jobs/containers_restart_in_place
"Job should delete a job": jobs/adoption_and_deletion
"Job should execute all indexes despite some failing when using backoffLimitPerIndex": jobs/backoff_limit_per_index
"Job should manage the lifecycle of a job": workload_apis/job
"Job should mark indexes as failed when the FailIndex action is matched in podFailurePolicy": jobs/backoff_limit_per_index
"Job should run a job to completion when tasks sometimes fail and are locally restarted": jobs/containers_restart_in_place
"Job should terminate job execution when the number of failed indexes exceeds maxFailedIndexes": jobs/max_failed_indexes
"Job with successPolicy should succeeded when all indexes succeeded": jobs/success_policy_all_indexes
"Job with successPolicy succeededCount rule should succeeded even when some indexes remain pending": jobs/success_policy_count
"Job with successPolicy succeededIndexes rule should succeeded even when some indexes remain pending": jobs/success_policy_indexes
"ReplicaSet Replace and Patch tests": workload_apis/replica_set
"ReplicaSet Replicaset should have a working scale subresource": workload_apis/replica_set
"ReplicaSet should adopt matching pods on creation and release no longer matching pods": deployments/replica_set
"ReplicaSet should list and delete a collection of ReplicaSets": workload_apis/replica_set
"ReplicaSet should serve a basic image on each replica with a public image": deployments/replicas_serve
"ReplicaSet should validate Replicaset Status endpoints": workload_apis/replica_set
"ReplicationController should adopt matching pods on creation": deployments/replication_controller
"ReplicationController should get and update a ReplicationController scale": workload_apis/replication_controller
"ReplicationController should release no longer matching pods": deployments/replication_controller
"ReplicationController should serve a basic image on each replica with a public image": deployments/replicas_serve
"ReplicationController should surface a failure condition on a common issue like exceeded quota": deployments/replication_controller_quota
"ReplicationController should test the lifecycle of a ReplicationController": workload_apis/replication_controller
"StatefulSet Basic StatefulSet functionality Burst scaling should run to completion even with unhealthy pods": stateful_sets/parallel_scaling
"StatefulSet Basic StatefulSet functionality Scaling should happen in predictable order and halt if any stateful pod is unhealthy": stateful_sets/ordered_scaling
"StatefulSet Basic StatefulSet functionality Should recreate evicted statefulset": stateful_sets/finished_pods_are_recreated
"StatefulSet Basic StatefulSet functionality should have a working scale subresource": workload_apis/stateful_set
"StatefulSet Basic StatefulSet functionality should list, patch and delete a collection of StatefulSets": workload_apis/stateful_set
"StatefulSet Basic StatefulSet functionality should perform canary updates and phased rolling updates of template modifications": stateful_sets/rolling_update_and_rollback
"StatefulSet Basic StatefulSet functionality should perform rolling updates and roll backs of template modifications": stateful_sets/rolling_update_and_rollback
"StatefulSet Basic StatefulSet functionality should validate Statefulset Status endpoints": workload_apis/stateful_set
