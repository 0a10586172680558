package io.kvorum.cli.snapshot;

import io.kvorum.snapshots.S3Option;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** S3 flags of {@code etcd-snapshot}, one for each {@link S3Option}. Unset flags default to the server's settings. */
@Command
public final class SnapshotS3Flags {
    private final SortedMap<String, String> given = new TreeMap<>();

    @Spec(Spec.Target.MIXEE)
    void addTo(CommandSpec command) {
        S3Option.ALL.forEach(option -> command.addOption(flag(option)));
    }

    /** Returns the flags that are set, by option name. */
    public SortedMap<String, String> given() {
        return Collections.unmodifiableSortedMap(given);
    }

    private OptionSpec flag(S3Option option) {
        var flag = OptionSpec.builder("--s3-" + option.name(), "--etcd-s3-" + option.name())
                .type(String.class)
                .description(option.help() + ".")
                .setter(new ISetter() {
                    @Override
                    public <T> @Nullable T set(@Nullable T value) {
                        if (value instanceof String text && !text.isEmpty()) {
                            given.put(option.name(), text);
                        }
                        return null;
                    }
                });
        option.variable().ifPresent(variable -> flag.defaultValue("${env:" + variable + "}"));
        return option.form() == S3Option.Form.SWITCH
                ? flag.arity("0..1").fallbackValue("true").build()
                : flag.arity("1").paramLabel("VALUE").build();
    }
}
