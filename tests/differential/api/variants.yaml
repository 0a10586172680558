# Merge patches for the seed named by "of" (see variants.py). All are sent as dry runs.
#   base: applied first     create, update, status, approval, finalize: one request each     storedStatus: written before the updates
parts:
  - &betaZone failure-domain.beta.kubernetes.io/zone
  - &certificate "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJiRENDQVJPZ0F3SUJBZ0lVTXpXWDNsVFV5REdEbkdNQmloOVU4WW9oUmZ3d0NnWUlLb1pJemowRUF3SXcKRERFS01BZ0dBMVVF\
    QXd3QllUQWVGdzB5TmpFeU1qWXhOakkwTkRCYUZ3MHlOakV5TWpjeE5qSTBOREJhTUF3eApDakFJQmdOVkJBTU1BV0V3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNBQVEx\
    d0lralR0d0psVElpCjJGY042ZUg5alhiTUh1QUpWanQzNCsyeUVOTWdjTUVjWXVwa0hiaWc4QXFzQk9JUXBsd295MHN1aUJyaW9oZHoKSkN6dm80aUZvMU13VVRBZEJnTlZIUTRFRmdR\
    VStiaWVBUzY2d0N0Q3dLMkJTcVg1VnZRYmJZMHdId1lEVlIwagpCQmd3Rm9BVStiaWVBUzY2d0N0Q3dLMkJTcVg1VnZRYmJZMHdEd1lEVlIwVEFRSC9CQVV3QXdFQi96QUtCZ2dxCmhr\
    ak9QUVFEQWdOSEFEQkVBaUJjejI1N05nd3BCVUlNZkNBR1JpZ1d1T1FPUFh2cklFNWRQNXA2UUF0ZU13SWcKZWUzSkxYS3owZkFDWmpoVkVpd2owVVFxVERzMW5BUkN5bDJyZzBXRzFN\
    bz0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo="
variants:
- of: v1 ConfigMap
  create:
  - {metadata: {finalizers: [orphan, foregroundDeletion]}}
  - {metadata: {finalizers: [kubernetes]}}
  - {metadata: {ownerReferences: [{apiVersion: v1, kind: Event, name: one, uid: one}]}}
  - {metadata: {ownerReferences: [{apiVersion: apps/, kind: A, name: one, uid: one}]}}
  - {metadata: {name: null, generateName: "a."}}
  - {metadata: {name: null, generateName: "A-"}}
  - {data: {bin: a}}
  - {data: {"..": a, "..a": b}}
- of: v1 Secret
  create:
  - {type: kubernetes.io/service-account-token}
  - {type: kubernetes.io/dockercfg}
  - {type: kubernetes.io/dockercfg, stringData: {.dockercfg: "[]"}}
  - {type: kubernetes.io/dockercfg, stringData: {.dockercfg: "null"}}
  - {type: kubernetes.io/dockercfg, stringData: {.dockercfg: "{} {}"}}
  - {type: kubernetes.io/tls, data: {tls.crt: *certificate, tls.key: *certificate}}
  - {type: kubernetes.io/basic-auth, data: {password: ""}}
- of: v1 ServiceAccount
  create: &enforced [{metadata: {annotations: {kubernetes.io/enforce-mountable-secrets: "false"}}}]
  update: *enforced
- of: v1 Namespace
  create: [{metadata: {labels: {kubernetes.io/metadata.name: other}}}, {spec: {finalizers: [example.com/a, orphan]}}]
  update: [{metadata: {labels: null}}]
  finalize: [{spec: {finalizers: [hold]}}, {spec: {finalizers: [example.com/hold]}}]
