package io.kvorum.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The decoded query parameters of a URL, in their original order. */
public final class QueryParameters {
    private record Parameter(String name, String value) {}

    private final List<Parameter> parameters;

    private QueryParameters(List<Parameter> parameters) {
        this.parameters = parameters;
    }

    /** @throws IllegalArgumentException when a percent escape is malformed */
    public static QueryParameters parse(String rawQuery) {
        List<Parameter> parameters = new ArrayList<>();
        for (String part : rawQuery.split("&", -1)) {
            if (!part.isEmpty()) {
                int equals = part.indexOf('=');
                String name = equals < 0 ? part : part.substring(0, equals);
                String value = equals < 0 ? "" : part.substring(equals + 1);
                parameters.add(new Parameter(decode(name), decode(value)));
            }
        }
        return new QueryParameters(List.copyOf(parameters));
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    public Optional<String> first(String name) {
        for (int i = 0; i < parameters.size(); i++) {
            if (parameters.get(i).name.equals(name)) {
                return Optional.of(parameters.get(i).value);
            }
        }
        return Optional.empty();
    }

    public List<String> all(String name) {
        if (parameters.isEmpty()) {
            return List.of();
        }
        return parameters.stream()
                .filter(parameter -> parameter.name.equals(name))
                .map(Parameter::value)
                .toList();
    }

    /** Reads a boolean option of the Kubernetes API: as in upstream, it is true unless it is absent, 0, or false in any case. */
    public boolean flag(String name) {
        return first(name)
                .map(value -> !value.equalsIgnoreCase("false") && !value.equals("0"))
                .orElse(false);
    }

    /** Reads a boolean parameter of Kvorum's own routes: it is true only if its value is true, 1 or empty. */
    public boolean strictFlag(String name) {
        return first(name)
                .map(value -> value.isEmpty() || value.equals("true") || value.equals("1"))
                .orElse(false);
    }
}
