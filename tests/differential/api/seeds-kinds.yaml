# More seeds for the core and storage kinds, in the format of seeds.yaml.
parts:
  - &volume {accessModes: [ReadWriteOnce], storageClassName: unused, capacity: {storage: 1Gi}}
  - &secret {name: one, namespace: apidiff}
  - &then "2020-01-01T00:00:00Z"
seeds:
- is: v1 PersistentVolume sources
  vary: [spec.gcePersistentDisk]
  store: false
  object: {spec: {<<: *volume, gcePersistentDisk: {pdName: one, partition: 1}}}
- is: v1 PersistentVolume sources
  vary: [spec.awsElasticBlockStore]
  store: false
  object: {spec: {<<: *volume, awsElasticBlockStore: {volumeID: one, partition: 1}}}
- is: v1 PersistentVolume sources
  vary: [spec.glusterfs]
  store: false
  object: {spec: {<<: *volume, glusterfs: {endpoints: one, path: a, endpointsNamespace: one}}}
- is: v1 PersistentVolume sources
  vary: [spec.flocker]
  store: false
  object: {spec: {<<: *volume, flocker: {datasetName: one}}}
- is: v1 PersistentVolume sources
  vary: [spec.rbd]
  store: false
  object: {spec: {<<: *volume, rbd: {monitors: [one], image: one, secretRef: *secret}}}
- is: v1 PersistentVolume sources
  vary: [spec.quobyte]
  store: false
  object: {spec: {<<: *volume, quobyte: {registry: "example.invalid:1", volume: one, tenant: one}}}
- is: v1 PersistentVolume sources
  vary: [spec.cephfs]
  store: false
  object: {spec: {<<: *volume, cephfs: {monitors: [one], secretRef: *secret}}}
- is: v1 PersistentVolume sources
  vary: [spec.cinder]
  store: false
  object: {spec: {<<: *volume, cinder: {volumeID: one, secretRef: *secret}}}
- is: v1 PersistentVolume sources
  vary: [spec.fc]
  store: false
  object: {spec: {<<: *volume, fc: {targetWWNs: [one], lun: 1}}}
- is: v1 PersistentVolume sources
  vary: [spec.flexVolume]
  store: false
  object: {spec: {<<: *volume, flexVolume: {driver: example.com/one, options: {a: b}, secretRef: *secret}}}
- is: v1 PersistentVolume sources
  vary: [spec.azureFile]
  store: false
  object: {spec: {<<: *volume, azureFile: {secretName: one, shareName: one, secretNamespace: one}}}
- is: v1 PersistentVolume sources
  vary: [spec.vsphereVolume]
  store: false
  object: {spec: {<<: *volume, vsphereVolume: {volumePath: one}}}
- is: v1 PersistentVolume sources
  vary: [spec.photonPersistentDisk]
  store: false
  object: {spec: {<<: *volume, photonPersistentDisk: {pdID: one}}}
- is: v1 PersistentVolume sources
  vary: [spec.portworxVolume]
  store: false
  object: {spec: {<<: *volume, portworxVolume: {volumeID: one}}}
- is: v1 PersistentVolume sources
  vary: [spec.azureDisk]
  store: false
  object: {spec: {<<: *volume, azureDisk: {diskName: one, diskURI: /subscriptions/one, kind: Managed, cachingMode: None}}}
- is: v1 PersistentVolume sources
  vary: [spec.scaleIO]
  store: false
  object: {spec: {<<: *volume, scaleIO: {gateway: one, system: one, volumeName: one, secretRef: *secret}}}
- is: v1 PersistentVolume sources
  vary: [spec.storageos]
  store: false
  object: {spec: {<<: *volume, storageos: {volumeName: one, volumeNamespace: one, secretRef: *secret}}}
- is: v1 Event timed
  object: {eventTime: "2020-01-01T00:00:00.000001Z", involvedObject: {kind: Pod, name: one, namespace: other}, reason: Because, message: text, type: Normal,
           action: Look, reportingComponent: example.com/one, reportingInstance: one, series: {count: 2}}
- is: v1 Service node port
  object: {spec: {type: NodePort, externalIPs: [192.0.2.1], trafficDistribution: PreferSameZone, ports: [{port: 80, targetPort: 8080}]}}
- is: v1 Node status
  vary: [status]
  object:
    status: {phase: Running, daemonEndpoints: {kubeletEndpoint: {Port: 10250}}, nodeInfo: {swap: {capacity: 1024}}, capacity: {example.com/device: "1"},
             images: [{names: [one], sizeBytes: 1}], volumesInUse: [one], volumesAttached: [{name: one, devicePath: /a}], runtimeHandlers: [{name: one}]}
- is: v1 PersistentVolumeClaim populated
  vary: [spec.dataSource, spec.resources, spec.volumeAttributesClassName, status]
  object:
    spec: {accessModes: [ReadWriteOncePod], storageClassName: nobody, volumeAttributesClassName: one,
           resources: {requests: {storage: 1Gi}, limits: {storage: 2Gi}}, dataSourceRef: {apiGroup: example.com, kind: Backup, name: one}}
    status: {currentVolumeAttributesClassName: one, modifyVolumeStatus: {targetVolumeAttributesClassName: two, status: Pending}}
- is: storage.k8s.io/v1 VolumeAttachment inline
  object:
    spec: {attacher: example.com, nodeName: one, source: {inlineVolumeSpec: {accessModes: [ReadWriteOnce], csi: {driver: example.com, volumeHandle: one}}}}
    status: {attached: true, attachmentMetadata: {a: b}, attachError: {message: text, time: *then}}
- is: discovery.k8s.io/v1 EndpointSlice names
  object: {addressType: FQDN, endpoints: [{addresses: [one.example.com], hints: {forNodes: [{name: one}]}}], ports: [{}]}
