package io.kvorum.server.config;

import io.kvorum.server.config.Option.Support;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The options that one command, {@code server} or {@code agent}, accepts. Immutable. */
public final class OptionTable {
    /** The supported options under one heading of the help. */
    public record Group(String title, List<Option<?>> options) {
        public Group {
            options = List.copyOf(options);
        }
    }

    private final String command;
    private final Function<Option<?>, Support> support;
    private final List<Option<?>> options;

    private OptionTable(String command, Function<Option<?>, Support> support) {
        this.command = command;
        this.support = support;
        this.options = declaredGroups()
                .flatMap(group -> group.options().stream())
                .filter(option -> support.apply(option) != Support.UNKNOWN)
                .toList();
    }

    public static OptionTable server() {
        return new OptionTable("server", Option::onServer);
    }

    public static OptionTable agent() {
        return new OptionTable("agent", Option::onAgent);
    }

    private static Stream<OptionGroup> declaredGroups() {
        return Stream.of(List.of(NodeOptions.GENERAL), ServerOptions.GROUPS, NodeOptions.GROUPS)
                .flatMap(List::stream);
    }

    /** Returns the supported options in the order of the help. */
    public List<Group> groups() {
        return declaredGroups()
                .map(group -> new Group(group.title(), with(Support.SUPPORTED, group.options())))
                .filter(group -> !group.options().isEmpty())
                .toList();
    }

    /** Returns the options that are accepted but have no effect. */
    public List<Option<?>> ignored() {
        return with(Support.IGNORED, options);
    }

    private List<Option<?>> with(Support wanted, List<Option<?>> candidates) {
        return candidates.stream().filter(option -> support(option) == wanted).toList();
    }

    Support support(Option<?> option) {
        return support.apply(option);
    }

    String command() {
        return command;
    }

    Stream<Option<?>> options() {
        return options.stream();
    }

    Optional<Option<?>> find(String flag) {
        return options().filter(option -> option.isNamed(flag)).findFirst();
    }
}
