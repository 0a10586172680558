package io.kvorum.ingress;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the values into Traefik's command line. Single-use. */
final class InstallConfiguration {
    static final String RETRY_MIDDLEWARE = "kvorum-retry";
    /** The name of the file that defines the retry middleware for Traefik's file provider. */
    static final String RETRY_FILE = "kvorum.yml";

    private static final String CRD = "providers.kubernetescrd";
    private static final String INGRESS = "providers.kubernetesingress";
    private static final String NGINX = "providers.kubernetesingressnginx";
    static final String GATEWAY = "providers.kubernetesgateway";

    private static final Pattern ADDRESS = Pattern.compile(".*:([1-9]\\d{0,4})(/\\w+)?");

    private final Values values;
    private final List<EntryPoint> entryPoints;
    private final Arguments arguments = new Arguments();
    private final List<String> unknown = new ArrayList<>();
    private final boolean hasConfigFile;
    private final boolean hasFileContent;
    private final boolean hasOwnFileProvider;
    private final @Nullable InternalEntryPoints internal;

    InstallConfiguration(Values values, List<EntryPoint> entryPoints, ClusterState site) {
        this.values = values;
        this.entryPoints = entryPoints;
        boolean isOnHostNetwork = values.at("hostNetwork").flag(false);
        entryPoints.forEach(entryPoint -> entryPoint.addArguments(arguments, entryPoints, isOnHostNetwork));
        addProviders(values.at("providers"));
        addLogs();
        addMetrics(values.at("metrics"));
        arguments.add("ping", true);
        arguments.add("api.dashboard", values.at("api").at("dashboard").flag(true));
        for (String section : List.of("api", "global", "core", "ocsp", "certificatesResolvers", "experimental")) {
            arguments.addTree(section, values.at(section));
        }
        values.at("certResolvers")
                .children()
                .forEach(resolver -> arguments.addTree("certificatesResolvers." + resolver.key() + ".acme", resolver));
        if (values.at("tracing").at("otlp").at("enabled").flag(false)) {
            arguments.addTree("tracing", values.at("tracing"));
        } else {
            values.at("tracing").skip();
        }
        boolean isPackagedImage = Workload.image(values).equals(Workload.IMAGE);
        unknown.addAll(arguments.addLiterally(values.at("globalArguments"), isPackagedImage));
        unknown.addAll(arguments.addLiterally(values.at("additionalArguments"), isPackagedImage));
        hasConfigFile = arguments.has("configfile")
                || Volumes.userPaths(values).anyMatch(path -> path.matches("/etc/traefik/traefik\\.(toml|ya?ml)"));
        hasFileContent = values.at("providers").at("file").isEnabled(false);
        hasOwnFileProvider = arguments.has("providers.file") || hasConfigFile;
        if (TraefikRbac.isNamespaced(values)) {
            limitProvidersToNamespaces();
        }
        addDefaults();
        boolean isVersion2 = values.at("image").at("tag").text("").matches("v?2\\..*");
        internal = hasConfigFile || isVersion2
                ? null
                : InternalEntryPoints.addTo(arguments, site, isOnHostNetwork, hasOwnFileProvider);
        if (internal != null && hasFileContent && !hasOwnFileProvider) {
            // invalid content also removes the retry middleware, and with it all routes, so such a pod must not become
            // ready
            arguments.add("entryPoints." + internal.probes() + ".http.middlewares", RETRY_MIDDLEWARE + "@file");
        }
    }

    private void addProviders(Values providers) {
        addProvider(CRD, providers.at("kubernetesCRD"), true);
        Values ingress = providers.at("kubernetesIngress");
        Values published = ingress.at("publishedService");
        boolean isPublished =
                published.at("enabled").flag(values.at("service").at("enabled").flag(true));
        String service = published.at("pathOverride").text(Names.KEY.toString());
        if (addProvider(INGRESS, ingress, true) && isPublished && !arguments.has(INGRESS + ".ingressendpoint")) {
            arguments.add(INGRESS + ".ingressendpoint.publishedservice", service);
        }
        if (addProvider(GATEWAY, providers.at("kubernetesGateway"), false)
                && (!arguments.has(GATEWAY + ".statusaddress") || arguments.has(GATEWAY + ".statusaddress.service"))) {
            arguments.addIfAbsent(GATEWAY + ".statusaddress.service.name", Names.TRAEFIK);
            arguments.addIfAbsent(GATEWAY + ".statusaddress.service.namespace", Names.NAMESPACE);
        }
        List.of("kubernetesIngressNGINX", "kubernetesIngressNginx").forEach(key -> addNginxProvider(providers.at(key)));
        arguments.addTree("providers.precedence", providers.at("precedence"));
    }

    private void limitProvidersToNamespaces() {
        if (arguments.has(GATEWAY) || arguments.has(NGINX)) {
            throw new InvalidValues("rbac.namespaced supports only the providers kubernetesCRD and kubernetesIngress");
        }
        Stream.of(CRD, INGRESS).filter(arguments::has).forEach(provider -> {
            arguments.add(provider + ".disableClusterScopeResources", true);
            if (arguments.elements(provider + ".namespaces").noneMatch(Names.NAMESPACE::equals)) {
                arguments.append(provider + ".namespaces", Names.NAMESPACE);
            }
        });
    }

