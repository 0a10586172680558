package io.kvorum.apiserver.authn.external;

import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.apiserver.authn.AnonymousAccess;
import io.kvorum.apiserver.authn.external.UserMapping.Rule;
import io.kvorum.apiserver.settings.Section;
import io.kvorum.apiserver.settings.SettingsFile;
import io.kvorum.cel.CompilationFailed;
import io.kvorum.cel.Expression;
import io.kvorum.cel.Expressions;
import io.kvorum.cel.Scope;
import io.kvorum.cel.ValueType;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.token.SigningAlgorithm;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A parsed AuthenticationConfiguration file.
 *
 * @param anonymous empty when the file does not configure anonymous access
 */
public record AuthenticationFile(List<OpenIdIssuer> issuers, Optional<AnonymousAccess> anonymous) {
    private static final List<String> VERSIONS = List.of(
            "apiserver.config.k8s.io/v1", "apiserver.config.k8s.io/v1beta1", "apiserver.config.k8s.io/v1alpha1");
    private static final Pattern EXTRA_KEY = Pattern.compile("([a-z0-9]([-a-z0-9.]*[a-z0-9])?)/[^A-Z]+");
    private static final Pattern RESERVED = Pattern.compile("(.*\\.)?(kubernetes|k8s)\\.io/.*");
    private static final Pattern EMAIL = Pattern.compile("claims\\s*(\\.\\s*email\\b|\\[\\s*['\"]email['\"]\\s*])");

    public AuthenticationFile {
        issuers = List.copyOf(issuers);
    }

    /** @throws io.kvorum.model.OperatorError if the file is invalid; names the file and its errors */
    public static AuthenticationFile read(Path file) {
        return SettingsFile.read(file, "AuthenticationConfiguration", VERSIONS, AuthenticationFile::read);
    }

    private static AuthenticationFile read(Section root) {
        root.with("apiVersion", "kind", "jwt", "anonymous");
        List<OpenIdIssuer> issuers = new ArrayList<>();
        Set<String> urls = new HashSet<>();
        for (Section jwt : root.sections("jwt")) {
            OpenIdIssuer issuer = issuer(jwt);
            if (!urls.add(issuer.url())) {
                jwt.problems().duplicate(jwt.at("issuer").field("url"), issuer.url());
            }
            issuers.add(issuer);
        }
        return new AuthenticationFile(
                issuers, root.has("anonymous") ? Optional.of(anonymous(root.section("anonymous"))) : Optional.empty());
    }

    private static AnonymousAccess anonymous(Section section) {
        section.with("enabled", "conditions");
        Set<String> paths = new HashSet<>();
        for (Section condition : section.sections("conditions")) {
            paths.add(condition.with("path").text("path"));
        }
        if (!section.flag("enabled")) {
            if (!paths.isEmpty()) {
                section.problems().forbidden(section.at("conditions"), "may not be set when enabled is false");
            }
            return AnonymousAccess.none();
        }
        return paths.isEmpty() ? new AnonymousAccess.Everywhere() : new AnonymousAccess.ToPaths(paths);
    }

    private static OpenIdIssuer issuer(Section jwt) {
        jwt.with("issuer", "claimValidationRules", "claimMappings", "userValidationRules");
        Section issuer = jwt.section("issuer")
                .with(
                        "url",
                        "discoveryURL",
                        "certificateAuthority",
                        "audiences",
                        "audienceMatchPolicy",
                        "egressSelectorType");
        String url = issuer.text("url");
        URI own = address(issuer, "url", url);
        URI discovery = issuer.has("discoveryURL")
                ? address(issuer, "discoveryURL", issuer.text("discoveryURL"))
                : OpenIdIssuer.discovery(own.toString());
        List<String> audiences = issuer.texts("audiences");
        if (audiences.isEmpty()) {
            issuer.problems().required(issuer.at("audiences"), "at least one audience is required");
        }
        String policy = issuer.text("audienceMatchPolicy");
        if (!policy.equals("MatchAny") && (audiences.size() > 1 || !policy.isEmpty())) {
            issuer.problems().unsupported(issuer.at("audienceMatchPolicy"), policy, List.of("MatchAny"));
        }
        return new OpenIdIssuer(
                url, discovery, authorities(issuer), audiences, EnumSet.allOf(SigningAlgorithm.class), mapping(jwt));
    }

    private static URI address(Section issuer, String field, String text) {
        try {
            URI url = URI.create(text);
            if ("https".equals(url.getScheme())
                    && url.getHost() != null
                    && url.getRawUserInfo() == null
                    && url.getRawQuery() == null
                    && url.getRawFragment() == null) {
                return url;
            }
        } catch (IllegalArgumentException e) {
            // A malformed URL is reported like any other invalid URL.
        }
        issuer.problems().invalid(issuer.at(field), text, "must be an https URL without user, query or fragment");
        return URI.create("https://nowhere.invalid");
    }

