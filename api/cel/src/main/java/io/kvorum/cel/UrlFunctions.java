package io.kvorum.cel;

import static io.kvorum.cel.KubernetesFunctions.TEXT;
import static io.kvorum.cel.KubernetesFunctions.TEXTS;

import dev.cel.common.types.MapType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import io.kvorum.cel.Functions.Parameter;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The CEL library for absolute URLs and absolute paths. Stateless. */
final class UrlFunctions {
    private static final Parameter<URI> URL = new Parameter<>(OpaqueType.create("kubernetes.URL"), URI.class);

    private UrlFunctions() {}

    static void addTo(Functions functions) {
        functions
                .global(
                        "url",
                        URL.cel(),
                        TEXT,
                        text -> read(text)
                                .orElseThrow(() -> Functions.failed(
                                        "URL parse error during conversion from string: parse \"%s\": invalid URI for request"
                                                .formatted(text))))
                .global("isURL", SimpleType.BOOL, TEXT, text -> read(text).isPresent())
                .member("getScheme", SimpleType.STRING, URL, url -> orEmpty(url.getScheme()))
                .member("getHost", SimpleType.STRING, URL, UrlFunctions::host)
                .member(
                        "getHostname",
                        SimpleType.STRING,
                        URL,
                        url -> orEmpty(url.getHost()).replaceAll("[\\[\\]]", ""))
                .member("getPort", SimpleType.STRING, URL, url -> url.getPort() < 0 ? "" : "" + url.getPort())
                .member("getEscapedPath", SimpleType.STRING, URL, url -> orEmpty(url.getRawPath()))
                .member("getQuery", MapType.create(SimpleType.STRING, TEXTS), URL, UrlFunctions::query);
    }

    private static String orEmpty(@org.jspecify.annotations.Nullable String text) {
        return text == null ? "" : text;
    }

    /** Returns the host, including the port if present. */
    private static String host(URI url) {
        return orEmpty(url.getHost()) + (url.getPort() < 0 ? "" : ":" + url.getPort());
    }

    static Optional<URI> read(String text) {
        try {
            URI url = new URI(text.replace(" ", "%20"));
            return url.isAbsolute() || text.startsWith("/") ? Optional.of(url) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    private static Map<String, List<String>> query(URI url) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        for (String pair : orEmpty(url.getRawQuery()).split("&")) {
            String[] parts = pair.split("=", 2);
            if (!pair.isEmpty()) {
                values.computeIfAbsent(decode(parts[0]), _ -> new ArrayList<>())
                        .add(parts.length > 1 ? decode(parts[1]) : "");
            }
        }
        return values;
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