    private void addNginxProvider(Values provider) {
        Values published = provider.at("publishService");
        if (addProvider(NGINX, provider, false) && published.isEnabled(false)) {
            arguments.add(
                    NGINX + ".publishservice", published.at("pathOverride").text(Names.KEY.toString()));
        }
    }

    private boolean addProvider(String option, Values provider, boolean isDefault) {
        if (!provider.isEnabled(isDefault)) {
            return false;
        }
        arguments.add(option, true);
        provider.children().stream()
                .filter(child ->
                        !Set.of("enabled", "publishedService", "publishService").contains(child.key()))
                .forEach(child -> arguments.addTree(option + "." + child.key(), child));
        if (option.equals(CRD) || option.equals(INGRESS)) {
            arguments.addIfAbsent(option + ".allowEmptyServices", true);
        }
        return true;
    }

    /**
     * Adds the logging options from both forms that the chart has had: {@code logs.general} with {@code logs.access}, and {@code log}
     * with {@code accessLog}.
     */
    private void addLogs() {
        arguments.addTree("log", values.at("logs").at("general"));
        arguments.addTree("log", values.at("log"));
        for (Values accessLog : List.of(values.at("logs").at("access"), values.at("accessLog"))) {
            if (accessLog.isEnabled(false)) {
                arguments.addTree("accesslog", accessLog);
                arguments.addTree("accesslog.fields", accessLog.at("fields").at("general"));
            }
        }
    }

    private void addMetrics(Values metrics) {
        Values prometheus = metrics.at("prometheus");
        if (!prometheus.peek().isNull()
                && entryPoints.stream().anyMatch(each -> each.name().equals("metrics"))) {
            arguments.add("metrics.prometheus", true);
            arguments.add("metrics.prometheus.entrypoint", "metrics");
        }
        for (Values child : prometheus.children()) {
            if (!Set.of("service", "serviceMonitor", "prometheusRule").contains(child.key())) {
                arguments.addTree("metrics.prometheus." + child.key(), child);
            }
        }
        metrics.children().stream()
                .filter(child -> !child.key().equals("prometheus"))
                .forEach(child -> arguments.addTree("metrics." + child.key(), child));
    }

    /** Adds Kvorum's default options. The reasons for these defaults are in docs/decisions/traefik.md. */
    private void addDefaults() {
        arguments.addIfAbsent("log.level", "INFO");
        arguments.addIfAbsent("global.checkNewVersion", false);
        arguments.addIfAbsent("global.sendAnonymousUsage", false);
        arguments.addIfAbsent("serversTransport.forwardingTimeouts.dialTimeout", "3s");
        arguments.addIfAbsent("serversTransport.forwardingTimeouts.idleConnTimeout", "1s");
        if (hasFileContent) {
            arguments.addIfAbsent("providers.file.directory", Volumes.fileProviderDirectory(values));
        } else if (!hasOwnFileProvider) {
            // given a directory, Traefik finds each file of a ConfigMap twice and logs a warning
            arguments.add("providers.file.filename", Volumes.fileProviderDirectory(values) + "/" + RETRY_FILE);
        }
        for (EntryPoint entryPoint : entryPoints) {
            arguments.addIfAbsent(entryPoint.option("transport.lifeCycle.requestAcceptGraceTimeout"), "5s");
            String redirect = entryPoint.option("http.redirections.entryPoint.to");
            arguments
                    .value(redirect)
                    .filter(target -> !target.startsWith(":"))
                    .flatMap(target -> EntryPoint.externalAddress(target, entryPoints))
                    .ifPresent(address -> arguments.add(redirect, address));
            if (entryPoint.servesHttp() && !hasOwnFileProvider) {
                arguments.append(entryPoint.option("http.middlewares"), RETRY_MIDDLEWARE + "@file");
            }
        }
    }

    List<String> commandLine() {
        return arguments.commandLine();
    }

    /** Empty if a configuration file replaces the command line, and for Traefik 2, which has no default entry points. */
    Optional<InternalEntryPoints> internalEntryPoints() {
        return Optional.ofNullable(internal);
    }

    /**
     * Returns the entry point's port, which an argument may have changed. On the host network the argument is disregarded, because a
     * container port reserves the host's port, which ServiceLB may hold.
     */
    int containerPort(EntryPoint entryPoint) {
        Matcher address =
                ADDRESS.matcher(arguments.value(entryPoint.option("address")).orElse(""));
        return address.matches() && !values.at("hostNetwork").flag(false)
                ? Integer.parseInt(address.group(1))
                : entryPoint.port();
    }

    List<String> unknownArguments() {
        return List.copyOf(unknown);
    }

    boolean mountsFileProvider() {
        return hasFileContent || !hasOwnFileProvider;
    }

    boolean hasGatewayApi() {
        return arguments.has(GATEWAY);
    }

    /** Returns the namespaces to which the providers are limited. */
    List<String> watchedNamespaces() {
        return Stream.of(CRD, INGRESS)
                .flatMap(provider -> arguments.elements(provider + ".namespaces"))
                .distinct()
                .toList();
    }

    boolean hasAcme() {
        return arguments.has("certificatesresolvers");
    }

    /** Returns true if Traefik serves an IngressRoute that is in Traefik's namespace and has no class and no additional labels. */
    boolean servesOwnRoutes() {
        return arguments.has(CRD)
                && arguments.has("ping")
                && !hasConfigFile
                && Stream.of("namespaces", "labelselector", "ingressclass", "crossprovidernamespaces")
                        .noneMatch(filter -> arguments.has(CRD + "." + filter));
    }
}
