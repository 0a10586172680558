# The parts of the published OpenAPI definitions that the catalogue of types does not hold. Read by SchemaAdditions.
# An entry is merged into the catalogue's definition of that name (null removes a key), or is a new definition.
# $ref holds the name of a definition.

# Types without a fixed structure
io.k8s.apimachinery.pkg.runtime.RawExtension:
  description: An embedded object of any kind.
  type: object
io.k8s.apimachinery.pkg.apis.meta.v1.FieldsV1:
  description: 'A set of field paths, as a tree of JSON objects.'
  type: object
io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSON:
  description: Any JSON value.
io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrArray:
  description: A schema or a list of schemas.
io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrBool:
  description: A schema or a boolean.
io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrStringArray:
  description: A schema or a list of strings.
io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceStatus:
  description: An empty object that enables the status subresource.
  type: object

# Fields of those types
io.k8s.api.apps.v1.ControllerRevision:
  properties:
    data: {$ref: io.k8s.apimachinery.pkg.runtime.RawExtension, x-kubernetes-preserve-unknown-fields: null}
io.k8s.api.resource.v1.AllocatedDeviceStatus:
  properties:
    data: {$ref: io.k8s.apimachinery.pkg.runtime.RawExtension, x-kubernetes-preserve-unknown-fields: null}
io.k8s.api.resource.v1.OpaqueDeviceConfiguration:
  properties:
    parameters: {$ref: io.k8s.apimachinery.pkg.runtime.RawExtension, x-kubernetes-preserve-unknown-fields: null}
io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresources:
  properties:
    status: {$ref: io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceStatus, x-kubernetes-preserve-unknown-fields: null}
io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps:
  properties:
    additionalItems: {$ref: io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrBool, x-kubernetes-preserve-unknown-fields: null}
    additionalProperties: {$ref: io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrBool, x-kubernetes-preserve-unknown-fields: null}
    default: {$ref: io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSON, x-kubernetes-preserve-unknown-fields: null}
    dependencies: {additionalProperties: {$ref: io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrStringArray, x-kubernetes-preserve-unknown-fields: null}}
    enum: {items: {$ref: io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSON, x-kubernetes-preserve-unknown-fields: null}}
    example: {$ref: io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSON, x-kubernetes-preserve-unknown-fields: null}
    items: {$ref: io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaPropsOrArray, x-kubernetes-preserve-unknown-fields: null}
io.k8s.apimachinery.pkg.apis.meta.v1.ManagedFieldsEntry:
  properties:
    fieldsV1: {$ref: io.k8s.apimachinery.pkg.apis.meta.v1.FieldsV1, x-kubernetes-preserve-unknown-fields: null}

# Unions
io.k8s.api.core.v1.AppArmorProfile:
  x-kubernetes-unions: [{discriminator: type, fields-to-discriminateBy: {localhostProfile: LocalhostProfile}}]
io.k8s.api.core.v1.SeccompProfile:
  x-kubernetes-unions: [{discriminator: type, fields-to-discriminateBy: {localhostProfile: LocalhostProfile}}]
io.k8s.api.flowcontrol.v1.LimitResponse:
  x-kubernetes-unions: [{discriminator: type, fields-to-discriminateBy: {queuing: Queuing}}]
io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationSpec:
  x-kubernetes-unions: [{discriminator: type, fields-to-discriminateBy: {exempt: Exempt, limited: Limited}}]
io.k8s.api.flowcontrol.v1.Subject:
  x-kubernetes-unions: [{discriminator: kind, fields-to-discriminateBy: {group: Group, serviceAccount: ServiceAccount, user: User}}]

# Enumerations and list types that have no effect on requests
io.k8s.api.certificates.v1.CertificateSigningRequestSpec:
  properties:
    request: {x-kubernetes-list-type: atomic}
io.k8s.api.certificates.v1.CertificateSigningRequestStatus:
  properties:
    certificate: {x-kubernetes-list-type: atomic}
io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceSpec:
  properties:
    caBundle: {x-kubernetes-list-type: atomic}
io.k8s.apimachinery.pkg.apis.meta.v1.Status:
  properties:
    details: {x-kubernetes-list-type: atomic}
io.k8s.api.scheduling.v1.PriorityClass:
  properties:
    preemptionPolicy: {enum: [Never, PreemptLowerPriority]}
io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ValidationRule:
  properties:
    reason: {enum: [FieldValueDuplicate, FieldValueForbidden, FieldValueInvalid, FieldValueRequired]}
io.k8s.api.core.v1.PersistentVolumeClaimStatus:
  properties:
    allocatedResourceStatuses: {additionalProperties: {enum: [ControllerResizeInProgress, ControllerResizeInfeasible, NodeResizeInProgress, NodeResizeInfeasible, NodeResizePending]}}