- of: v1 Service
  create:
  - {metadata: {annotations: {service.kubernetes.io/topology-aware-hints: auto}}}
  - {metadata: {annotations: {service.kubernetes.io/topology-aware-hints: auto, service.kubernetes.io/topology-mode: other}}}
  - {metadata: {annotations: {service.beta.kubernetes.io/load-balancer-source-ranges: 192.0.2.0/24}}}
  - {spec: {type: LoadBalancer}, metadata: {annotations: {service.beta.kubernetes.io/load-balancer-source-ranges: "192.0.2.0/24, text"}}}
  - {spec: {type: LoadBalancer, ports: [{port: 10250}]}}
  - {spec: {type: LoadBalancer, loadBalancerIP: "2001:DB8::1", loadBalancerSourceRanges: [" 192.0.2.0/24 ", "2001:DB8::/64"]}}
  - {spec: {type: LoadBalancer, loadBalancerIP: 192.0.2.01}}
  - {spec: {type: NodePort, clusterIP: None}}
  - {spec: {type: LoadBalancer, clusterIP: None}}
  - {spec: {clusterIP: None, externalIPs: [192.0.2.1]}}
  - {spec: {clusterIP: 10.43.0.77, clusterIPs: [10.43.0.77, 10.43.0.78]}}
  - {spec: {clusterIP: 10.43.0.77, clusterIPs: [10.43.0.77, "fd00::1", "fd00::2"]}}
  - {spec: {clusterIP: "fd00::1"}}
  - {spec: {externalIPs: [127.0.0.1, 0.0.0.0, 169.254.1.1, 224.0.0.1]}}
  - {spec: {ports: [{name: a, port: 80}, {name: b, port: 80, protocol: UDP}]}}
  - {spec: {type: NodePort, ports: [{name: a, port: 80, nodePort: 31007}, {name: b, port: 81, nodePort: 31007}]}}
  update:
  - {spec: {type: ExternalName, externalName: example.com}}
  - {spec: {type: NodePort}}
  - {spec: {clusterIP: None}}
  - {spec: {clusterIP: 10.43.0.77}}
  - {spec: {clusterIP: null, clusterIPs: null, ipFamilies: null, ipFamilyPolicy: null}}
  - {spec: {sessionAffinity: None}}
  - {metadata: {annotations: {service.beta.kubernetes.io/load-balancer-source-ranges: text}}}
  status:
  - {status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}}
  - {status: {conditions: [{type: "not valid"}]}}
- of: v1 Service balanced
  storedStatus: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
  update:
  - {spec: {type: ClusterIP, loadBalancerSourceRanges: null}}
  - {spec: {type: NodePort, loadBalancerSourceRanges: null}}
  - {spec: {externalTrafficPolicy: Cluster}}
  - {spec: {ports: [{port: 81}]}}
  status:
  - {status: {loadBalancer: {ingress: [{hostname: 192.0.2.1}]}}}
  - {status: {loadBalancer: {ingress: [{ip: "2001:DB8::1"}]}}}
- of: v1 Service external
  create:
  - {spec: {externalIPs: [192.0.2.1]}}
  - {spec: {externalName: example.com.}}
  - {spec: {externalName: .}}
  - {spec: {ports: [{port: 80, nodePort: 70000}]}}
  update: [{spec: {type: ClusterIP, ports: [{port: 80}]}}, {spec: {type: ClusterIP, externalName: null, clusterIP: None}}]
- of: v1 Endpoints
  create:
  - {subsets: [{addresses: [{ip: 127.0.0.1}]}]}
  - {subsets: [{addresses: [{ip: 169.254.0.1}, {ip: "::"}]}]}
  - {subsets: [{addresses: [{ip: "2001:DB8::1"}]}]}
  - {subsets: [{addresses: [{ip: 192.0.2.2}, {ip: 192.0.2.1}, {ip: 192.0.2.1}], ports: [{port: 2}, {port: 1}]}]}
- of: events.k8s.io/v1 Event
  create: [{regarding: {namespace: other}}, {note: 1025*x}, {action: 129*x}, {deprecatedSource: {host: one}}]
  update: [{series: {count: 3}}, {series: null}, {deprecatedCount: 2}]
