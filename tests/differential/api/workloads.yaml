# Cases of workloads.py. A group has an object, a patch to it (with), and changes below the path `at` that are sent as dry runs:
# either as new objects (create) or as updates of the stored object (update), with a stored status and through a subresource if given.
# given: objects that are stored first. security: the Pod Security labels of the namespace.
parts:
  - &labels {app: one}
  - &main {name: main, image: "example.invalid/main:1"}
  - &idle {schedulerName: nobody, automountServiceAccountToken: false, containers: [*main]}
  - &template {metadata: {labels: *labels}, spec: *idle}
  - &once {spec: {<<: *idle, restartPolicy: Never}}
  - &claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - &pod {apiVersion: v1, kind: Pod, metadata: {name: one, labels: *labels}, spec: *idle}
  - &deployment {apiVersion: apps/v1, kind: Deployment, metadata: {name: one}, spec: {replicas: 0, selector: {matchLabels: *labels}, template: *template}}
  - &job {apiVersion: batch/v1, kind: Job, metadata: {name: one}, spec: {managedBy: example.com/nobody, template: *once}}
  - &cronjob {apiVersion: batch/v1, kind: CronJob, metadata: {name: one}, spec: {schedule: "1 1 * * *", suspend: true, jobTemplate: {spec: {template: *once}}}}
  - &autoscaler {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: one},
                 spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: none}}}
  - &t1 "2020-01-01T00:00:00Z"
  - &t2 "2020-01-02T00:00:00Z"
  - &name63 aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
  - &name64 aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
  - &complete [{type: SuccessCriteriaMet, status: "True"}, {type: Complete, status: "True"}]
  - &failed [{type: FailureTarget, status: "True"}, {type: Failed, status: "True"}]
  - &zone {key: zone, operator: In, values: [a]}
  - &linux {seLinuxOptions: {level: s0}, seccompProfile: {type: RuntimeDefault}, appArmorProfile: {type: RuntimeDefault}, runAsUser: 1, runAsGroup: 1}
  - &confined {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
sections:
  admission:
  - object: *pod
    with: {spec: {securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}, containers: {0: {securityContext: *confined}}}}
    security: {enforce: restricted}
    at: spec
    create:
    - {}
    - {securityContext: {runAsNonRoot: false}, containers: {0: {securityContext: {runAsNonRoot: true}}}}
    - {securityContext: {runAsUser: 0}, containers: {0: {securityContext: {runAsUser: 1}}}}
    - {securityContext: null, containers: {0: {securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}}}}
    - securityContext: {runAsNonRoot: null}
    - securityContext: {seccompProfile: null}
    - containers: {0: {securityContext: {runAsNonRoot: false}}}
    - containers: {0: {securityContext: {runAsUser: 0}}}
    - containers: {0: {securityContext: {seccompProfile: {type: Unconfined}}}}
    - containers: {0: {securityContext: {allowPrivilegeEscalation: null}}}
    - containers: {0: {securityContext: {capabilities: null}}}
    - containers: {0: {securityContext: {capabilities: {add: [NET_BIND_SERVICE]}}}}
    - containers: {0: {securityContext: {capabilities: {add: [CHOWN]}}}}
    - {os: {name: windows}, securityContext: {seccompProfile: null}, containers: {0: {securityContext: null}}}
    - volumes: [{name: a, nfs: {server: a, path: /a}}]
    - initContainers: [{name: a, image: a}]
  - object: *pod
    with: {spec: {securityContext: {runAsNonRoot: true}}}
    security: {enforce: restricted, enforce-version: v1.18}
    at: spec
    create: [{}, {securityContext: {runAsUser: 0}, containers: {0: {securityContext: {allowPrivilegeEscalation: false}}}}]
  - object: *pod
    given:
    - {apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: apidiff}, handler: one, overhead: {podFixed: {cpu: "1"}},
       scheduling: {tolerations: [{key: a, operator: Exists}, {key: b, operator: Equal, value: b}, {key: node.kubernetes.io/not-ready, operator: Exists}]}}
    - {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: apidiff}, value: 5, preemptionPolicy: Never}
    - {apiVersion: v1, kind: ServiceAccount, metadata: {name: one}, imagePullSecrets: [{name: a}], automountServiceAccountToken: false}
    at: spec
    create:
    - {runtimeClassName: apidiff, overhead: {cpu: 1000m}}
    - {runtimeClassName: apidiff, overhead: {cpu: "2"}}
    - {runtimeClassName: apidiff, tolerations: [{key: a, value: a}, {key: b, operator: Exists}]}
    - {priorityClassName: apidiff, priority: 5}
    - {priorityClassName: apidiff, preemptionPolicy: PreemptLowerPriority}
    - {serviceAccount: one, automountServiceAccountToken: null}
    - {serviceAccountName: one, automountServiceAccountToken: true, imagePullSecrets: [{name: b}], initContainers: [{name: a, image: a}]}
  - object: *pod
    given:
    - {apiVersion: v1, kind: LimitRange, metadata: {name: one},
       spec: {limits: [{type: Container, default: {cpu: "1"}, min: {memory: 1Mi}, maxLimitRequestRatio: {cpu: "2"}}, {type: Pod, max: {cpu: "2"}}]}}
    at: spec
    create:
    - initContainers: [{name: a, image: a}]
    - initContainers: [{name: a, image: a, restartPolicy: Always, resources: {limits: {cpu: "2"}}}]
    - containers: {0: {resources: {requests: {cpu: 100m}}}}
    - containers: {0: {resources: {requests: {cpu: "2"}}}}
    - containers: {0: {resources: {requests: {memory: 1Ki}}}}
    - resources: {limits: {cpu: "3"}}
  pods:
  - object: *pod
    at: metadata
    create:
    - {name: a.b}
    - {name: *name64}
    - annotations: {controller.kubernetes.io/pod-deletion-cost: "+1", scheduler.alpha.kubernetes.io/tolerations: '[{"key": "a b"}]'}
    - annotations: {controller.kubernetes.io/pod-deletion-cost: "-5", scheduler.alpha.kubernetes.io/tolerations: text}
    - annotations: {kubernetes.io/config.mirror: a, controller.kubernetes.io/pod-deletion-cost: "3000000000"}
    - annotations: {container.apparmor.security.beta.kubernetes.io/none: other}
    - annotations: {container.apparmor.security.beta.kubernetes.io/main: localhost/one}
    - annotations: {container.apparmor.security.beta.kubernetes.io/main: ""}
    - annotations: {seccomp.security.alpha.kubernetes.io/pod: other, container.seccomp.security.alpha.kubernetes.io/main: localhost/../a}
    - annotations: {seccomp.security.alpha.kubernetes.io/pod: docker/default, container.seccomp.security.alpha.kubernetes.io/main: unconfined}
    - annotations: {scheduler.alpha.kubernetes.io/critical-pod: "", security.alpha.kubernetes.io/sysctls: a, security.alpha.kubernetes.io/unsafe-sysctls: a}
  - object: *pod
    with: {metadata: {annotations: {container.apparmor.security.beta.kubernetes.io/main: unconfined, seccomp.security.alpha.kubernetes.io/pod: unconfined,
                                    container.seccomp.security.alpha.kubernetes.io/main: localhost/a}}}
    at: spec
    create:
    - securityContext: *linux
    - containers: {0: {securityContext: *linux}}
    - securityContext: {appArmorProfile: {type: Unconfined}, seccompProfile: {type: Unconfined}}
    - containers: {0: {securityContext: {seccompProfile: {type: Localhost, localhostProfile: b}}}}
    - os: {name: windows}
  - object: *pod
    at: spec
    create:
    - os: {name: windows}
      hostUsers: true
      hostPID: true
      hostIPC: true
      shareProcessNamespace: false
      resources: {limits: {cpu: "1"}}
      securityContext: {<<: *linux, fsGroup: 1, fsGroupChangePolicy: Always, sysctls: [{name: a}], supplementalGroups: [1], supplementalGroupsPolicy: Merge,
                        seLinuxChangePolicy: Recursive}
      containers: {0: {securityContext: {<<: *linux, capabilities: {}, readOnlyRootFilesystem: true, privileged: false, allowPrivilegeEscalation: true, procMount: Default}}}
    - {os: {name: linux}, securityContext: {windowsOptions: {}}, containers: {0: {securityContext: {windowsOptions: {}}}}}
    - {securityContext: {windowsOptions: {hostProcess: true}}, containers: {0: {securityContext: {windowsOptions: {hostProcess: false}}}}}
    - {hostNetwork: true, initContainers: [{name: a, image: a, securityContext: {windowsOptions: {hostProcess: true}}}]}
    - securityContext: {windowsOptions: {runAsUserName: 'a\b\c'}}
    - securityContext: {windowsOptions: {runAsUserName: 'a:\'}}
    - securityContext: {windowsOptions: {runAsUserName: '. .'}}
    - securityContext: {windowsOptions: {runAsUserName: 'a@b'}}
    - securityContext: {windowsOptions: {runAsUserName: 'NT AUTHORITY\a b'}}
    - {hostNetwork: true, hostIPC: true, securityContext: {sysctls: [{name: net.a, value: a}, {name: kernel.shmmax}, {name: fs/mqueue/a}, {name: kernel.sem}, {name: kernel.a}]}}
    - {hostUsers: false, hostNetwork: true, hostIPC: true, hostPID: true}
    - {hostUsers: false, volumes: [{name: a, persistentVolumeClaim: {claimName: a}}], containers: {0: {volumeDevices: [{name: a, devicePath: /a}]}}}
    - {hostNetwork: true, containers: {0: {ports: [{containerPort: 1, hostPort: 2}]}}, initContainers: [{name: a, image: a, ports: [{containerPort: 1, hostPort: 2}]}]}
    - securityContext: {appArmorProfile: {type: Localhost, localhostProfile: " a"}, seccompProfile: {type: Localhost, localhostProfile: /../a}}
    - securityContext: {appArmorProfile: {type: Unconfined, localhostProfile: ""}, seccompProfile: {type: Unconfined, localhostProfile: ""}}
    - initContainers: [*main, *main]
    - initContainers: [{name: a, image: " a"}]
    - initContainers: [{name: a, image: a, resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}], lifecycle: {}}]
    - {restartPolicy: Never, containers: {0: {resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]}}}
    - containers: [{name: a, image: a, ports: [{name: a, containerPort: 1, hostPort: 1}]}, {name: b, image: a, ports: [{name: a, containerPort: 1, hostPort: 1}]}]
    - containers: [{name: a, image: a, ports: [{name: a, containerPort: 1}]}, {name: b, image: a, ports: [{name: a, containerPort: 2}]}]
    - containers: {0: {ports: [{containerPort: 1}, {containerPort: 1}, {containerPort: 1}]}}
    - containers: {0: {ports: [{containerPort: 1}, {containerPort: 1, hostPort: 1}]}}
    - containers: {0: {ports: [{containerPort: 1, hostPort: 2}, {containerPort: 1, hostPort: 1}]}}
    - containers: {0: {ports: [{containerPort: 1, hostPort: 1}, {containerPort: 1, hostPort: 1, hostIP: 192.0.2.1}]}}
    - containers: {0: {ports: [{containerPort: 1, hostPort: 1, hostIP: 192.0.2.2}, {containerPort: 1, hostPort: 1, hostIP: 192.0.2.1}]}}
    - {initContainers: [{name: a, image: a, ports: [{name: a, containerPort: 1}]}], containers: {0: {ports: [{name: a, containerPort: 1}]}}}
    - containers: {0: {env: [{name: A, value: a}, {name: A, value: "$(A)b"}, {name: A, value: "$(A)"}, {name: B, value: a}, {name: C, value: "$(B)"}, {name: B, value: b},
                             {name: D}, {name: D}]}}
    - containers: {0: {env: [{name: A, valueFrom: {fieldRef: {fieldPath: spec.host}}}]}}
    - containers: {0: {env: [{name: A, valueFrom: {fieldRef: {fieldPath: metadata.labels}}}, {name: B, valueFrom: {fieldRef: {fieldPath: "metadata.labels['a b']"}}},
                             {name: C, valueFrom: {fieldRef: {fieldPath: "spec.nodeName['a']"}}}, {name: D, valueFrom: {fieldRef: {fieldPath: status.phase}}},
                             {name: E, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['A.b/c']"}}}, {name: F, valueFrom: {fieldRef: {fieldPath: spec.schedulerName}}},
                             {name: G, valueFrom: {resourceFieldRef: {resource: limits.hugepages-2Mi, divisor: 2}}},
                             {name: H, valueFrom: {resourceFieldRef: {resource: requests.ephemeral-storage, divisor: 1m}}}]}}
    - containers: {0: {resources: {limits: {hugepages-2Mi: 2Mi}}}}
    - containers: {0: {resources: {requests: {cpu: "1", example.com/a: "1", hugepages-x: "1", kubernetes.io/a: 1m, requests.example.com/a: "1", pods: "1", storage: "1"}}}}
    - containers: {0: {resources: {limits: {memory: 1100m, ephemeral-storage: 1100m, cpu: "0.0001"}}}}
    - {resourceClaims: [{name: a, resourceClaimName: a}], containers: {0: {resources: {claims: [{name: a, request: b}, {name: a}, {name: a, request: b}, {name: a, request: c}]}}}}
    - {resources: {limits: {cpu: "1", memory: 1Gi}}, containers: {0: {resources: {requests: {cpu: 100m}}}}}
    - {resources: {requests: {cpu: "1"}}, containers: {0: {resources: {requests: {memory: 1Gi}}}}}
    - {resources: {requests: {cpu: "1"}, limits: {cpu: "1"}}, containers: {0: {resources: {limits: {cpu: "2"}}}}}
    - {resources: {requests: {cpu: "1"}}, containers: {0: {resources: {limits: {memory: 1Gi, hugepages-2Mi: 2Mi}}}}}
    - {resources: {limits: {cpu: "1", hugepages-2Mi: 2Mi}}, containers: {0: {resources: {limits: {cpu: "1", hugepages-2Mi: 4Mi}}}}}
    - resources: {limits: {ephemeral-storage: 1Gi, example.com/a: "1"}}
    - {resources: {}, containers: {0: {resources: {limits: {cpu: "1", memory: 1Gi}}}}}
    - {terminationGracePeriodSeconds: 0, containers: {0: {lifecycle: {preStop: {sleep: {seconds: 0}}, postStart: {sleep: {seconds: 1}}}}}}
    - containers: {0: {readinessProbe: {exec: {command: [a]}, terminationGracePeriodSeconds: 0}}}
    - volumes: [{name: a, persistentVolumeClaim: {claimName: a}}, {name: b}]
      containers: {0: {volumeMounts: [{name: a, mountPath: /a, subPath: a, subPathExpr: ../b}], volumeDevices: [{name: a, devicePath: /a}, {name: a, devicePath: /../a}]}}
    - volumes: [{name: a, ephemeral: {volumeClaimTemplate: {spec: *claim}}}, {name: b, persistentVolumeClaim: {claimName: one-a}}]
    - volumes: [{name: a, gitRepo: {repository: a}}, {name: b, cephfs: {monitors: [a]}}, {name: c, photonPersistentDisk: {pdID: a}}, {name: d, flocker: {datasetName: a}},
                {name: e, glusterfs: {endpoints: a, path: a}}, {name: f, quobyte: {registry: "a:1", volume: a}}, {name: g, rbd: {monitors: [a], image: a}},
                {name: h, scaleIO: {gateway: a, system: a, volumeName: a, secretRef: {name: a}}}, {name: i, storageos: {volumeName: a}}, {name: j, flexVolume: {driver: a}},
                {name: k, portworxVolume: {volumeID: a}}, {name: l, cinder: {volumeID: a}}]
    - volumes: [{name: a, gitRepo: {directory: ../a}}, {name: b, cephfs: {}}, {name: c, photonPersistentDisk: {}}, {name: d, flocker: {datasetName: a/b, datasetUUID: a}},
                {name: e, glusterfs: {}}, {name: f, quobyte: {registry: a}}, {name: g, rbd: {}}, {name: h, scaleIO: {}},
                {name: i, storageos: {volumeName: A, volumeNamespace: A, secretRef: {}}}, {name: j, flexVolume: {options: {kubernetes.io/a: b, a.k8s.io/b: c}}},
                {name: k, portworxVolume: {}}, {name: l, cinder: {secretRef: {}}}, {name: m, gcePersistentDisk: {partition: 256}}, {name: nn, awsElasticBlockStore: {partition: -1}},
                {name: o, azureFile: {}}, {name: p, azureDisk: {cachingMode: a, kind: a}}, {name: q, azureDisk: {diskName: a, diskURI: a, kind: Managed}},
                {name: r, azureDisk: {diskName: a, diskURI: a}}, {name: s, vsphereVolume: {}}, {name: t, quobyte: {}}, {name: u, flocker: {}}, {name: v, storageos: {}},
                {name: w, iscsi: {targetPortal: a, iqn: iqn.a, initiatorName: eui.a}}, {name: x, iscsi: {targetPortal: *name63, iqn: naa.a, initiatorName: "iqn.2020-01.a:b"}}]
    - volumes: [{name: a, gitRepo: {}, hostPath: {}, emptyDir: {}, gcePersistentDisk: {}, awsElasticBlockStore: {}, secret: {}, nfs: {}, iscsi: {}, glusterfs: {}, flocker: {},
                 persistentVolumeClaim: {}, rbd: {}, flexVolume: {}, cinder: {}, cephfs: {}, quobyte: {}, downwardAPI: {}, fc: {}, azureFile: {}, configMap: {}, vsphereVolume: {},
                 photonPersistentDisk: {}, portworxVolume: {}, azureDisk: {}, storageos: {}, projected: {}, scaleIO: {}, csi: {}, ephemeral: {}}]
    - volumes: [{name: a, projected: {sources: [{secret: {name: a, items: [{key: a, path: a}, {key: a, path: a/b}]}}, {configMap: {name: b, items: [{key: a, path: a/b/c}]}},
                                               {downwardAPI: {items: [{path: a/, fieldRef: {fieldPath: metadata.name}}]}}]}},
                {name: b, configMap: {name: a, items: [{key: a, path: a}, {key: a, path: a/b}, {key: a, path: a/c}]}}, {name: c, projected: {}}]
    - volumes: [{name: a, projected: {sources: [{serviceAccountToken: {path: a, expirationSeconds: 5000000000}},
                                               {downwardAPI: {items: [{path: /a, fieldRef: {fieldPath: spec.nodeName}}, {path: /a}]}}]}}]
    - dnsConfig: {searches: [., a., _a.b, a_b.c], nameservers: ["2001:DB8::1"]}
    - {hostAliases: [{ip: "2001:DB8::1"}], serviceAccount: default}
    - {nodeSelector: {beta.kubernetes.io/os: a, node-role.kubernetes.io/master: ""},
       topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, topologyKey: failure-domain.beta.kubernetes.io/zone, labelSelector: {}}],
       affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: beta.kubernetes.io/arch, operator: Exists}]}]},
                                 preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: beta.kubernetes.io/arch, operator: Exists}]}}]}}}
    - affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: a, labelSelector: {}, matchLabelKeys: [app, none]}]},
                 podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: a, labelSelector: {}, mismatchLabelKeys: [app]}}]}}
    - affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: a, labelSelector: {matchLabels: *labels}, matchLabelKeys: [b, app], mismatchLabelKeys: [b]},
                                                                                {topologyKey: a, matchLabelKeys: [a b]}]}}
    - topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, topologyKey: a, labelSelector: {}, matchLabelKeys: [app, none]}]
    - topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, topologyKey: a, labelSelector: {matchLabels: *labels}, matchLabelKeys: [app, a b]},
                                  {maxSkew: 1, whenUnsatisfiable: DoNotSchedule, topologyKey: b, matchLabelKeys: [a b]}]
    - {overhead: {cpu: "1"}}
    - {preemptionPolicy: Never}
    - ephemeralContainers: [{name: a}]
  pod updates:
  - object: *pod
    with: {spec: {schedulingGates: [{name: a}], nodeSelector: {a: b}, activeDeadlineSeconds: 9,
                  affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [*zone]}]}}}}}
    at: spec
    update:
    - nodeSelector: {c: d}
    - nodeSelector: {a: c}
    - {schedulingGates: null, nodeSelector: null}
    - schedulingGates: [{name: b}, {name: a}]
    - affinity: null
    - affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [*zone, {key: a, operator: Exists}]}]}}}
    - affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}, *zone]}]}}}
    - affinity: {podAffinity: {}}
    - {activeDeadlineSeconds: 10, hostname: a}
    - {activeDeadlineSeconds: null, hostname: a}
    - containers: {0: {image: "a "}}
    - containers: {0: {image: ""}}
    - {containers: {0: {image: b}}, tolerations: [{key: a b}]}
    - {initContainers: [{name: a, image: a}], hostname: a}
    - ephemeralContainers: [{name: a, image: a}]
  - object: *pod
    with: {spec: {volumes: [{name: a}]}}
    subresource: /ephemeralcontainers
    at: spec
    update:
    - ephemeralContainers: [{name: a, image: a, targetContainerName: main}]
    - ephemeralContainers: [*main, {name: a, image: "a ", targetContainerName: none}, {name: a}]
    - ephemeralContainers: [{name: a, image: a, ports: [{containerPort: 0}], resources: {limits: {cpu: "1"}}, lifecycle: {}, livenessProbe: {}, readinessProbe: {}, startupProbe: {},
                             resizePolicy: [{resourceName: cpu}], volumeMounts: [{name: a, mountPath: /a, subPath: a, subPathExpr: a}]}]
  - object: *pod
    with: {spec: {containers: {0: {resources: {requests: {cpu: "1", memory: 1Gi}, limits: {cpu: "2", memory: 1Gi}}}},
                  initContainers: [{name: a, image: a, resources: {requests: {cpu: "1"}}}, {name: b, image: a, restartPolicy: Always}]}}
    subresource: /resize
    at: spec
    update:
    - containers: {0: {resources: {requests: {cpu: "2"}}}}
    - containers: {0: {resources: {requests: {cpu: "3"}}}}
    - containers: {0: {resources: {requests: {memory: 1Mi}, limits: {memory: 1Mi}}}}
    - containers: {0: {resources: {limits: {cpu: null}}}}
    - containers: {0: {resources: null}}
    - {containers: {0: {resources: null}}, initContainers: {0: {resources: null}}}
    - containers: {0: {resources: {requests: {ephemeral-storage: "1"}}}}
    - containers: {0: {resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}], image: b}}
    - initContainers: {1: {resources: {requests: {cpu: "2"}}}}
    - containers: {0: {name: other}}
    - containers: [*main, {name: c, image: a}]
  - object: *pod
    with: {spec: {restartPolicy: OnFailure, initContainers: [{name: a, image: a}]}}
    status: {containerStatuses: [{name: main, state: {terminated: {exitCode: 0}}}], initContainerStatuses: [{name: a, state: {terminated: {exitCode: 0}}}],
             ephemeralContainerStatuses: [{name: b, state: {terminated: {exitCode: 1}}}]}
    subresource: /status
    at: status
    update:
    - containerStatuses: [{name: main, state: {running: {}}}]
    - initContainerStatuses: [{name: a, state: {running: {}}}]
    - ephemeralContainerStatuses: [{name: b, state: {running: {}}}]
    - {podIP: 192.0.2.1, podIPs: [{ip: 192.0.2.2}, {ip: "2001:db8::1"}]}
    - {podIPs: [{ip: 192.0.2.2}, {ip: "2001:DB8::1"}], hostIP: text}
    - {podIPs: [{ip: 192.0.2.2}, {ip: "2001:db8::1"}, {ip: 192.0.2.3}], hostIP: 192.0.2.1, hostIPs: [{ip: 192.0.2.1}, {ip: 192.0.2.1}]}
    - {phase: other, conditions: [{type: Ready, status: other}, {type: Ready}], resize: other}
  apps:
  - object: *deployment
    create:
    - metadata: {name: a.b}
    - spec: {template: {spec: {containers: {0: {image: "a "}}, serviceAccount: a, serviceAccountName: b, terminationGracePeriodSeconds: -1}}}
    - spec: {template: {spec: {hostNetwork: true, containers: {0: {ports: [{containerPort: 1}, {containerPort: 2, hostPort: 3}]}}}}}
    - spec: {template: {metadata: {annotations: {container.apparmor.security.beta.kubernetes.io/main: unconfined}}}}
    - spec: {template: {metadata: {annotations: {container.apparmor.security.beta.kubernetes.io/none: a, a b: c}}}}
    - spec: {template: {spec: {volumes: [{name: a, projected: {sources: [{serviceAccountToken: {path: a}}]}}], schedulingGates: [{name: a}], nodeName: a}}}
    - spec: {template: {spec: {resources: {limits: {cpu: "1"}}, overhead: {memory: 1100m}, containers: {0: {resources: {limits: {cpu: "1"}}}}}}}
    - spec: {template: {spec: {topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, topologyKey: a, labelSelector: {matchLabels: *labels}, matchLabelKeys: [app]}]}}}
  - object: *deployment
    with: {spec: {template: {spec: {imagePullSecrets: [{}]}}}}
    update: [{metadata: {annotations: {a: b}}}, {metadata: {labels: {a: b}}}, {spec: {minReadySeconds: 1}}]
  - {object: *deployment, with: {kind: ReplicaSet}, create: [{metadata: {name: a.b}}]}
  - {object: *deployment, with: {apiVersion: v1, kind: ReplicationController, spec: {selector: null}}, create: [{metadata: {name: a.b}}]}
  - object: *deployment
    with: {kind: DaemonSet, spec: {replicas: null}}
    create:
    - metadata: {name: a.b, annotations: {deprecated.daemonset.template.generation: "5"}}
    - metadata: {annotations: {deprecated.daemonset.template.generation: "-5"}}
    - metadata: {annotations: {deprecated.daemonset.template.generation: text}}
    - spec: {updateStrategy: {type: OnDelete, rollingUpdate: {maxSurge: -1}}}
    - spec: {template: {spec: {volumes: [{name: a, gcePersistentDisk: {pdName: a}}]}}}
  - object: *deployment
    with: {kind: DaemonSet, spec: {replicas: null}}
    update: [{metadata: {annotations: {deprecated.daemonset.template.generation: "5"}}}, {metadata: {annotations: null}}, {spec: {template: {spec: {hostname: a}}}}]
  - object: *deployment
    with: {kind: StatefulSet, spec: {volumeClaimTemplates: [{metadata: {name: a}, spec: *claim}]}}
    create:
    - metadata: {name: a.b}
    - spec: {updateStrategy: {rollingUpdate: {}}}
    - spec: {updateStrategy: {type: RollingUpdate, rollingUpdate: {}}}
    - spec: {template: {spec: {volumes: [{name: b, nfs: {}}, {name: a, nfs: {}}]}}}
    - spec: {template: {spec: {containers: {0: {volumeDevices: [{name: a, devicePath: /a}]}}}}}
  autoscaling:
  - object: *autoscaler
    at: spec
    create:
    - scaleTargetRef: {apiVersion: v1, kind: ReplicationController}
    - scaleTargetRef: {apiVersion: null, kind: ReplicationController, name: a/b}
    - metrics: [{type: Object, object: {metric: {name: a/b}, describedObject: {apiVersion: a/b/c, kind: a%, name: ..}, target: {type: Value, value: "1", averageValue: "1"}}},
                {type: External, external: {metric: {name: a}, target: {type: Value, value: "1", averageValue: "1"}}}]
    - behavior: {}
  - object: *autoscaler
    with: {apiVersion: autoscaling/v1}
    at: metadata.annotations
    create:
    - autoscaling.alpha.kubernetes.io/metrics: '[{"type":"Resource","resource":{"name":"memory","targetAverageUtilization":50}}]'
    - autoscaling.alpha.kubernetes.io/metrics: >-
        [{"type":"Object","object":{"target":{"kind":"A","name":"a"},"metricName":"a","targetValue":"2","selector":{},"averageValue":"1"}},
        {"type":"Pods","pods":{"metricName":"a","targetAverageValue":"1","selector":{"matchLabels":{"a":"b"}}}},
        {"type":"ContainerResource","containerResource":{"name":"cpu","container":"a","targetAverageValue":"1"}},
        {"type":"External","external":{"metricName":"a","metricSelector":{},"targetAverageValue":"1"}}]
    - autoscaling.alpha.kubernetes.io/metrics: text
    - autoscaling.alpha.kubernetes.io/metrics: '[{"type":"Pods","pods":{"metricName":"a","targetAverageValue":"much"}}]'
    - autoscaling.alpha.kubernetes.io/metrics: '[{"type":"Pods"}]'
    - autoscaling.alpha.kubernetes.io/behavior: '{"scaleUp":{"selectPolicy":"Min","policies":[{"type":"Pods","value":1,"periodSeconds":5}]}}'
  batch:
  - object: *job
    create:
    - metadata: {name: a.b}
    - metadata: {name: *name64}
    - {metadata: {name: *name63}, spec: {completionMode: Indexed, completions: 2}}
    - {metadata: {name: a.b}, spec: {completionMode: Indexed, completions: 2}}
    - spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b, job-name: other}}}}
    - spec: {selector: {matchLabels: {a: b}}}
    - spec: {manualSelector: true}
    - spec: {manualSelector: true, selector: {}}
    - spec: {template: {metadata: {labels: {a: b}}}}
    - spec: {template: {spec: {restartPolicy: OnFailure}}, completionMode: Indexed, completions: 2, backoffLimitPerIndex: 1}
    - spec: {template: {spec: {restartPolicy: other}}, podFailurePolicy: {}}
    - spec: {completionMode: Indexed, completions: 200000, parallelism: 200000, backoffLimitPerIndex: 1, maxFailedIndexes: 200000}
    - spec: {completionMode: Indexed, completions: 200000, parallelism: 20000}
    - spec: {completionMode: Indexed, completions: 9, successPolicy: {rules: [{succeededIndexes: "1-1"}, {succeededIndexes: "2,1"}, {succeededIndexes: "1-2-3"}, {succeededIndexes: "9"},
                                                                          {succeededIndexes: "+1"}, {succeededCount: 10}]}}
  - object: *job
    with: {spec: {suspend: true, completionMode: Indexed, completions: 2, parallelism: 2}}
    at: spec
    update:
    - template: {metadata: {labels: {a: b}}, spec: {nodeSelector: {a: b}, affinity: {nodeAffinity: {}}, tolerations: [{key: a}], schedulingGates: [{name: a}]}}
    - template: {spec: {affinity: {podAffinity: {}}}}
    - {completions: 3, parallelism: 3}
    - {completions: 3}
    - {completions: null}
  - object: *job
    status: {startTime: *t2, succeeded: 1, failed: 1}
    subresource: /status
    at: status
    update:
    - {conditions: *complete, completionTime: *t2}
    - {conditions: *complete, completionTime: *t1, active: 1, terminating: 1, uncountedTerminatedPods: {failed: [a], succeeded: [a]}}
    - {conditions: *complete, startTime: null}
    - {conditions: [{type: Complete, status: "True"}], completionTime: *t2}
    - {conditions: [{type: Failed, status: "True"}]}
    - {conditions: [{type: Failed, status: "True"}, {type: Complete, status: "True"}, {type: FailureTarget, status: "True"}, {type: SuccessCriteriaMet, status: "True"}]}
    - {conditions: [{type: SuccessCriteriaMet, status: "True"}]}
    - {succeeded: 0, failed: 0, startTime: *t1}
    - {startTime: null, ready: 1}
  - object: *job
    with: {spec: {completionMode: Indexed, completions: 4, backoffLimitPerIndex: 1}}
    status: {startTime: *t1, completionTime: *t2, conditions: *complete, succeeded: 2}
    subresource: /status
    at: status
    update: [{conditions: null}, {completionTime: *t1}, {completionTime: null}, {completedIndexes: "0-2", failedIndexes: "2"}, {completedIndexes: "4"}, {succeeded: 1}]
  - {object: *job, status: {startTime: *t1, conditions: *failed}, subresource: /status, at: status, update: [{conditions: null}, {active: 1}]}
  - object: *cronjob
    create:
    - metadata: {name: a.b}
    - spec: {schedule: "TZ=UTC 1 1 * * *", timeZone: UTC}
    - spec: {schedule: "1,,2 * * * ?", timeZone: utc}
    - spec: {schedule: "*-5 +1 * * *"}
    - spec: {schedule: "@every 0", jobTemplate: {metadata: {labels: {a b: c}}, spec: {completionMode: Indexed, podFailurePolicy: {}}}}
    - spec: {jobTemplate: {spec: {podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: A}]}]}}}}
