# Pod fields that seeds.yaml lacks. The format is described there.
parts:
  - &containers [{name: main, image: "example.invalid/main:1"}]
  - &idle {schedulerName: nobody, automountServiceAccountToken: false, containers: *containers}
  - &secret {name: one}
seeds:
- is: v1 Pod retired volumes
  vary: ["spec.volumes[0].gi", "spec.volumes[1].gc", "spec.volumes[2].aw", "spec.volumes[3].gl", "spec.volumes[4].flo", "spec.volumes[5].r",
         "spec.volumes[6].ci", "spec.volumes[7].ce", "spec.volumes[8].q", "spec.volumes[9].fle", "spec.volumes[10].azureF", "spec.volumes[11].v",
         "spec.volumes[12].ph", "spec.volumes[13].po", "spec.volumes[14].azureD", "spec.volumes[15].st", "spec.volumes[16].sc"]
  store: false
  object:
    spec:
      <<: *idle
      volumes:
      - {name: a, gitRepo: {repository: one, directory: a/b}}
      - {name: b, gcePersistentDisk: {pdName: one, partition: 1}}
      - {name: c, awsElasticBlockStore: {volumeID: one, partition: 1}}
      - {name: d, glusterfs: {endpoints: one, path: one}}
      - {name: e, flocker: {datasetName: one}}
      - {name: f, rbd: {monitors: [one], image: one}}
      - {name: g, cinder: {volumeID: one, secretRef: *secret}}
      - {name: h, cephfs: {monitors: [one]}}
      - {name: i, quobyte: {registry: "example.invalid:1", volume: one, tenant: one}}
      - {name: j, flexVolume: {driver: one, options: {a: b}}}
      - {name: k, azureFile: {secretName: one, shareName: one}}
      - {name: l, vsphereVolume: {volumePath: one}}
      - {name: m, photonPersistentDisk: {pdID: one}}
      - {name: o, portworxVolume: {volumeID: one}}
      - {name: p, azureDisk: {diskName: one, diskURI: "https://example.invalid", kind: Shared, cachingMode: None}}
      - {name: q, storageos: {volumeName: one, volumeNamespace: one}}
      - {name: r, scaleIO: {gateway: one, system: one, volumeName: one, secretRef: *secret}}
- is: v1 Pod windows
  vary: [spec.securityContext, "spec.containers[0].securityContext", spec.host, spec.share]
  store: false
  object:
    spec:
      <<: *idle
      os: {name: windows}
      hostNetwork: true
      securityContext: {windowsOptions: {hostProcess: true}}
      containers: [{name: main, image: one, securityContext: {windowsOptions: {hostProcess: true, runAsUserName: 'one\two', gmsaCredentialSpec: one}}}]
- is: v1 Pod resources
  vary: [spec.resources, "spec.containers[0].resources", "spec.initContainers[0].resources"]
  store: false
  object:
    spec:
      <<: *idle
      resources: {requests: {cpu: "2"}, limits: {cpu: "4", memory: 2Gi, hugepages-2Mi: 4Mi}}
      initContainers: [{name: side, image: one, restartPolicy: Always, resources: {requests: {cpu: "1", memory: 1Mi}}}]
      containers: [{name: main, image: one, resources: {requests: {cpu: "1", example.com/card: "1"}, limits: {memory: 1Gi, hugepages-2Mi: 2Mi, example.com/card: "1"}}}]
- is: v1 Pod label keys
  vary: [spec.affinity.pod, spec.topology]
  store: false
  object:
    metadata: {labels: {app: one, other: two}}
    spec:
      <<: *idle
      topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {tier: a}}, matchLabelKeys: [app]}]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: zone, labelSelector: {}, namespaceSelector: {matchLabels: {a: b}}, matchLabelKeys: [other], mismatchLabelKeys: [app]}
