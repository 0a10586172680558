# The two tests of exec and logs over WebSocket are listed with the other streaming tests.
"ConfigMap should be consumable as environment variable names with various prefixes": pod_environment/from_config_maps_and_secrets
"ConfigMap should be consumable via environment variable": pod_environment/from_config_maps_and_secrets
"ConfigMap should be consumable via the environment": pod_environment/from_config_maps_and_secrets
"ConfigMap should fail to create ConfigMap with empty key": node_api/config_maps
"ConfigMap should run through a ConfigMap lifecycle": node_api/config_maps
"Container Lifecycle Hook when create a pod with lifecycle hook should execute poststart exec hook properly": pod_probes/hooks_run
"Container Lifecycle Hook when create a pod with lifecycle hook should execute poststart http hook properly": pod_probes/hooks_run
"Container Lifecycle Hook when create a pod with lifecycle hook should execute prestop exec hook properly": pod_probes/hooks_run
"Container Lifecycle Hook when create a pod with lifecycle hook should execute prestop http hook properly": pod_probes/hooks_run
"Container Runtime blackbox test on terminated container should report termination message as empty when pod succeeds and TerminationMessagePolicy FallbackToLogsOnError is set": pod_lifecycle/termination_messages
"Container Runtime blackbox test on terminated container should report termination message from file when pod succeeds and TerminationMessagePolicy FallbackToLogsOnError is set": pod_lifecycle/termination_messages
"Container Runtime blackbox test on terminated container should report termination message from log output if TerminationMessagePolicy FallbackToLogsOnError is set": pod_lifecycle/termination_messages
"Container Runtime blackbox test on terminated container should report termination message if TerminationMessagePath is set as non-root user and at a non-default path": pod_lifecycle/termination_messages
"Container Runtime blackbox test when starting a container that exits should run with the expected status": pod_lifecycle/restart_policies
"Containers should be able to override the image's default arguments (container cmd)": pod_environment/commands_and_expansion
"Containers should be able to override the image's default command (container entrypoint)": pod_environment/commands_and_expansion
"Containers should be able to override the image's default command and arguments": pod_environment/commands_and_expansion
"Containers should use the image defaults if command and args are blank": pod_environment/image_defaults
"Downward API should provide container's limits.cpu/memory and requests.cpu/memory as env vars": pod_environment/downward_api
"Downward API should provide default limits.cpu/memory from node allocatable": pod_environment/downward_api
"Downward API should provide host IP as an env var": pod_environment/downward_api
"Downward API should provide hostIPs as an env var": pod_environment/downward_api
"Downward API should provide pod UID as env vars": pod_environment/downward_api
"Downward API should provide pod name, namespace and IP address as env vars": pod_environment/downward_api
"Ephemeral Containers should update the ephemeral containers in an existing pod": pod_lifecycle/ephemeral_containers
"Ephemeral Containers will start an ephemeral container in an existing pod": pod_lifecycle/ephemeral_containers
"InitContainer should invoke init containers on a RestartAlways pod": pod_lifecycle/initializing_then_running
"InitContainer should invoke init containers on a RestartNever pod": pod_lifecycle/init_containers_run_in_order
"InitContainer should not start app containers and fail the pod if init containers fail on a RestartNever pod": pod_lifecycle/init_container_fails
"InitContainer should not start app containers if init containers fail on a RestartAlways pod": pod_lifecycle/init_container_fails
"Kubelet when scheduling a busybox command in a pod should print the output to logs": pod_environment/commands_and_expansion
"Kubelet when scheduling a busybox command that always fails in a pod should be possible to delete": pod_lifecycle/restart_policies
"Kubelet when scheduling a busybox command that always fails in a pod should have an terminated reason": pod_lifecycle/restart_policies
"Kubelet when scheduling a read only busybox container should not write to root filesystem": pod_security/privileges
"Kubelet when scheduling an agnhost Pod with hostAliases should write entries to /etc/hosts": pod_environment/hosts_and_host_names
"KubeletManagedEtcHosts should test kubelet managed /etc/hosts file": pod_environment/hosts_and_host_names
"Lease lease API should be available": node_api/leases
"NoExecuteTaintManager Multiple Pods evicts pods with minTolerationSeconds": node_api/no_execute_taint
"NoExecuteTaintManager Single Pod removing taint cancels eviction": node_api/no_execute_taint
"Node Lifecycle should run through the lifecycle of a node": node_api/nodes
"PodTemplates should delete a collection of pod templates": node_api/pod_templates
"PodTemplates should replace a pod template": node_api/pod_templates
"PodTemplates should run the lifecycle of PodTemplates": node_api/pod_templates
"Pods Extended Pods Set QOS Class should be set on Pods with matching resource requests and limits for memory and cpu": pod_lifecycle/resize_in_place
"Pods should allow activeDeadlineSeconds to be updated": pod_lifecycle/active_deadline
"Pods should be submitted and removed": node_api/running_pod_is_deleted
"Pods should be updated": node_api/pods
"Pods should contain environment variables for services": pod_environment/service_variables
"Pods should delete a collection of pods": node_api/pods
"Pods should get a host IP": pod_lifecycle/initializing_then_running
"Pods should patch a pod status": pod_lifecycle/status_written_by_others
"Pods should run through the lifecycle of Pods and PodStatus": pod_lifecycle/status_written_by_others
"PreStop should call prestop when killing a pod": pod_probes/hooks_run
"Probing container should *not* be restarted with a /healthz http liveness probe": pod_probes/liveness_restarts
"Probing container should *not* be restarted with a GRPC liveness probe": pod_probes/grpc_probes
"Probing container should *not* be restarted with a exec \"cat /tmp/health\" liveness probe": pod_probes/liveness_restarts
"Probing container should *not* be restarted with a tcp:8080 liveness probe": pod_probes/liveness_restarts
"Probing container should be restarted with a /healthz http liveness probe": pod_probes/liveness_restarts
"Probing container should be restarted with a GRPC liveness probe": pod_probes/grpc_probes
"Probing container should be restarted with a exec \"cat /tmp/health\" liveness probe": pod_probes/liveness_restarts
"Probing container should have monotonically increasing restart count": pod_probes/liveness_restarts
"Probing container with readiness probe should not be ready before initial delay and never restart": pod_probes/startup_and_readiness
"Probing container with readiness probe that fails should never be ready and never restart": pod_probes/startup_and_readiness
"RuntimeClass should reject a Pod requesting a deleted RuntimeClass": node_api/runtime_classes
"RuntimeClass should reject a Pod requesting a non-existent RuntimeClass": node_api/runtime_classes
"RuntimeClass should schedule a Pod requesting a RuntimeClass and initialize its Overhead": node_api/runtime_classes
"RuntimeClass should schedule a Pod requesting a RuntimeClass without PodOverhead": node_api/runtime_classes
"RuntimeClass should support RuntimeClasses API operations": node_api/runtime_classes
"Secrets should be consumable as environment variable names variable names with various prefixes": pod_environment/from_config_maps_and_secrets
"Secrets should be consumable from pods in env vars": pod_environment/from_config_maps_and_secrets
"Secrets should be consumable via the environment": pod_environment/from_config_maps_and_secrets
"Secrets should fail to create secret due to empty secret key": node_api/secrets
"Secrets should patch a secret": node_api/secrets
"Security Context When creating a container with runAsUser should run the container with uid 65534": pod_security/users_and_groups
"Security Context When creating a pod with privileged should run the container as unprivileged when false": pod_security/masked_paths
"Security Context When creating a pod with readOnlyRootFilesystem should run the container with writable rootfs when readOnlyRootFilesystem=false": pod_security/privileges
"Security Context should support container.SecurityContext.RunAsUser And container.SecurityContext.RunAsGroup": pod_security/users_and_groups
"Security Context should support pod.Spec.SecurityContext.RunAsUser And pod.Spec.SecurityContext.RunAsGroup": pod_security/users_and_groups
"Security Context when creating containers with AllowPrivilegeEscalation should not allow privilege escalation when false": pod_security/privileges
"Sysctls should reject invalid sysctls": pod_security/sysctls
"Sysctls should support sysctls": pod_security/sysctls
"Variable Expansion should allow composing env vars into new env vars": pod_environment/commands_and_expansion
"Variable Expansion should allow substituting values in a container's args": pod_environment/commands_and_expansion
"Variable Expansion should allow substituting values in a container's command": pod_environment/commands_and_expansion
"Variable Expansion should allow substituting values in a volume subpath": pod_environment/sub_path_expressions
"Variable Expansion should fail substituting values in a volume subpath with absolute path": pod_environment/sub_path_expressions
"Variable Expansion should fail substituting values in a volume subpath with backticks": pod_environment/sub_path_expressions
"Variable Expansion should succeed in writing subpaths in container": pod_environment/sub_path_expressions
"Variable Expansion should verify that a failing subpath expansion can be modified during the lifecycle of a container": pod_environment/sub_path_expressions
