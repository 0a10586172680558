package io.kvorum.etcdctl.command.base;

import com.google.protobuf.ByteString;
import io.kvorum.etcdctl.print.Ranges;
import io.kvorum.etcdctl.session.Failure;
import java.util.List;

/** A key or key range for an etcd request. An empty end means a single key. */
public record KeyRangeArguments(ByteString key, ByteString end) {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

    public static KeyRangeArguments prefix(ByteString key) {
        return key.isEmpty() ? new KeyRangeArguments(ZERO, ZERO) : new KeyRangeArguments(key, Ranges.prefixEnd(key));
    }

    static KeyRangeArguments fromKey(ByteString key) {
        return new KeyRangeArguments(key.isEmpty() ? ZERO : key, ZERO);
    }

    /** The arguments of {@code get} and {@code del}: a key and an optional range end. */
    public static KeyRangeArguments of(List<String> arguments, boolean prefix, boolean fromKey, String command) {
        Subcommand.demand(
                !(prefix && fromKey), "`--prefix` and `--from-key` cannot be set at the same time, choose one");
        Subcommand.demand(
                !arguments.isEmpty(),
                command + " command needs one argument as key and an optional argument as range_end");
        ByteString key = ByteString.copyFromUtf8(arguments.getFirst());
        if (prefix || fromKey) {
            Subcommand.demand(
                    arguments.size() == 1,
                    "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
            return prefix ? prefix(key) : fromKey(key);
        }
        return new KeyRangeArguments(
                key, arguments.size() > 1 ? ByteString.copyFromUtf8(arguments.get(1)) : ByteString.EMPTY);
    }

    /** Parses the key range arguments of a role permission. */
    public static KeyRangeArguments permission(List<String> arguments, boolean prefix, boolean fromKey) {
        if (prefix && fromKey) {
            throw Failure.badArguments("--from-key and --prefix flags are mutually exclusive");
        }
        ByteString key = ByteString.copyFromUtf8(arguments.getFirst());
        if (prefix || fromKey) {
            String flag = prefix ? "--prefix" : "--from-key";
            Subcommand.demand(arguments.size() == 1, "unexpected endkey argument with " + flag + " flag");
            return prefix ? prefix(key) : fromKey(key);
        }
        return new KeyRangeArguments(
                key, arguments.size() > 1 ? ByteString.copyFromUtf8(arguments.get(1)) : ByteString.EMPTY);
    }
}
