# The custom resources of Traefik 3.7, in the notation of SchemaNotation. Traefik cannot list a kind while one object has a field of
# the wrong type, so every field has its type.
group: traefik.io
kinds:
  IngressRoute:
    plural: ingressroutes
    versions: [v1alpha1]
    spec:
      entryPoints: [string]
      ingressClassName: string
      parentRefs: [Reference]
      routes!:
      - kind: string
        match!: string
        syntax: string
        priority: int
        middlewares: [Reference]
        services: [HttpService]
        observability: {accessLogs: bool, metrics: bool, tracing: bool, traceVerbosity: string}
      tls: RouteTls
  IngressRouteTCP:
    plural: ingressroutetcps
    versions: [v1alpha1]
    spec:
      entryPoints: [string]
      ingressClassName: string
      routes!:
      - match!: string
        syntax: string
        priority: int
        middlewares: [Reference]
        services:
        - {$include: UdpService, proxyProtocol: {version: int}, serversTransport: string, terminationDelay: int, tls: bool}
      tls: {$include: RouteTls, passthrough: bool}
  IngressRouteUDP:
    plural: ingressrouteudps
    versions: [v1alpha1]
    spec:
      entryPoints: [string]
      ingressClassName: string
      routes!: [{services: [UdpService]}]
  Middleware:
    plural: middlewares
    versions: [v1alpha1]
    spec:
      addPrefix: {prefix: string}
      basicAuth: Authentication
      buffering:
        maxRequestBodyBytes: int
        maxResponseBodyBytes: int
        memRequestBodyBytes: int
        memResponseBodyBytes: int
        retryExpression: string
      chain: {middlewares: [Reference]}
      circuitBreaker:
        expression: string
        checkPeriod: intOrString
        fallbackDuration: intOrString
        recoveryDuration: intOrString
        responseCode: int
      compress:
        defaultEncoding: string
        encodings: [string]
        excludedContentTypes: [string]
        includedContentTypes: [string]
        minResponseBodyBytes: int
      contentType: {autoDetect: bool}
      digestAuth: Authentication
      encodedCharacters:
        allowEncodedBackSlash: bool
        allowEncodedHash: bool
        allowEncodedNullCharacter: bool
        allowEncodedPercent: bool
        allowEncodedQuestionMark: bool
        allowEncodedSemicolon: bool
        allowEncodedSlash: bool
      errors: {status: [string], statusRewrites: {$values: int}, service: HttpService, query: string}
      forwardAuth:
        address: string
        addAuthCookiesToResponse: [string]
        authRequestHeaders: [string]
        authResponseHeaders: [string]
        authResponseHeadersRegex: string
        authSigninURL: string
        forwardBody: bool
        headerField: string
        maxBodySize: int
        maxResponseBodySize: int
        preserveLocationHeader: bool
        preserveRequestMethod: bool
        tls: {$include: ClientTls, caOptional: bool}
        trustForwardHeader: bool
      grpcWeb: {allowOrigins: [string]}
      headers:
        accessControlAllowCredentials: bool
        accessControlAllowHeaders: [string]
        accessControlAllowMethods: [string]
        accessControlAllowOriginList: [string]
        accessControlAllowOriginListRegex: [string]
        accessControlExposeHeaders: [string]
        accessControlMaxAge: int
        addVaryHeader: bool
        allowedHosts: [string]
        browserXssFilter: bool
        contentSecurityPolicy: string
        contentSecurityPolicyReportOnly: string
        contentTypeNosniff: bool
        customBrowserXSSValue: string
        customFrameOptionsValue: string
        customRequestHeaders: {$values: string}
        customResponseHeaders: {$values: string}
        featurePolicy: string
        forceSTSHeader: bool
        frameDeny: bool
        hostsProxyHeaders: [string]
        isDevelopment: bool
        permissionsPolicy: string
        publicKey: string
        referrerPolicy: string
        sslForceHost: bool
        sslHost: string
        sslProxyHeaders: {$values: string}
        sslRedirect: bool
        sslTemporaryRedirect: bool
        stsIncludeSubdomains: bool
        stsPreload: bool
        stsSeconds: int
      inFlightReq: {amount: int, sourceCriterion: SourceCriterion}
      ipAllowList: {sourceRange: [string], ipStrategy: IpStrategy, rejectStatusCode: int}
      ipWhiteList: {sourceRange: [string], ipStrategy: IpStrategy}
      passTLSClientCert:
        pem: bool
        info:
          notAfter: bool
          notBefore: bool
          sans: bool
          serialNumber: bool
          issuer: DistinguishedName
          subject: {$include: DistinguishedName, organizationalUnit: bool}
      plugin: {$values: any}
      rateLimit:
        average: int
        burst: int
        period: intOrString
        sourceCriterion: SourceCriterion
        redis:
          endpoints: [string]
          db: int
          secret: string
          tls: ClientTls
          poolSize: int
          minIdleConns: int
          maxActiveConns: int
          dialTimeout: intOrString
          readTimeout: intOrString
          writeTimeout: intOrString
      redirectRegex: {regex: string, replacement: string, permanent: bool}
      redirectScheme: {scheme: string, port: string, permanent: bool}
      replacePath: {path: string}
      replacePathRegex: {regex: string, replacement: string}
      retry:
        attempts: int
        initialInterval: intOrString
        timeout: intOrString
        status: [string]
        maxRequestBodyBytes: int
        disableRetryOnNetworkError: bool
        retryNonIdempotentMethod: bool
      stripPrefix: {prefixes: [string], forceSlash: bool}
      stripPrefixRegex: {regex: [string]}
  MiddlewareTCP:
    plural: middlewaretcps
    versions: [v1alpha1]
    spec:
      inFlightConn: {amount: int}
      ipAllowList: {sourceRange: [string]}
      ipWhiteList: {sourceRange: [string]}
  ServersTransport:
    plural: serverstransports
    versions: [v1alpha1]
    spec:
      $include: BackendTls
      cipherSuites: [string]
      minVersion: string
      maxVersion: string
      disableHTTP2: bool
      maxIdleConnsPerHost: int
      forwardingTimeouts:
        dialTimeout: intOrString
        idleConnTimeout: intOrString
        pingTimeout: intOrString
        readIdleTimeout: intOrString
        responseHeaderTimeout: intOrString
  ServersTransportTCP:
    plural: serverstransporttcps
    versions: [v1alpha1]
    spec:
      dialKeepAlive: intOrString
      dialTimeout: intOrString
      terminationDelay: intOrString
      proxyProtocol: {version: int}
      tls: BackendTls
  TLSOption:
    plural: tlsoptions
    versions: [v1alpha1]
    spec:
      minVersion: string
      maxVersion: string
      alpnProtocols: [string]
      cipherSuites: [string]
      curvePreferences: [string]
      disableSessionTickets: bool
      preferServerCipherSuites: bool
      sniStrict: bool
      clientAuth:
        secretNames: [string]
        clientAuthType: NoClientCert|RequestClientCert|RequireAnyClientCert|VerifyClientCertIfGiven|RequireAndVerifyClientCert
  TLSStore:
    plural: tlsstores
    versions: [v1alpha1]
    spec:
      certificates: [{secretName!: string}]
      defaultCertificate: {secretName!: string}
      defaultGeneratedCert: {resolver: string, domain: Domain}
  TraefikService:
    plural: traefikservices
    versions: [v1alpha1]
    spec:
      weighted: {services: [HttpService], sticky: Sticky}
      highestRandomWeight: {services: [HttpService]}
      mirroring: {$include: HttpService, maxBodySize: int, mirrorBody: bool, mirrors: [{$include: HttpService, percent: int}]}
      failover: {service!: HttpService, fallback!: HttpService, errors!: {status: [string], maxRequestBodyBytes: int}}