- of: v1 LimitRange
  create:
  - {spec: {limits: [{type: Pod, default: {odd: "1"}, max: {cpu: "1", pods: "1"}}]}}
  - {spec: {limits: [{type: Container, default: {example.com/a: "2"}, defaultRequest: {example.com/a: "1"}}]}}
  - {spec: {limits: [{type: Container, default: {hugepages-2Mi: 4Mi}, defaultRequest: {hugepages-2Mi: 2Mi}}]}}
  - {spec: {limits: [{type: Container, max: {requests.example.com/a: "2"}}]}}
  - {spec: {limits: [{type: example.com/a, max: {pods: "1", limits.memory: "1"}}]}}
  - {spec: {limits: [{type: Container, min: {cpu: "0"}, max: {cpu: "0.0001"}, maxLimitRequestRatio: {cpu: "9"}}]}}
- of: v1 ResourceQuota
  base: {spec: {scopes: null, scopeSelector: null, hard: {pods: null, requests.cpu: null}}}
  create:
  - {spec: {hard: {requests.cpu: "2", limits.cpu: "1", memory: 2Gi, limits.memory: 1Gi}}}
  - {spec: {hard: {requests.ephemeral-storage: "2", limits.ephemeral-storage: "1"}}}
  - {spec: {hard: {ephemeral-storage: "2", limits.ephemeral-storage: "1"}}}
  - {spec: {hard: {storage: "1", limits.storage: "1", limits.hugepages-2Mi: "1", requests.hugepages-2Mi: "1"}}}
  - {spec: {hard: {count/pods: "0.5", example.com/a: "0.5", requests.example.com/a: "0.5", kubernetes.io/a: "0.5"}}}
  - {spec: {hard: {requests.storage: "1", count/pods: "1"}, scopes: [VolumeAttributesClass]}}
  - {spec: {hard: {ephemeral-storage: "1"}, scopes: [NotBestEffort]}}
  - {spec: {hard: {hugepages-2Mi: "1"}, scopes: [PriorityClass]}}
  - {spec: {scopes: [BestEffort, NotBestEffort]}}
  - {spec: {scopeSelector: {matchExpressions: [{scopeName: Terminating, operator: Exists}, {scopeName: NotTerminating, operator: Exists}]}}}
- of: v1 Node
  base: {spec: {unschedulable: null}}
  create:
  - {spec: {taints: [{key: one, effect: NoExecute, timeAdded: "0001-01-01T00:00:00Z"}]}}
  - {spec: {podCIDRs: [10.42.200.0/24, "fd00::/64"]}}
  - {spec: {podCIDRs: [10.42.200.0/24, "FD00::/64"]}}
  - {spec: {podCIDRs: [10.42.200.0/24, "fd00::/64", "fd01::/64"]}}
  - {spec: {configSource: {configMap: {name: one}}}}
  - {status: {capacity: {cpu: "-1"}}}
  - {status: {addresses: [{type: Hostname, address: a}, {type: Hostname, address: a}]}}
  - {metadata: {annotations: {scheduler.alpha.kubernetes.io/taints: text}}}
  - {metadata: {annotations: {scheduler.alpha.kubernetes.io/taints: '[{"key": "a"}]'}}}
  - {metadata: {annotations: {scheduler.alpha.kubernetes.io/preferAvoidPods: text}}}
  - {metadata: {labels: {*betaZone : a}}}
- of: v1 PersistentVolumeClaim
  base: {spec: {dataSource: null, selector: null}}
  create:
  - {metadata: {annotations: &betaClass {volume.beta.kubernetes.io/storage-class: one}}}
  - {spec: {accessModes: [ReadWriteOncePod, ReadOnlyMany]}}
  - {spec: {dataSource: {apiGroup: example.com, kind: Backup, name: one}}}
  - {spec: {dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: one}}}
  - {spec: {dataSourceRef: {apiGroup: example.com, kind: Backup, name: one, namespace: other}}}
  - {spec: {dataSource: {apiGroup: "", kind: PersistentVolumeClaim, name: one}, dataSourceRef: {kind: PersistentVolumeClaim, name: one}}}
  update:
  - {metadata: {annotations: *betaClass}}
  - {spec: {resources: {requests: {storage: "1073741824"}}}}
  - {spec: {resources: {requests: {storage: 500Mi}}}}
  - {spec: {volumeName: one}}
  status:
  - {status: {allocatedResources: {cpu: "1", example.com/a: "1"}, allocatedResourceStatuses: {cpu: NodeResizePending}}}
