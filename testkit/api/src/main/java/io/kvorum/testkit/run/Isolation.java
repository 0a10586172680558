package io.kvorum.testkit.run;

import java.util.Optional;
import java.util.stream.Stream;

/** The values of the configuration parameter {@code kvorum.isolation}. */
public enum Isolation {
    /** Default clients use a test cluster in all classes of the run. */
    RUN,
    /** Classes without {@code KvorumTest} keep the user's default cluster. */
    CLASS,
    /** As {@link #CLASS}, and a {@code KvorumTest} may have clients for other clusters. */
    UNCHECKED;

    public static final String PARAMETER = "kvorum.isolation";

    /** Returns nothing for an invalid value. */
    public static Optional<Isolation> parse(Optional<String> value) {
        return Stream.of(values())
                .filter(each -> each.name().equalsIgnoreCase(value.orElse("run").strip()))
                .findFirst();
    }
}
