package io.kvorum.crictl.print;

import io.kvorum.crictl.session.Failure;

/** The output format. */
public enum Output {
    TABLE,
    JSON,
    YAML,
    /** Only for commands that have {@code --template}. */
    TEMPLATE;

    /** The format with this name, or {@code otherwise} if none was given. */
    public static Output of(String name, Output otherwise) {
        return switch (name) {
            case "" -> otherwise;
            case "table" -> TABLE;
            case "json" -> JSON;
            case "yaml" -> YAML;
            default -> throw new Failure("unsupported output format \"%s\": use table, json or yaml".formatted(name));
        };
    }
}
