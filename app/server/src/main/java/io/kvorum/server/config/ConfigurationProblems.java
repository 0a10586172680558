package io.kvorum.server.config;

import java.util.List;

/** Reports all configuration errors together, one sentence each. */
public final class ConfigurationProblems extends RuntimeException {
    private final List<String> problems;

    public ConfigurationProblems(List<String> problems) {
        super(String.join("\n", problems));
        this.problems = List.copyOf(problems);
    }

    public List<String> problems() {
        return problems;
    }
}