types:
  Reference: {name!: string, namespace: string}
  Domain: {main: string, sans: [string]}
  RouteTls: {secretName: string, certResolver: string, domains: [Domain], options: Reference, store: Reference}
  UdpService: {$include: Reference, port!: intOrString, weight: int, nativeLB: bool, nodePortLB: bool}
  HttpService:
    $include: Reference
    kind: Service|TraefikService
    port: intOrString
    scheme: string
    strategy: string
    weight: int
    nativeLB: bool
    nodePortLB: bool
    passHostHeader: bool
    serversTransport: string
    middlewares: [Reference]
    sticky: Sticky
    responseForwarding: {flushInterval: string}
    passiveHealthCheck: {failureWindow: intOrString, maxFailedAttempts: int}
    healthCheck:
      mode: string
      scheme: string
      hostname: string
      port: int
      method: string
      path: string
      headers: {$values: string}
      followRedirects: bool
      status: int
      interval: intOrString
      unhealthyInterval: intOrString
      timeout: intOrString
  Sticky:
    cookie: {name: string, domain: string, path: string, maxAge: int, httpOnly: bool, secure: bool, sameSite: string}
  Authentication: {secret: string, realm: string, headerField: string, removeHeader: bool}
  ClientTls: {caSecret: string, certSecret: string, insecureSkipVerify: bool}
  IpStrategy: {depth: int, excludedIPs: [string], ipv6Subnet: int}
  SourceCriterion: {ipStrategy: IpStrategy, requestHeaderName: string, requestHost: bool}
  DistinguishedName:
    commonName: bool
    country: bool
    domainComponent: bool
    locality: bool
    organization: bool
    province: bool
    serialNumber: bool
  BackendTls:
    serverName: string
    insecureSkipVerify: bool
    peerCertURI: string
    certificatesSecrets: [string]
    rootCAs: [{configMap: string, secret: string}]
    rootCAsSecrets: [string]
    spiffe: {ids: [string], trustDomain: string}
