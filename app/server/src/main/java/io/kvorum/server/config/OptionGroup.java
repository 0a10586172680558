package io.kvorum.server.config;

import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.model.argument.ValueCheck;
import io.kvorum.server.config.Option.Scope;
import io.kvorum.server.config.Option.Support;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The options under one heading of the help. Modified only while the declaring class is initialized. */
final class OptionGroup {
    private final String title;
    private final Support agentSupport;
    private final Scope groupScope;
    private final List<Option<?>> options = new ArrayList<>();

    private OptionGroup(String title, Support agentSupport, Scope groupScope) {
        this.groupScope = groupScope;
        this.title = title;
        this.agentSupport = agentSupport;
    }

    /** @param scope that of each option which declares none */
    static OptionGroup ofServer(String title, Scope scope) {
        return new OptionGroup(title, Support.UNKNOWN, scope);
    }

    static OptionGroup ofServerAndAgent(String title) {
        return new OptionGroup(title, Support.SUPPORTED, Scope.NODE);
    }

    String title() {
        return title;
    }

    List<Option<?>> options() {
        return List.copyOf(options);
    }

    <T> Declaration<T> flag(String name, OptionType<T> type) {
        return new Declaration<>(name, type);
    }

    /** Builds an option; {@link #help} completes it and adds it to the group. */
    final class Declaration<T> {
        private final String name;
        private final OptionType<T> type;
        private final List<String> aliases = new ArrayList<>();
        private Optional<String> variable = Optional.empty();
        private Optional<String> defaultText = Optional.empty();
        private String shownDefault = "";
        private Support onServer = Support.SUPPORTED;
        private Support onAgent = agentSupport;
        private Scope scope = groupScope;
        private Supplier<List<ComponentArgument>> arguments = List::of;
        private Optional<ValueCheck> check = Optional.empty();

        private Declaration(String name, OptionType<T> type) {
            this.name = name;
            this.type = type;
        }

        Declaration<T> alias(String alias) {
            aliases.add(alias);
            return this;
        }

        Declaration<T> variable(String variableName) {
            variable = Optional.of(variableName);
            return this;
        }

        Declaration<T> defaultValue(String text) {
            defaultText = Optional.of(text);
            return computedDefault(text);
        }

        /** Describes a default that the reader derives from other options or from the host. */
        Declaration<T> computedDefault(String description) {
            shownDefault = description;
            return this;
        }

        Declaration<T> scope(Scope own) {
            scope = own;
            return this;
        }

        Declaration<T> onServer(Support support) {
            onServer = support;
            return this;
        }

        Declaration<T> onAgent(Support support) {
            onAgent = support;
            return this;
        }

        Declaration<T> ignored() {
            return onServer(Support.IGNORED).onAgent(onAgent == Support.UNKNOWN ? onAgent : Support.IGNORED);
        }

        /** Declares that a value which fails the type's parser or this check is reported and dropped. */
        Declaration<T> check(ValueCheck valueCheck) {
            check = Optional.of(new ValueCheck(
                    (value, others) -> {
                        var _ = type.parser().apply(value);
                        valueCheck.test().accept(value, others);
                    },
                    false));
            return this;
        }

        /** Declares the supported keys. They are loaded only if the option is set. */
        Declaration<T> arguments(Supplier<List<ComponentArgument>> supported) {
            arguments = supported;
            return this;
        }

        Option<T> help(String help) {
            var option = new Option<>(
                    name,
                    aliases,
                    variable,
                    type,
                    defaultText,
                    shownDefault,
                    help,
                    onServer,
                    onAgent,
                    arguments,
                    check,
                    scope);
            options.add(option);
            return option;
        }
    }
}
