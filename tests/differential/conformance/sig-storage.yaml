"CSIInlineVolumes should run through the lifecycle of a CSIDriver": network_storage_api/storage_kinds
"CSIInlineVolumes should support CSIVolumeSource in Pod API": network_storage_api/storage_kinds
"CSINodes CSI Conformance should run through the lifecycle of a csinode": network_storage_api/storage_kinds
"CSIStorageCapacity should support CSIStorageCapacities API operations": network_storage_api/storage_kinds
"ConfigMap binary data should be reflected in volume": volumes/modes_and_contents
"ConfigMap should be consumable from pods in volume": volumes/modes_and_contents
"ConfigMap should be consumable from pods in volume as non-root": volumes/modes_and_contents
"ConfigMap should be consumable from pods in volume with defaultMode set": volumes/modes_and_contents
"ConfigMap should be consumable from pods in volume with mappings": volumes/modes_and_contents
"ConfigMap should be consumable from pods in volume with mappings and Item mode set": volumes/modes_and_contents
"ConfigMap should be consumable from pods in volume with mappings as non-root": volumes/modes_and_contents
"ConfigMap should be consumable in multiple volumes in the same pod": volumes/modes_and_contents
"ConfigMap optional updates should be reflected in volume": volumes/updates
"ConfigMap updates should be reflected in volume": volumes/updates
"ConfigMap should be immutable if `immutable` field is set": volumes/immutable_sources
"Downward API volume should provide container's cpu limit": volumes/modes_and_contents
"Downward API volume should provide container's cpu request": volumes/modes_and_contents
"Downward API volume should provide container's memory limit": volumes/modes_and_contents
"Downward API volume should provide container's memory request": volumes/modes_and_contents
"Downward API volume should provide podname only": volumes/modes_and_contents
"Downward API volume should set DefaultMode on files": volumes/modes_and_contents
"Downward API volume should set mode on item file": volumes/modes_and_contents
"Downward API volume should provide node allocatable (cpu) as default cpu limit if the limit is not set": volumes/limits_default_to_the_node
"Downward API volume should provide node allocatable (memory) as default memory limit if the limit is not set": volumes/limits_default_to_the_node
"Downward API volume should update annotations on modification": volumes/updates
"Downward API volume should update labels on modification": volumes/updates
"EmptyDir volumes pod should support shared volumes between containers": volumes/empty_dirs
"EmptyDir volumes should support (non-root,0644,default)": volumes/empty_dirs
"EmptyDir volumes should support (non-root,0644,tmpfs)": volumes/empty_dirs
"EmptyDir volumes should support (non-root,0666,default)": volumes/empty_dirs
"EmptyDir volumes should support (non-root,0666,tmpfs)": volumes/empty_dirs
"EmptyDir volumes should support (non-root,0777,default)": volumes/empty_dirs
"EmptyDir volumes should support (non-root,0777,tmpfs)": volumes/empty_dirs
"EmptyDir volumes should support (root,0644,default)": volumes/empty_dirs
"EmptyDir volumes should support (root,0644,tmpfs)": volumes/empty_dirs
"EmptyDir volumes should support (root,0666,default)": volumes/empty_dirs
"EmptyDir volumes should support (root,0666,tmpfs)": volumes/empty_dirs
"EmptyDir volumes should support (root,0777,default)": volumes/empty_dirs
"EmptyDir volumes should support (root,0777,tmpfs)": volumes/empty_dirs
"EmptyDir volumes volume on default medium should have the correct mode": volumes/empty_dirs
"EmptyDir volumes volume on tmpfs should have the correct mode": volumes/empty_dirs
"EmptyDir wrapper volumes should not cause race condition when used for configmaps": volumes/many_volumes
"EmptyDir wrapper volumes should not conflict": volumes/modes_and_contents
"PersistentVolumes CSI Conformance should apply changes to a pv/pvc status": network_storage_api/storage_kinds
"PersistentVolumes CSI Conformance should run through the lifecycle of a PV and a PVC": network_storage_api/storage_kinds
"Projected combined should project all components that make up the projection API": volumes/modes_and_contents
"Projected configMap should be consumable from pods in volume": volumes/modes_and_contents
"Projected configMap should be consumable from pods in volume as non-root": volumes/modes_and_contents
"Projected configMap should be consumable from pods in volume with defaultMode set": volumes/modes_and_contents
"Projected configMap should be consumable from pods in volume with mappings": volumes/modes_and_contents
"Projected configMap should be consumable from pods in volume with mappings and Item mode set": volumes/modes_and_contents
"Projected configMap should be consumable from pods in volume with mappings as non-root": volumes/modes_and_contents
"Projected configMap should be consumable in multiple volumes in the same pod": volumes/modes_and_contents
"Projected configMap optional updates should be reflected in volume": volumes/updates
"Projected configMap updates should be reflected in volume": volumes/updates
"Projected downwardAPI should provide container's cpu limit": volumes/modes_and_contents
"Projected downwardAPI should provide container's cpu request": volumes/modes_and_contents
"Projected downwardAPI should provide container's memory limit": volumes/modes_and_contents
"Projected downwardAPI should provide container's memory request": volumes/modes_and_contents
"Projected downwardAPI should provide podname only": volumes/modes_and_contents
"Projected downwardAPI should set DefaultMode on files": volumes/modes_and_contents
"Projected downwardAPI should set mode on item file": volumes/modes_and_contents
"Projected downwardAPI should provide node allocatable (cpu) as default cpu limit if the limit is not set": volumes/limits_default_to_the_node
"Projected downwardAPI should provide node allocatable (memory) as default memory limit if the limit is not set": volumes/limits_default_to_the_node
"Projected downwardAPI should update annotations on modification": volumes/updates
"Projected downwardAPI should update labels on modification": volumes/updates
"Projected secret should be consumable from pods in volume": volumes/modes_and_contents
"Projected secret should be consumable from pods in volume as non-root with defaultMode and fsGroup set": volumes/modes_and_contents
"Projected secret should be consumable from pods in volume with defaultMode set": volumes/modes_and_contents
"Projected secret should be consumable from pods in volume with mappings": volumes/modes_and_contents
"Projected secret should be consumable from pods in volume with mappings and Item Mode set": volumes/modes_and_contents
"Projected secret should be consumable in multiple volumes in a pod": volumes/modes_and_contents
"Projected secret optional updates should be reflected in volume": volumes/updates
"Secrets should be consumable from pods in volume": volumes/modes_and_contents
"Secrets should be consumable from pods in volume as non-root with defaultMode and fsGroup set": volumes/modes_and_contents
"Secrets should be consumable from pods in volume with defaultMode set": volumes/modes_and_contents
"Secrets should be consumable from pods in volume with mappings": volumes/modes_and_contents
"Secrets should be consumable from pods in volume with mappings and Item Mode set": volumes/modes_and_contents
"Secrets should be consumable in multiple volumes in a pod": volumes/modes_and_contents
"Secrets optional updates should be reflected in volume": volumes/updates
"Secrets should be able to mount in a volume regardless of a different secret existing with same name in different namespace": volumes/modes_and_contents
"Secrets should be immutable if `immutable` field is set": volumes/immutable_sources
"StorageClasses CSI Conformance should run through the lifecycle of a StorageClass": network_storage_api/storage_kinds
"Subpath Atomic writer volumes should support subpaths with configmap pod": volumes/sub_paths
"Subpath Atomic writer volumes should support subpaths with configmap pod with mountPath of existing file": volumes/sub_paths
"Subpath Atomic writer volumes should support subpaths with downward pod": volumes/sub_paths
"Subpath Atomic writer volumes should support subpaths with projected pod": volumes/sub_paths
"Subpath Atomic writer volumes should support subpaths with secret pod": volumes/sub_paths
"VolumeAttachment Conformance should apply changes to a volumeattachment status": network_storage_api/storage_kinds
"VolumeAttachment Conformance should run through the lifecycle of a VolumeAttachment": network_storage_api/storage_kinds
