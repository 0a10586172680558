package io.kvorum.status.doctor.bundle;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Removes secrets from text: the values that this host knows, and anything in the form of a credential. Immutable. */
public final class Redactor {
    static final String MASK = "[redacted]";

    /** A shorter secret is replaced only as a whole word. */
    private static final int SHORT = 6;

    private static final Pattern URL_PASSWORD = Pattern.compile("://[^:/\\s]*+:(\\S+)@");
    private static final String SECRET_NAME =
            "(?:token|passw(?:or)?d|pwd|secret|(?:access|secret|private|join)[-_]?key(?:[-_]?id)?|key-data|credentials?|signature|auth)";

    /** Each pattern keeps its first group and replaces the rest. */
    private static final List<Pattern> FORMS = Stream.of(
                    "(?s)()-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*PRIVATE KEY-----|\\z)",
                    "(?m)()^[A-Za-z0-9+/]{60,}={0,2}$",
                    "()K10[0-9a-f]{64}::[^\\s\"']+",
                    "()\\beyJ[\\w-]++\\.[\\w-]++\\.[\\w-]*+",
                    "()\\b[a-z0-9]{6}\\.[a-z0-9]{16}\\b",
                    "()\\b(?:AKIA|ASIA)[A-Z0-9]{16}\\b",
                    "(://[^:/\\s]*+:)\\S+(?=@)",
                    "(\\b\\w++:)(?!//)[^\\s@]{1,200}(?=@(?:tcp|unix)\\()",
                    "(?i)(\\b(?:Bearer|Basic) )[\\w+/.~=-]{8,}",
                    "(?i)(--[a-z0-9-]*" + SECRET_NAME
                            + "(?:\\\\?\",\\s*\\\\?\"| +))(?!--|(?:is|must|and|or) )[^\\s\"]+",
                    "(?i)(" + SECRET_NAME + "\\\\?[\"']? ?[=:] ?\\\\?\")[^\"\\n]+",
                    "(?i)(" + SECRET_NAME + "\\\\?[\"']? ?[=:] ?')[^'\\n]+",
                    "(?i)(" + SECRET_NAME + "[\"']? ?[=:] ?+)(?!\\\\?[\"'])[^\\s\"]+")
            .map(Pattern::compile)
            .toList();

    private final List<Pattern> known;

    /** @param secrets tokens, keys and datastore URLs; the password within a token or a URL is also removed where it stands alone */
    public Redactor(Collection<String> secrets) {
        this.known = secrets.stream()
                .map(String::strip)
                .flatMap(Redactor::parts)
                .filter(part -> !part.isEmpty())
                .distinct()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .map(part -> Pattern.compile(
                        part.length() < SHORT ? "(?<!\\w)" + Pattern.quote(part) + "(?!\\w)" : Pattern.quote(part)))
                .toList();
    }

    private static Stream<String> parts(String secret) {
        Matcher url = URL_PASSWORD.matcher(secret);
        if (url.find()) {
            return Stream.of(url.group(1), decoded(url.group(1)));
        }
        return Stream.of(secret, secret.replaceFirst("^K10[0-9a-f]*::([^:]*:)?", ""));
    }

    private static String decoded(String password) {
        try {
            return URLDecoder.decode(password.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return password;
        }
    }

    public String redact(String text) {
        String clean = withoutKnown(text);
        for (Pattern form : FORMS) {
            clean = form.matcher(clean).replaceAll("$1" + MASK);
        }
        return clean;
    }

    private String withoutKnown(String text) {
        String clean = text;
        for (Pattern secret : known) {
            clean = secret.matcher(clean).replaceAll(MASK);
        }
        return clean;
    }

    /** Returns a copy in which each string is redacted, so that the result is still JSON. */
    JsonNode redact(JsonNode document) {
        if (document.isObject()) {
            ObjectNode copy = JsonMapper.shared().createObjectNode();
            document.properties().forEach(field -> copy.set(field.getKey(), redact(field.getValue())));
            return copy;
        }
        if (document.isArray()) {
            ArrayNode copy = JsonMapper.shared().createArrayNode();
            document.forEach(element -> copy.add(redact(element)));
            return copy;
        }
        return document.isString() ? JsonMapper.shared().stringNode(redact(document.asString())) : document;
    }
}