- of: v1 PersistentVolume
  base: {spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: *betaZone, operator: In, values: [a]}]}]}}}}
  create:
  - {metadata: {annotations: &mountOptions {<<: *betaClass, volume.beta.kubernetes.io/mount-options: ro}}}
  - {metadata: {annotations: *mountOptions}, spec: {local: null, nfs: {server: example.invalid, path: /a}}}
  - {metadata: {annotations: *mountOptions}, spec: {local: null, csi: {driver: example.com, volumeHandle: one}}}
  - {spec: {local: null, hostPath: {path: /a/.//}, persistentVolumeReclaimPolicy: Recycle}}
  - {spec: {local: null, hostPath: {path: //.}, persistentVolumeReclaimPolicy: Recycle}}
  - {metadata: {name: 60*x}, spec: {local: null, iscsi: {targetPortal: example.invalid, iqn: &iqn "iqn.2020-01.com.example:one", initiatorName: *iqn}}}
  update:
  - {spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [a]}]}]}}}}
  status:
  - {status: {phase: Failed}}
  - {status: {lastPhaseTransitionTime: null}}
  - {status: {phase: Failed, lastPhaseTransitionTime: "2020-01-01T00:00:00Z"}}
- of: v1 PersistentVolume csi
  base: {spec: {volumeAttributesClassName: one, csi: {controllerExpandSecretRef: null}}}
  update:
  - {spec: {csi: {controllerExpandSecretRef: {name: one, namespace: one}}}}
  - {spec: {csi: {nodeExpandSecretRef: {name: one, namespace: one}}}}
  - {spec: {volumeAttributesClassName: null}}
- of: networking.k8s.io/v1 Ingress
  create:
  - {metadata: {annotations: {kubernetes.io/ingress.class: nobody}}}
  - {metadata: {annotations: {kubernetes.io/ingress.class: ""}}}
  - {metadata: {annotations: {kubernetes.io/ingress.class: one}}, spec: {ingressClassName: null}}
  - {spec: {rules: [{host: 192.0.2.1}, {host: "*"}, {host: "a.*.com"}]}}
  - {spec: {tls: [{hosts: [192.0.2.1, "*.example.com"]}]}}
  - {spec: {defaultBackend: {resource: {kind: a/b, name: ".."}}}}
  - {spec: {rules: [{http: {paths: [{path: "a//b/.", pathType: Exact, backend: {service: {name: one, port: {name: web}}}}]}}]}}
  status: [{status: {loadBalancer: {ingress: [{hostname: 192.0.2.1}]}}}, {status: {loadBalancer: {ingress: [{ip: "2001:DB8::1"}]}}}]
- of: networking.k8s.io/v1 NetworkPolicy
  create:
  - {spec: {egress: [{to: [{ipBlock: {cidr: "2001:DB8::/64", except: [192.0.2.0/24, "2001:db8::/64"]}}]}]}}
  - {spec: {egress: [{to: [{podSelector: {}, namespaceSelector: {}, ipBlock: {cidr: 0.0.0.0/0}}]}]}}
  - {spec: {podSelector: {matchLabels: {*betaZone : a}}}}
- of: networking.k8s.io/v1 IPAddress
  create:
  - {metadata: {name: "2001:db8::1"}}
  - {metadata: {name: "2001:DB8::1"}}
  - {metadata: {name: 192.0.2.01}}
  - {metadata: {name: null, generateName: "192.0.2."}}
  - {spec: {parentRef: {resource: a/b, name: a/b, namespace: a/b}}}
