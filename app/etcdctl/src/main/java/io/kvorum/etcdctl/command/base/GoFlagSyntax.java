package io.kvorum.etcdctl.command.base;

import io.kvorum.etcdctl.session.GoNumbers;
import java.time.Duration;
import picocli.CommandLine;

/** Configures picocli to parse flags as upstream etcdctl does. Stateless. */
public final class GoFlagSyntax {
    private GoFlagSyntax() {}

    public static CommandLine applyTo(CommandLine line) {
        return line.setExpandAtFiles(false)
                .setInterpolateVariables(false)
                .setOverwrittenOptionsAllowed(true)
                .setUnmatchedOptionsAllowedAsOptionParameters(true)
                .setTrimQuotes(false)
                .registerConverter(Duration.class, GoNumbers::parseDuration)
                .registerConverter(Boolean.class, GoNumbers::parseBool)
                .registerConverter(boolean.class, GoNumbers::parseBool)
                .registerConverter(Long.class, text -> GoNumbers.parseInt(text, 10))
                .registerConverter(long.class, text -> GoNumbers.parseInt(text, 10));
    }
}
