package io.kvorum.server.config;

import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.model.argument.ValueCheck;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Declaration of one option of {@code server} or {@code agent}, which can be set as a flag, in the configuration file or in the
 * environment. See {@link ServerOptions} and {@link NodeOptions}. Immutable.
 *
 * @param name the flag without dashes, which is also the key in the configuration file
 * @param aliases other names of the flag
 * @param variable the environment variable that sets it
 * @param defaultText the default, in the flag's syntax; empty if there is none or the reader computes it
 * @param shownDefault the default as the help shows it; empty for none
 * @param arguments supplies the implemented keys of a flag such as {@code --kubelet-arg}
 * @param check rejects the values that are reported and dropped instead of stopping the node
 */
public record Option<T>(
        String name,
        List<String> aliases,
        Optional<String> variable,
        OptionType<T> type,
        Optional<String> defaultText,
        String shownDefault,
        String help,
        Support onServer,
        Support onAgent,
        Supplier<List<ComponentArgument>> arguments,
        Optional<ValueCheck> check,
        Scope scope) {
    /** The servers to which an option's value belongs. */
    public enum Scope {
        NODE,
        /** A joining server inherits it, and {@code k3s site set} changes it. */
        SITE,
        /** Like SITE, but the cluster cannot change it by restarts alone. */
        SITE_AT_CREATION
    }

    /** Syntax of an option's value. */
    public enum Kind {
        /** One value; the last one applies. */
        VALUE,
        /** Like VALUE, but the value is never displayed. */
        SECRET,
        /** Several secrets, repeated or separated by whitespace. */
        SECRETS,
        /** A boolean flag, which is true when given without a value. */
        SWITCH,
        /** Several values, repeated or separated by commas. */
        LIST,
        /** Several values that may contain commas, so they can only be repeated. */
        ARGUMENTS
    }

    /** A command's handling of an option. */
    public enum Support {
        SUPPORTED,
        /** Accepted so that existing K3s configurations start; ignored-settings.txt has the reason. */
        IGNORED,
        /** Rejected as an unknown flag. */
        UNKNOWN
    }

    public Option {
        aliases = List.copyOf(aliases);
    }

    public Kind kind() {
        return type.kind();
    }

    /** @throws java.util.NoSuchElementException if the option declares no default */
    public T defaultValue() {
        return type.parser().apply(defaultText.orElseThrow());
    }

    /** Returns the aliases as flags, such as {@code -c}. */
    public List<String> aliasFlags() {
        return aliases.stream()
                .map(alias -> (alias.length() == 1 ? "-" : "--") + alias)
                .toList();
    }

    /** Returns the description of a valid value, which follows "must be" in error messages. */
    String expected() {
        return type.expected().replace(OptionType.DEFAULT, shownDefault);
    }

    public boolean isSiteWide() {
        return scope != Scope.NODE && onServer == Support.SUPPORTED;
    }

    public boolean isSecret() {
        return kind() == Kind.SECRET || kind() == Kind.SECRETS;
    }

    boolean isNamed(String flag) {
        return name.equals(flag) || aliases.contains(flag);
    }

    boolean isRepeatable() {
        return kind() == Kind.LIST || kind() == Kind.SECRETS || kind() == Kind.ARGUMENTS;
    }
}