- of: networking.k8s.io/v1 ServiceCIDR
  create: &ranges
  - {spec: {cidrs: [198.51.100.0/24, "2001:db8::/112"]}}
  - {spec: {cidrs: [198.51.100.0/24, "2001:DB8::/112"]}}
  - {spec: {cidrs: ["2001:db8::/112", 198.51.100.0/24]}}
  - {spec: {cidrs: [198.51.100.1/24]}}
  - {spec: {cidrs: [198.51.100.0/24, text]}}
  update: *ranges
- of: discovery.k8s.io/v1 EndpointSlice
  create:
  - {endpoints: [{addresses: [127.0.0.1]}]}
  - {addressType: IPv6, endpoints: [{addresses: ["2001:DB8::1"]}]}
  - {addressType: IPv6, endpoints: [{addresses: ["fe80::1"]}]}
  - {addressType: FQDN, endpoints: [{addresses: [one, one.example.com., 0.0.0.0]}]}
  - {ports: [{port: 1}, {port: 2}]}
- of: storage.k8s.io/v1 StorageClass
  create:
  - {allowedTopologies: [{matchLabelExpressions: [{key: *betaZone, values: [a]}]}]}
  - {parameters: {"": a}}
  - {parameters: {a: 262144*x}}
- of: storage.k8s.io/v1 CSIDriver
  create: [{metadata: {name: 64*x}}, {metadata: {name: Example.com}}, {spec: {tokenRequests: [{expirationSeconds: 4294967297}]}}]
- of: storage.k8s.io/v1 CSIStorageCapacity
  create: [{nodeTopology: {matchLabels: {*betaZone : a}, matchExpressions: [{key: *betaZone, operator: Exists}]}}]
- of: storage.k8s.io/v1 VolumeAttachment inline
  status: [{status: {attachError: {message: 1025*x}}}, {status: {attachmentMetadata: {a: 262144*x}}}]
- of: node.k8s.io/v1 RuntimeClass
  create:
  - {scheduling: {nodeSelector: {*betaZone : a}}}
  - {overhead: {podFixed: {cpu: null, hugepages-2Mi: 2Mi}}}
  - {overhead: {podFixed: {cpu: "0.0001", example.com/a: "0.5"}}}
- of: certificates.k8s.io/v1 CertificateSigningRequest
  create:
  - {spec: {signerName: kubernetes.io/legacy-unknown}}
  - {spec: {signerName: example/one}}
  - {spec: {signerName: example.com/one..two}}
  - {spec: {request: *certificate}}
  - {spec: {request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUFBPQotLS0tLUVORCBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0K}}
  status: &decisions
  - {status: {certificate: *certificate}}
  - {status: {conditions: [{type: Approved, status: "True"}]}}
  - {status: {conditions: [{type: Approved}]}}
  - {status: {conditions: [{type: Failed, status: "False"}]}}
  - {status: {conditions: [{type: Approved, status: "True"}, {type: Denied, status: "True"}]}}
  approval: *decisions
- of: v1 Pod
  base: {spec: {containers: [{name: main, image: "example.invalid/main:1", resources: {limits: {memory: 1Gi}}}]}}
  update:
  - {spec: {containers: [{name: main, image: "example.invalid/main:1", resources: {limits: {memory: "1073741824"}, requests: {memory: 1Gi}}}]}}
  status:
  - {status: {startTime: &zeroTime "0001-01-01T00:00:00Z"}}
- of: apps/v1 Deployment
  base: &binaryLimit {spec: {template: {spec: {containers: [{name: main, image: "example.invalid/main:1", resources: {limits: {memory: 1Gi}}}]}}}}
  update:
  - &decimalLimit {spec: {template: {spec: {containers: [{name: main, image: "example.invalid/main:1", resources: {limits: {memory: "1073741824"}}}]}}}}
- of: batch/v1 Job
  base: *binaryLimit
  update: [*decimalLimit]
- of: batch/v1 CronJob
  create:
  - {metadata: {creationTimestamp: *zeroTime, deletionTimestamp: *zeroTime}, spec: {jobTemplate: {metadata: {creationTimestamp: *zeroTime}}}}
  status:
  - {status: {lastScheduleTime: *zeroTime}}
