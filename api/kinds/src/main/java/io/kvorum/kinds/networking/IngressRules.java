package io.kvorum.kinds.networking;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.AddressNotation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Validates Ingresses. */
final class IngressRules implements KindRules {
    private static final String CLASS_ANNOTATION = "kubernetes.io/ingress.class";
    private static final List<String> FORBIDDEN_SEQUENCES = List.of("//", "/./", "/../", "%2f", "%2F");
    private static final List<String> FORBIDDEN_SUFFIXES = List.of("/..", "/.");

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        if (spec.get("rules").isEmpty() && !spec.get("defaultBackend").isPresent()) {
            problems.invalid(spec.place(), Tree.array(), "either `defaultBackend` or `rules` must be specified");
        }
        spec.get("defaultBackend").ifPresent(IngressRules::backend);
        spec.get("rules").items().forEach(IngressRules::rule);
        for (Field tls : spec.get("tls").items()) {
            tls.get("hosts").items().forEach(host -> host.check(IngressRules::host));
            tls.get("secretName").checkUnlessEmpty(Names::dns1123Subdomain);
        }
        spec.get("ingressClassName").checkIfPresent(Names::dns1123Subdomain);
    }

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        Field annotation = Field.root(object, problems).get("metadata", "annotations", CLASS_ANNOTATION);
        if (annotation.isPresent()
                && Tree.has(object, "spec", "ingressClassName")
                && !annotation.is(Tree.text(object, "spec", "ingressClassName"))) {
            annotation
                    .reportedAt("annotations." + CLASS_ANNOTATION)
                    .invalid("must match `ingressClassName` when both are specified");
        }
    }

    private static List<String> host(String host) {
        return host.contains("*") ? Names.wildcardSubdomain(host) : Names.dns1123Subdomain(host);
    }

    private static void rule(Field rule) {
        AddressNotation.checkNotAnAddress(rule.get("host"));
        rule.get("host").checkUnlessEmpty(IngressRules::host);
        rule.get("http").ifPresent(http -> http.get("paths").require());
        rule.get("http", "paths").items().forEach(IngressRules::path);
    }

    private static void path(Field entry) {
        Field type = entry.get("pathType");
        Field path = entry.get("path");
        if (!type.isPresent()) {
            type.required("pathType must be specified");
            return;
        }
        type.oneOf(List.of("Exact", "ImplementationSpecific", "Prefix"));
        boolean isStandard = type.is("Exact") || type.is("Prefix");
        if ((isStandard || (type.is("ImplementationSpecific") && !path.isEmpty()))
                && !path.text().startsWith("/")) {
            path.invalid("must be an absolute path");
        }
        if (isStandard) {
            FORBIDDEN_SEQUENCES.stream()
                    .filter(path.text()::contains)
                    .forEach(each -> path.invalid("must not contain '%s'".formatted(each)));
            FORBIDDEN_SUFFIXES.stream()
                    .filter(path.text()::endsWith)
                    .forEach(each -> path.invalid("cannot end with '%s'".formatted(each)));
        }
        backend(entry.get("backend"));
    }

    private static void backend(Field backend) {
        Field service = backend.get("service");
        Field resource = backend.get("resource");
        if (service.isPresent() == resource.isPresent()) {
            backend.problems()
                    .invalid(
                            backend.place(),
                            "",
                            service.isPresent()
                                    ? "cannot set both resource and service backends"
                                    : "resource or service backend is required");
        } else if (resource.isPresent()) {
            reference(resource);
        } else {
            service.get("name").requireAndCheck(Names::dns1123Label);
            port(service.get("port"), backend);
        }
    }

    private static void port(Field port, Field backend) {
        boolean hasName = !port.get("name").isEmpty();
        boolean hasNumber = port.get("number").number() != 0;
        if (hasName && hasNumber) {
            backend.problems().invalid(backend.place(), "", "cannot set both port name & port number");
        } else if (hasName) {
            port.get("name").check(Names::portName);
        } else if (hasNumber) {
            port.get("number").port();
        } else {
            backend.required("port name or number is required");
        }
    }

    /** Validates a reference by API group, kind and name. */
    static void reference(Field reference) {
        reference.get("apiGroup").checkIfPresent(Names::dns1123Subdomain);
        reference.get("kind").requireAndCheck(Names::pathSegment);
        reference.get("name").requireAndCheck(Names::pathSegment);
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        for (Field ingress : Field.root(object, problems)
                .get("status", "loadBalancer", "ingress")
                .items()) {
            ingress.get("hostname").checkUnlessEmpty(Names::dns1123Subdomain);
            AddressNotation.checkNotAnAddress(ingress.get("hostname"));
        }
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        if (before == null
                && Tree.has(object, "metadata", "annotations", CLASS_ANNOTATION)
                && !Tree.has(object, "spec", "ingressClassName")) {
            warnings.add("annotation \"%s\" is deprecated, please use 'spec.ingressClassName' instead"
                    .formatted(CLASS_ANNOTATION));
        }
    }

    @Override
    public void warnOfStatus(ObjectNode object, ObjectNode before, List<String> warnings) {
        warnings.addAll(AddressNotation.warnings(new Ingress(), object));
    }
}
