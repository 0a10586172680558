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
              chart: {type: string, description: 'Chart name in the repository, URL of a chart archive, or oci:// reference.'}
              chartContent: {type: string, description: 'Base64-encoded chart archive. Overrides chart.'}
              version: {type: string, description: 'Chart version in the repository. Defaults to the latest.'}
              repo: {type: string, description: 'URL of the chart repository.'}
              repoCA: {type: string, description: 'PEM-encoded CA certificates used to verify the repository.'}
              repoCAConfigMap: {type: object, properties: {name: {type: string}}, description: 'ConfigMap with CA certificates used to verify the repository.'}
              authSecret: {type: object, properties: {name: {type: string}}, description: 'Secret of type kubernetes.io/basic-auth or kubernetes.io/tls for the repository.'}
              authPassCredentials: {type: boolean, description: 'Also send the credentials to other hosts that the repository refers to.'}
              dockerRegistrySecret: {type: object, properties: {name: {type: string}}, description: 'Secret of type kubernetes.io/dockerconfigjson for oci://.'}
              insecureSkipTLSVerify: {type: boolean, description: 'Do not verify the repository''s TLS certificate.'}
              plainHTTP: {type: boolean, description: 'Connect to the registry over plain HTTP.'}
              targetNamespace: {type: string, description: 'Namespace to install the chart in. Defaults to this object''s namespace.'}
              createNamespace: {type: boolean, description: 'Create the target namespace if it does not exist.'}
              set: {type: object, additionalProperties: {x-kubernetes-int-or-string: true}, description: 'Individual chart values. They override all other values.'}
              values: {x-kubernetes-preserve-unknown-fields: true, description: 'Chart values. They override valuesContent.'}
              valuesContent: {type: string, description: 'Chart values as a YAML string.'}
              valuesSecrets:
                type: array
                description: Secrets with chart values, in the namespace of this object.
                items:
                  type: object
                  properties:
                    name: {type: string}
                    keys: {type: array, items: {type: string}, description: 'Keys whose contents are used, in this order.'}
                    ignoreUpdates: {type: boolean, description: 'The Secret may be missing, and changes to it are ignored.'}
              failurePolicy:
                type: string
                enum: [abort, reinstall, retry]
                description: Action when Helm fails. abort leaves the release as it is, reinstall uninstalls it and installs it again unless it has volumes or namespaces, and retry upgrades it. By default, a release that was once deployed is only upgraded.
              serverSide: {type: string, enum: ['true', 'false', auto], description: 'Use server-side apply. auto keeps the method used when the chart was installed.'}
              forceConflicts: {type: boolean, description: 'Take ownership of fields that other field managers own. The default is true.'}
              timeout: {type: string, description: 'Timeout for each Helm operation, such as 300s.'}
              backOffLimit: {type: integer, format: int32, description: 'Number of retries after a failed run.'}
              bootstrap: {type: boolean, description: 'The cluster needs this chart before it can run pods, as with a CNI plugin.'}
              takeOwnership: {type: boolean, description: 'Take ownership of existing objects.'}
              jobImage: {type: string, description: 'Image that runs Helm.'}
              podSecurityContext: {type: object, x-kubernetes-preserve-unknown-fields: true, description: 'Security context of the pod that runs Helm.'}
              securityContext: {type: object, x-kubernetes-preserve-unknown-fields: true, description: 'Security context of the container that runs Helm.'}
              driver: {type: string, enum: [secret, configmap], description: 'Storage driver for Helm''s release records.'}
              helmVersion: {type: string, description: 'Ignored, because only one Helm version is supported.'}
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
              values: {x-kubernetes-preserve-unknown-fields: true, description: 'Chart values. They override valuesContent.'}
              valuesContent: {type: string, description: 'Chart values as a YAML string.'}
              valuesSecrets:
                type: array
                description: Secrets with chart values, in the namespace of this object.
                items:
                  type: object
                  properties:
                    name: {type: string}
                    keys: {type: array, items: {type: string}, description: 'Keys whose contents are used, in this order.'}
                    ignoreUpdates: {type: boolean, description: 'The Secret may be missing, and changes to it are ignored.'}
              failurePolicy:
                type: string
                enum: [abort, reinstall, retry]
                description: Overrides the same field of the HelmChart.
              serverSide: {type: string, enum: ['true', 'false', auto], description: 'Overrides the same field of the HelmChart.'}
              forceConflicts: {type: boolean, description: 'Overrides the same field of the HelmChart.'}
