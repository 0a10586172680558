# Differences from upstream Kubernetes 1.34 that are intended. Values other than reason and source are regular expressions.

# Fields that apidiff never sends.
newerFields:
- names: [restartPolicyRules, fileKeyRef, hostnameOverride, Volume.image, Container.restartPolicy, tolerance, terminatingReplicas,
    RollingUpdateStatefulSetStrategy.maxUnavailable, allocatedResourcesStatus, extendedResourceName, extendedResourceClaimStatus,
    nodeAllocatableUpdatePeriodSeconds, Device.taints, ExactDeviceRequest.tolerations, DeviceSubRequest.tolerations,
    DeviceRequestAllocationResult.tolerations, sharedCounters, consumesCounters, perDeviceNodeSelection, Device.nodeName,
    Device.nodeSelector, Device.allNodes, allowMultipleAllocations, requestPolicy, ExactDeviceRequest.capacity,
    DeviceSubRequest.capacity, distinctAttribute, consumedCapacity, shareID, bindsToNode, bindingConditions,
    bindingFailureConditions, allocationTimestamp]
  reason: Their feature gates are off in 1.34 and on in 1.36.
  source: https://kubernetes.io/docs/reference/command-line-tools-reference/feature-gates/

# One difference within an API case. path: in the body, or "warning". values: "upstream's | Kvorum's".
fields:
- {path: terminatingReplicas, reason: On since 1.35., source: feature gate DeploymentReplicaSetTerminatingReplicas}
- {path: ^warning$, values: externalIPs is deprecated|PreferClose, reason: Deprecated in 1.36 and 1.35., source: Service API reference of 1.36}
- {case: ^OpenAPI, path: '\.required$|group-version-kind$', reason: Kvorum publishes the types of 1.36., source: docs/decisions/catalogue.md}
- {case: ^OpenAPI, path: '\.enum$', values: "^<absent>|'Gt'|'None'", reason: Kvorum publishes the types of 1.36., source: docs/decisions/catalogue.md}
- {case: ^table v1 ServiceAccount, reason: The column Secrets was removed in 1.35., source: changelog of 1.35}
- {case: 'roles ', path: 'kvorum\.io/|podgroups|workloads', reason: Kvorum's own resources and kinds added after 1.34., source: default-policy.txt}
- {case: ^configmaps, values: requestheader-uid-headers, reason: Depends on upstream's flags., source: pair}
- {case: ^(update|status) v1 Node, path: taints, reason: Controllers add taints at any time., source: api/changes.py}
- {case: PersistentVolumeClaim, path: storageClassName, values: '^<absent> \| (local-path|\{\})$', reason: K3s has a default StorageClass.,
  source: 'https://docs.k3s.io/storage'}
- {case: 'metadata\.(selfLink|resourceVersion) added', path: '^\.metadata\.(selfLink|resourceVersion)$',
  reason: Upstream returns the sent value from a dry run but never stores it., source: the same request without dryRun}

# A whole API case. responses: "upstream's | Kvorum's", each "accepted" or the Status.
cases:
- {case: ^dual-stack update, source: ClusterIpRules,
  responses: 'spec.ipFamilyPolicy: .* \| .*may not change|may not change.* \| .*ipFamilies\[1\][^}]*may not change',
  reason: 'If an update replaces the cluster IP and has a second error, Kvorum reports each replaced value and omits the error of the policy.'}
- {case: k8s-(short|long)-name, reason: These formats are checked since 1.35., source: changelog of 1.35}
- {case: '^compile .*\.(sort|sortBy)\(', reason: CEL's list library is available since 1.35., source: 'https://kubernetes.io/docs/reference/using-api/cel/'}
- {case: '[nN]odePort ', responses: '^accepted \| .*(valid range|between 1 and 65535)', reason: Upstream checks node ports only outside dry runs.,
  source: the same request without dryRun}
- {case: '^update .* CSINode: .*\.allocatable', reason: Mutable since 1.35., source: feature gate MutableCSINodeAllocatableCount}
- {responses: ^RemoteDisconnected, reason: Upstream panics and sends no response., source: the log of kube-apiserver}
- {case: stopSignal|clusterTrustBundle|podCertificate, reason: Their feature gates are off in 1.34 and may be on in 1.36.,
  source: 'https://kubernetes.io/docs/reference/command-line-tools-reference/feature-gates/'}
- {case: 'Error\.errorCode', reason: Its feature gate is off in 1.34 and on since 1.35., source: feature gate MutableCSINodeAllocatableCount}
- {case: 'runtimeClassName added empty', responses: 'resource name may not be empty', reason: Upstream rejects it with a 500 and Kvorum with a 422.,
  source: the recorded response}
- {case: '^watch .*sendInitialEvents=true.*allowWatchBookmarks=true', responses: '^accepted \| accepted', source: the ERROR event of the recorded response,
  reason: "Upstream ends the watch with a 500, because its etcd is too old for progress requests. WatchingTest covers streaming lists."}
- {case: '^apply Merge: \{.free.: 1\}', responses: 'expected map', reason: Upstream rejects it with a 500 and Kvorum with a 422., source: the recorded response}
- {case: '^apply the scale$', responses: 'request to convert CR', reason: Upstream fails with a 500., source: the recorded response}
- {case: 'a taken health port', responses: 'failed to allocate requested HealthCheck', reason: Upstream rejects it with a 500 and Kvorum with a 422.,
  source: the recorded response}
- {case: '^metric kubernetes_feature_enabled$', reason: Kvorum has no feature gates to set., source: docs/reference/monitoring.md}
- {case: '^/openapi/v3/.* as protobuf$', reason: OpenAPI v3 is served only as JSON., source: docs/decisions/catalogue.md}

# Workload observations, by "area/scenario: observation".
observations:
- {name: '^auth/token_secret: extra$', reason: The token of a Secret is a bound token and has a credential ID., source: docs/reference/k3s-differences.md}
- {name: '^operator_resources/transition_rules: (create|size|ports)', source: 'Kubernetes 1.35, not confirmed on a running cluster',
  reason: 'Since 1.35, a failed rule shows a scalar value instead of its type, and nothing for an object or list.'}
- {name: '^volume_scheduling/bound_volume_on_another_node: conflict$', reason: The message also names the nodes that can reach the volume.,
  source: control/scheduler/src/main/java/io/kvorum/scheduler/placement/VolumeFilters.java}
- {name: '^pod_changes/resize_events: started$', reason: 'Further resize events exist since 1.35; 1.34 records only ResizeCompleted.',
  source: 'announcement "Kubernetes 1.35: In-Place Pod Resize Graduates to Stable"'}
- {name: '^field_ownership/owners_in_a_removed_version: applied$', reason: Upstream fails with a 500; Kvorum reports the conflict., source: the recorded response}
- {name: '^operator_resources/scale_with_a_selector: selector of another type$', source: the recorded response,
  reason: "Both reject the same field with a 422, but upstream's message names Go types."}
- {name: '^pod_termination/grace_period_is_shortened: outlasts', source: 'https://github.com/kubernetes/kubernetes/pull/113883',
  reason: "Upstream's kubelet ignores the shorter period because of a known bug, so the container outlives its deletionTimestamp."}
- {name: '^pod_termination/phase_is_set_to_failed_by_another_client: reason$', source: docs/reference/known-limitations.md,
  reason: 'Kvorum keeps the reason, because a kubelet that starts from stored pods cannot tell it from one that it wrote before.'}
- {name: '^pod_security_admission/baseline_container_checks: procMount$', source: 'https://kubernetes.io/docs/concepts/workloads/pods/user-namespaces/',
   reason: 'Since 1.35, the baseline standard allows an unmasked /proc in a user namespace.'}
- {name: '^transports/bytes_around_responses: (indented for (curl|Wget|Mozilla)|/version$|application/yaml$)', source: docs/reference/known-limitations.md,
  reason: Scripts that were written for Kvorum 1.0 match compact JSON.}
- {name: '^query_options/writes: propagationPolicy=$', reason: Kvorum 1.0 reads the empty value as absent., source: the recorded response}
- {name: '^query_options/exec_streams: stdout=(False|0)$', source: the recorded response,
  reason: 'Both reject an exec without a stream, but with protocol v5, upstream upgrades the connection first.'}
- {name: '^kubelet_monitoring/label_sets: \S+ container_pressure_', reason: 'With cgroup v1, upstream reports zeros and Kvorum nothing.',
  source: docs/reference/metrics.md}
- {name: '^kubelet_monitoring/label_sets: \S+ container_(cpu_load_|file_descriptors|sockets|tasks_state|ulimits_|memory_failures_|spec_cpu_shares)',
  reason: Kvorum does not have these metrics., source: docs/reference/known-limitations.md}
- {name: '^kubelet_monitoring/label_sets: \S+ (container_spec_memory_(reservation|swap)_|(container|pod)_swap_|prober_probe_duration_)',
  reason: Kvorum does not have these metrics., source: docs/reference/known-limitations.md}
- {name: '^kubelet_monitoring/summary_fields: (node\.systemContainers|node\.swap|pod\.containers\.swap|.*\.io$|.*\.psi\.)',
  reason: Kvorum does not have these fields., source: docs/reference/known-limitations.md}
