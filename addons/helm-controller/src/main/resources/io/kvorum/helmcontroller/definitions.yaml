apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: helmcharts.helm.cattle.io
spec:
  group: helm.cattle.io
  scope: Namespaced
  names: {kind: HelmChart, listKind: HelmChartList, plural: helmcharts, singular: helmchart, shortNames: [hc]}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Repo, type: string, jsonPath: .spec.repo}
    - {name: Chart, type: string, jsonPath: .spec.chart}
    - {name: Version, type: string, jsonPath: .spec.version}
    - {name: TargetNamespace, type: string, jsonPath: .spec.targetNamespace}
    - {name: Bootstrap, type: boolean, jsonPath: .spec.bootstrap}
    - {name: Failed, type: string, jsonPath: ".status.conditions[?(@.type=='Failed')].status"}
    - {name: Job, type: string, jsonPath: .status.jobName, priority: 10}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              chart: {type: string, description: 'Name of the chart in the repository, or the whole address of an archive, or oci://.'}
              chartContent: {type: string, description: 'The archive itself, in base64; goes before chart.'}
              version: {type: string, description: 'Version of the chart in the repository; the newest one if left out.'}
              repo: {type: string, description: 'Address of the repository.'}
              repoCA: {type: string, description: 'Certificates of authorities that the repository is trusted by, in PEM.'}
              repoCAConfigMap: {type: object, properties: {name: {type: string}}, description: 'A ConfigMap with such certificates.'}
              authSecret: {type: object, properties: {name: {type: string}}, description: 'A Secret of the type kubernetes.io/basic-auth or kubernetes.io/tls for the repository.'}
              authPassCredentials: {type: boolean, description: 'Give these credentials to other hosts too that the repository refers to.'}
              dockerRegistrySecret: {type: object, properties: {name: {type: string}}, description: 'A Secret of the type kubernetes.io/dockerconfigjson for oci://.'}
              insecureSkipTLSVerify: {type: boolean, description: 'Do not check the repository''s certificate.'}
              plainHTTP: {type: boolean, description: 'Ask the registry over HTTP.'}
              targetNamespace: {type: string, description: 'Where the chart is installed; this object''s namespace if left out.'}
              createNamespace: {type: boolean, description: 'Create that namespace if it is missing.'}
              set: {type: object, additionalProperties: {x-kubernetes-int-or-string: true}, description: 'Single values; they go before all others.'}
              values: {x-kubernetes-preserve-unknown-fields: true, description: 'Values of the chart; they go before those of valuesContent.'}
              valuesContent: {type: string, description: 'Values of the chart, as a text in YAML.'}
              valuesSecrets:
                type: array
                description: Secrets with values of the chart, in the namespace of this object.
                items:
                  type: object
                  properties:
                    name: {type: string}
                    keys: {type: array, items: {type: string}, description: 'Keys whose contents are used, in this order.'}
                    ignoreUpdates: {type: boolean, description: 'The Secret may be missing, and changes to it are ignored.'}
              failurePolicy:
                type: string
                default: reinstall
                enum: [abort, reinstall, retry]
                description: What follows when Helm fails. abort leaves the release to you, reinstall removes it and installs it anew, retry upgrades it.
              serverSide: {type: string, enum: ['true', 'false', auto], description: 'Whether the server merges the fields of objects. auto leaves it as it was when the chart was installed.'}
              forceConflicts: {type: boolean, description: 'Take over fields that others own.'}
              timeout: {type: string, description: 'How long Helm may take for one step, such as 300s.'}
              backOffLimit: {type: integer, format: int32, description: 'How often a failed run is repeated.'}
              bootstrap: {type: boolean, description: 'The cluster needs this chart to run pods, as it does a network of its own.'}
              takeOwnership: {type: boolean, description: 'Take over objects that are there already.'}
              jobImage: {type: string, description: 'Image that runs Helm.'}
              podSecurityContext: {type: object, x-kubernetes-preserve-unknown-fields: true, description: 'Of the pod that runs Helm.'}
              securityContext: {type: object, x-kubernetes-preserve-unknown-fields: true, description: 'Of its container.'}
              driver: {type: string, enum: [secret, configmap], description: 'What Helm keeps its releases in.'}
              helmVersion: {type: string, description: 'Does nothing; there is one version.'}
          status:
            type: object
            properties:
              jobName: {type: string, description: The Job that installs or upgrades the chart.}
              conditions:
                type: array
                items:
                  type: object
                  required: [type, status]
                  properties:
                    type: {type: string}
                    status: {type: string}
                    reason: {type: string}
                    message: {type: string}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: helmchartconfigs.helm.cattle.io
spec:
  group: helm.cattle.io
  scope: Namespaced
  names: {kind: HelmChartConfig, listKind: HelmChartConfigList, plural: helmchartconfigs, singular: helmchartconfig, shortNames: [hcc]}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              values: {x-kubernetes-preserve-unknown-fields: true, description: 'Values of the chart; they go before those of valuesContent.'}
              valuesContent: {type: string, description: 'Values of the chart, as a text in YAML.'}
              valuesSecrets:
                type: array
                description: Secrets with values of the chart, in the namespace of this object.
                items:
                  type: object
                  properties:
                    name: {type: string}
                    keys: {type: array, items: {type: string}, description: 'Keys whose contents are used, in this order.'}
                    ignoreUpdates: {type: boolean, description: 'The Secret may be missing, and changes to it are ignored.'}
              failurePolicy:
                type: string
                enum: [abort, reinstall, retry]
                description: Goes before that of the HelmChart.
              serverSide: {type: string, enum: ['true', 'false', auto], description: 'Goes before that of the HelmChart.'}
              forceConflicts: {type: boolean, description: 'Goes before that of the HelmChart.'}
