package io.kvorum.kinds.extension;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashSet;
import java.util.Set;

/** Validates a webhook's {@code clientConfig}: a URL or a Service reference. */
final class WebhookClientRules {
    private static final String FORM = "; desired format: https://host[/path]";

    private WebhookClientRules() {}

    static void check(Field client) {
        Field url = client.get("url");
        Field service = client.get("service");
        if (url.isPresent() == service.isPresent()) {
            client.required("exactly one of url or service is required");
        } else if (url.isPresent()) {
            url(url.text(), url.place(), url.problems());
        } else {
            // Upstream reports a missing name at the namespace field, and a missing namespace at the name field.
            if (service.get("name").isEmpty()) {
                service.get("namespace").required("service name is required");
            }
            if (service.get("namespace").isEmpty()) {
                service.get("name").required("service namespace is required");
            }
            service.get("port").port();
            Field path = service.get("path");
            if (!path.isEmpty() && !path.is("/")) {
                path(path.text(), path.place(), path.problems());
            }
        }
    }

    /** Validates the versions of AdmissionReview or ConversionReview that a webhook accepts. */
    static void reviewVersions(Field versions) {
        if (versions.isEmpty()) {
            versions.required("must specify one of v1, v1beta1");
            return;
        }
        Set<String> seen = new HashSet<>();
        for (Field version : versions.items()) {
            if (!seen.add(version.text())) {
                version.invalid("duplicate version");
            }
            version.check(Names::dns1035Label);
        }
        if (!seen.contains("v1") && !seen.contains("v1beta1")) {
            versions.invalid("must include at least one of v1, v1beta1");
        }
    }

    private static void url(String text, ValidationPath at, ValidationErrors problems) {
        URI url;
        try {
            url = new URI(text);
        } catch (URISyntaxException e) {
            problems.required(at, "url must be a valid URL: " + e.getMessage() + FORM);
            return;
        }
        String scheme = url.getScheme() == null ? "" : url.getScheme();
        if (!scheme.equals("https")) {
            problems.invalid(at, scheme, "'https' is the only allowed URL scheme" + FORM);
        }
        if (url.getHost() == null) { // also if the URL has no valid host name, as in https://my_host

            problems.invalid(at, "", "host must be specified" + FORM);
        }
        if (url.getRawUserInfo() != null) {
            problems.invalid(at, url.getRawUserInfo(), "user information is not permitted in the URL");
        }
        if (url.getRawFragment() != null) {
            problems.invalid(at, url.getRawFragment(), "fragments are not permitted in the URL");
        }
        if (url.getRawQuery() != null) {
            problems.invalid(at, url.getRawQuery(), "query parameters are not permitted in the URL");
        }
    }

    private static void path(String path, ValidationPath at, ValidationErrors problems) {
        if (!path.startsWith("/")) {
            problems.invalid(at, path, "must start with a '/'");
            return;
        }
        String[] segments = path.substring(1).replaceFirst("/$", "").split("/", -1);
        for (int i = 0; i < segments.length; i++) {
            if (segments[i].isEmpty()) {
                problems.invalid(at, path, "segment[%d] may not be empty".formatted(i));
            } else {
                for (String error : Names.dns1123Subdomain(segments[i])) {
                    problems.invalid(at, path, "segment[%d]: %s".formatted(i, error));
                }
            }
        }
    }
}
