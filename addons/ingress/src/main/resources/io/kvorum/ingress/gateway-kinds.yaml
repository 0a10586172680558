# The kinds of Gateway API 1.5 that Traefik serves, in the notation of SchemaNotation: their fields, types and defaults, without the
# limits and CEL rules of the official definitions, which can be applied over these. The first version is the stored one.
group: gateway.networking.k8s.io
category: gateway-api
annotations:
  api-approved.kubernetes.io: unapproved, written for Kvorum
  gateway.networking.k8s.io/bundle-version: v1.5.1
  gateway.networking.k8s.io/channel: standard
kinds:
  GatewayClass:
    plural: gatewayclasses
    shortName: gc
    scope: Cluster
    versions: [v1, v1beta1]
    columns: {Controller: .spec.controllerName, Accepted: '.status.conditions[?(@.type=="Accepted")].status'}
    status: object
    spec:
      controllerName!: string
      description: string
      parametersRef: {$include: LocalReference, namespace: string}
  Gateway:
    plural: gateways
    shortName: gtw
    versions: [v1, v1beta1]
    columns:
      Class: .spec.gatewayClassName
      Address: .status.addresses[*].value
      Programmed: '.status.conditions[?(@.type=="Programmed")].status'
    status: object
    spec:
      gatewayClassName!: string
      addresses: [{type: string = "IPAddress", value: string}]
      allowedListeners: {namespaces: {from: string = "None", selector: Selector}}
      infrastructure: {annotations: {$values: string}, labels: {$values: string}, parametersRef: LocalReference}
      listeners!:
      - name!: string
        hostname: string
        port!: int32
        protocol!: string
        allowedRoutes: 'AllowedRoutes = {"namespaces": {"from": "Same"}}'
        tls: {mode: Terminate|Passthrough = "Terminate", certificateRefs: [SecretReference], options: {$values: string}}
      tls:
        backend: {clientCertificateRef: SecretReference}
        frontend: {default!: FrontendTls, perPort: [{port!: int32, tls!: FrontendTls}]}
  HTTPRoute:
    plural: httproutes
    versions: [v1, v1beta1]
    columns: {Hostnames: .spec.hostnames}
    status: object
    spec:
      parentRefs: [ParentReference]
      hostnames: [string]
      rules: 'HttpRules = [{"matches": [{"path": {"type": "PathPrefix", "value": "/"}}]}]'
  GRPCRoute:
    plural: grpcroutes
    versions: [v1]
    columns: {Hostnames: .spec.hostnames}
    status: object
    spec:
      parentRefs: [ParentReference]
      hostnames: [string]
      rules:
      - name: string
        matches:
        - headers: [ValueMatch]
          method: {type: Exact|RegularExpression = "Exact", service: string, method: string}
        filters: [GrpcFilter]
        backendRefs: [{$include: WeightedBackend, filters: [GrpcFilter]}]
  TLSRoute:
    plural: tlsroutes
    versions: [v1]
    status: object
    spec: {parentRefs: [ParentReference], hostnames!: [string], rules!: [StreamRule]}
  TCPRoute:
    plural: tcproutes
    versions: [v1alpha2]
    status: object
    spec: {parentRefs: [ParentReference], rules!: [StreamRule]}
  ReferenceGrant:
    plural: referencegrants
    shortName: refgrant
    versions: [v1beta1, v1]
    spec:
      from!: [{group!: string, kind!: string, namespace!: string}]
      to!: [{group!: string, kind!: string, name: string}]
  BackendTLSPolicy:
    plural: backendtlspolicies
    shortName: btlspolicy
    versions: [v1]
    status: object
    spec:
      targetRefs!: [{$include: LocalReference, sectionName: string}]
      options: {$values: string}
      validation!:
        hostname!: string
        caCertificateRefs: [LocalReference]
        wellKnownCACertificates: string
        subjectAltNames: [{type!: Hostname|URI, hostname: string, uri: string}]
types:
  LocalReference: {group!: string, kind!: string, name!: string}
  SecretReference: {group: string = "", kind: string = "Secret", name!: string, namespace: string}
  ParentReference:
    group: string = "gateway.networking.k8s.io"
    kind: string = "Gateway"
    name!: string
    namespace: string
    sectionName: string
    port: int32
  Backend: {group: string = "", kind: string = "Service", name!: string, namespace: string, port: int32}
  WeightedBackend: {$include: Backend, weight: int32 = 1}
  Selector:
    matchLabels: {$values: string}
    matchExpressions: [{key!: string, operator!: string, values: [string]}]
  AllowedRoutes:
    kinds: [{group: string = "gateway.networking.k8s.io", kind!: string}]
    namespaces: 'RouteNamespaces = {"from": "Same"}'
  RouteNamespaces: {from: All|Selector|Same = "Same", selector: Selector}
  FrontendTls:
    validation:
      caCertificateRefs!: [{$include: LocalReference, namespace: string}]
      mode: AllowValidOnly|AllowInsecureFallback = "AllowValidOnly"
  StreamRule: {name: string, backendRefs!: [WeightedBackend]}
  HttpRules:
  - name: string
    matches: 'HttpMatches = [{"path": {"type": "PathPrefix", "value": "/"}}]'
    filters: [HttpFilter]
    backendRefs: [{$include: WeightedBackend, filters: [HttpFilter]}]
    timeouts: {request: string, backendRequest: string}
  HttpMatches:
  - path: 'PathMatch = {"type": "PathPrefix", "value": "/"}'
    method: string
    headers: [ValueMatch]
    queryParams: [ValueMatch]
  PathMatch: {type: Exact|PathPrefix|RegularExpression = "PathPrefix", value: string = "/"}
  ValueMatch: {type: Exact|RegularExpression = "Exact", name!: string, value!: string}
  Header: {name!: string, value!: string}
  HeaderModifier: {set: [Header], add: [Header], remove: [string]}
  PathModifier:
    $union: {ReplaceFullPath: replaceFullPath, ReplacePrefixMatch: replacePrefixMatch}
    type!: string
    replaceFullPath: string
    replacePrefixMatch: string
  CommonFilter:
    type!: string
    requestHeaderModifier: HeaderModifier
    responseHeaderModifier: HeaderModifier
    extensionRef: LocalReference
    requestMirror: {backendRef!: Backend, percent: int32, fraction: {numerator!: int32, denominator: int32 = 100}}
  GrpcFilter:
    $include: CommonFilter
    $union:
      RequestHeaderModifier: requestHeaderModifier
      ResponseHeaderModifier: responseHeaderModifier
      RequestMirror: requestMirror
      ExtensionRef: extensionRef
  HttpFilter:
    $include: GrpcFilter
    $union: {RequestRedirect: requestRedirect, URLRewrite: urlRewrite, CORS: cors}
    requestRedirect: {scheme: http|https, hostname: string, port: int32, path: PathModifier, statusCode: int32 = 302}
    urlRewrite: {hostname: string, path: PathModifier}
    cors:
      allowOrigins: [string]
      allowMethods: [string]
      allowHeaders: [string]
      exposeHeaders: [string]
      allowCredentials: bool
      maxAge: int32 = 5