# Discovery, the server version and watch events
io.k8s.apimachinery.pkg.apis.meta.v1.APIGroup:
  description: A group with its versions.
  type: object
  required: [name, versions]
  properties:
    apiVersion: {type: string}
    kind: {type: string}
    name: {type: string}
    preferredVersion: {$ref: io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionForDiscovery}
    serverAddressByClientCIDRs: {type: array, items: {$ref: io.k8s.apimachinery.pkg.apis.meta.v1.ServerAddressByClientCIDR}, x-kubernetes-list-type: atomic}
    versions: {type: array, items: {$ref: io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionForDiscovery}, x-kubernetes-list-type: atomic}
  x-kubernetes-group-version-kind: [{group: '', kind: APIGroup, version: v1}]
io.k8s.apimachinery.pkg.apis.meta.v1.APIGroupList:
  description: The groups under /apis.
  type: object
  required: [groups]
  properties:
    apiVersion: {type: string}
    groups: {type: array, items: {$ref: io.k8s.apimachinery.pkg.apis.meta.v1.APIGroup}, x-kubernetes-list-type: atomic}
    kind: {type: string}
  x-kubernetes-group-version-kind: [{group: '', kind: APIGroupList, version: v1}]
io.k8s.apimachinery.pkg.apis.meta.v1.APIResource:
  description: 'A resource with its kind, scope and verbs.'
  type: object
  required: [name, singularName, namespaced, kind, verbs]
  properties:
    categories: {type: array, items: {type: string}, x-kubernetes-list-type: atomic}
    group: {type: string}
    kind: {type: string}
    name: {type: string}
    namespaced: {type: boolean}
    shortNames: {type: array, items: {type: string}, x-kubernetes-list-type: atomic}
    singularName: {type: string}
    storageVersionHash: {type: string}
    verbs: {type: array, items: {type: string}}
    version: {type: string}
io.k8s.apimachinery.pkg.apis.meta.v1.APIResourceList:
  description: The resources of a group version.
  type: object
  required: [groupVersion, resources]
  properties:
    apiVersion: {type: string}
    groupVersion: {type: string}
    kind: {type: string}
    resources: {type: array, items: {$ref: io.k8s.apimachinery.pkg.apis.meta.v1.APIResource}, x-kubernetes-list-type: atomic}
  x-kubernetes-group-version-kind: [{group: '', kind: APIResourceList, version: v1}]
io.k8s.apimachinery.pkg.apis.meta.v1.APIVersions:
  description: The versions under /api.
  type: object
  required: [versions, serverAddressByClientCIDRs]
  properties:
    apiVersion: {type: string}
    kind: {type: string}
    serverAddressByClientCIDRs: {type: array, items: {$ref: io.k8s.apimachinery.pkg.apis.meta.v1.ServerAddressByClientCIDR}, x-kubernetes-list-type: atomic}
    versions: {type: array, items: {type: string}, x-kubernetes-list-type: atomic}
  x-kubernetes-group-version-kind: [{group: '', kind: APIVersions, version: v1}]
io.k8s.apimachinery.pkg.apis.meta.v1.GroupVersionForDiscovery:
  description: One version of a group.
  type: object
  required: [groupVersion, version]
  properties:
    groupVersion: {type: string}
    version: {type: string}
io.k8s.apimachinery.pkg.apis.meta.v1.ServerAddressByClientCIDR:
  description: The server address for clients in a network.
  type: object
  required: [clientCIDR, serverAddress]
  properties:
    clientCIDR: {type: string}
    serverAddress: {type: string}
io.k8s.apimachinery.pkg.apis.meta.v1.WatchEvent:
  description: One change of a watched object.
  type: object
  required: [type, object]
  properties:
    object: {$ref: io.k8s.apimachinery.pkg.runtime.RawExtension, x-kubernetes-preserve-unknown-fields: null}
    type: {type: string}
  x-kubernetes-group-version-kind: [{group: '', kind: WatchEvent, version: v1}]
io.k8s.apimachinery.pkg.version.Info:
  description: The version and build of the server.
  type: object
  required: [major, minor, gitVersion, gitCommit, gitTreeState, buildDate, goVersion, compiler, platform]
  properties:
    buildDate: {type: string}
    compiler: {type: string}
    emulationMajor: {type: string}
    emulationMinor: {type: string}
    gitCommit: {type: string}
    gitTreeState: {type: string}
    gitVersion: {type: string}
    goVersion: {type: string}
    major: {type: string}
    minCompatibilityMajor: {type: string}
    minCompatibilityMinor: {type: string}
    minor: {type: string}
    platform: {type: string}