    private static List<X509Certificate> authorities(Section issuer) {
        String pem = issuer.text("certificateAuthority");
        try {
            List<X509Certificate> found = pem.isEmpty() ? List.of() : Pem.certificatesIn(pem);
            if (!pem.isEmpty() && found.isEmpty()) {
                issuer.problems().invalid(issuer.at("certificateAuthority"), "contains no PEM certificate");
            }
            return found;
        } catch (PkiException | IllegalArgumentException e) {
            issuer.problems().invalid(issuer.at("certificateAuthority"), String.valueOf(e.getMessage()));
            return List.of();
        }
    }

    private static UserMapping mapping(Section jwt) {
        Section mappings = jwt.section("claimMappings").with("username", "groups", "uid", "extra");
        if (!mappings.section("username").has("claim")
                && !mappings.section("username").has("expression")) {
            mappings.problems().required(mappings.at("username"), "claim or expression is required");
        }
        SortedMap<String, String> required = new TreeMap<>();
        List<Rule> claimRules = new ArrayList<>();
        for (Section rule : jwt.sections("claimValidationRules")) {
            rule.with("claim", "requiredValue", "expression", "message");
            if (rule.has("claim") == rule.has("expression")) {
                rule.problems().required(rule.place(), "either claim or expression is required");
            } else if (rule.has("claim")) {
                required.put(rule.text("claim"), rule.text("requiredValue"));
            } else {
                rule(rule, UserMapping.CLAIMS_SCOPE).ifPresent(claimRules::add);
            }
        }
        List<Rule> userRules = new ArrayList<>();
        for (Section rule : jwt.sections("userValidationRules")) {
            rule(rule.with("expression", "message"), UserMapping.USER_SCOPE).ifPresent(userRules::add);
        }
        requireVerifiedEmail(jwt, mappings);
        return new UserMapping(
                value(mappings.section("username"), true),
                value(mappings.section("groups"), true),
                value(mappings.section("uid"), false),
                extra(mappings),
                required,
                claimRules,
                userRules);
    }

    /**
     * Requires a verified email address, because an unverified address could belong to anyone. With a plain claim mapping, the
     * verification is checked automatically.
     */
    private static void requireVerifiedEmail(Section jwt, Section mappings) {
        String username = mappings.section("username").text("expression");
        boolean isChecked = username.contains("email_verified")
                || mappings.sections("extra").stream()
                        .anyMatch(each -> each.text("valueExpression").contains("email_verified"))
                || jwt.sections("claimValidationRules").stream()
                        .anyMatch(each -> each.text("expression").contains("email_verified"));
        if (EMAIL.matcher(username).find() && !isChecked) {
            mappings.problems()
                    .invalid(
                            mappings.at("username").field("expression"),
                            username,
                            "claims.email_verified must be used in claimMappings.username.expression or"
                                    + " claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when"
                                    + " claims.email is used in claimMappings.username.expression");
        }
    }

    private static ClaimValue value(Section section, boolean hasPrefix) {
        if (hasPrefix) {
            section.with("claim", "prefix", "expression");
        } else {
            section.with("claim", "expression");
        }
        if (section.has("expression")) {
            if (section.has("claim") || section.has("prefix")) {
                section.problems().forbidden(section.place(), "expression cannot be combined with claim or prefix");
            }
            return expression(section, "expression", UserMapping.CLAIMS_SCOPE, ValueType.ANY)
                    .<ClaimValue>map(ClaimValue.Computed::new)
                    .orElseGet(ClaimValue.None::new);
        }
        if (!section.has("claim")) {
            return new ClaimValue.None();
        }
        if (hasPrefix && !section.has("prefix")) {
            section.problems()
                    .required(section.at("prefix"), "prefix is required when claim is set; use \"\" for no prefix");
        }
        return new ClaimValue.OfClaim(section.text("claim"), section.text("prefix"));
    }

    private static SortedMap<String, Expression> extra(Section mappings) {
        SortedMap<String, Expression> extra = new TreeMap<>();
        for (Section each : mappings.sections("extra")) {
            String key = each.with("key", "valueExpression").text("key");
            if (!EXTRA_KEY.matcher(key).matches() || RESERVED.matcher(key).matches()) {
                each.problems()
                        .invalid(
                                each.at("key"),
                                key,
                                "must be a lower-case path prefixed with your own domain, such as example.com/tenant");
            }
            Optional<Expression> value = expression(each, "valueExpression", UserMapping.CLAIMS_SCOPE, ValueType.ANY);
            if (value.isPresent() && extra.put(key, value.get()) != null) {
                each.problems().duplicate(each.at("key"), key);
            }
        }
        return extra;
    }

    private static Optional<Rule> rule(Section rule, Scope scope) {
        return expression(rule, "expression", scope, ValueType.BOOLEAN)
                .map(each -> new Rule(rule.text("expression"), each, rule.text("message")));
    }

    private static Optional<Expression> expression(Section section, String field, Scope scope, ValueType result) {
        ValidationPath place = section.at(field);
        String text = section.text(field);
        if (text.isBlank()) {
            section.problems().required(place, "expression is required");
            return Optional.empty();
        }
        try {
            return Optional.of(Expressions.compile(text, scope, result));
        } catch (CompilationFailed e) {
            section.problems().invalid(place, text, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }
}
