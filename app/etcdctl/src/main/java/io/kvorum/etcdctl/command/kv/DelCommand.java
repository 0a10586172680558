package io.kvorum.etcdctl.command.kv;

import io.etcd.jetcd.api.DeleteRangeRequest;
import io.kvorum.etcdctl.command.base.KeyRangeArguments;
import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.session.Session;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code del}: removes the key or the range of keys. */
@Command(
        name = "del",
        customSynopsis = "del [options] <key> [range_end]",
        description = "Removes the specified key or range of keys [key, range_end)")
public final class DelCommand extends Subcommand {
    @Option(
            names = "--from-key",
            arity = "0..1",
            fallbackValue = "true",
            description = "delete keys that are greater than or equal to the given key")
    private boolean fromKey;

    @Option(
            names = "--prefix",
            arity = "0..1",
            fallbackValue = "true",
            description = "delete keys with matching prefix")
    private boolean prefix;

    @Option(names = "--prev-kv", arity = "0..1", fallbackValue = "true", description = "return deleted key-value pairs")
    private boolean previous;

    public DelCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        DeleteRangeRequest request = request();
        session.printer().delete(session.write(channel -> kv(channel).deleteRange(request)));
    }

    DeleteRangeRequest request() {
        demand(arguments().size() <= 2, "del command needs one argument as key and an optional argument as range_end");
        KeyRangeArguments span = KeyRangeArguments.of(arguments(), prefix, fromKey, "del");
        return DeleteRangeRequest.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setPrevKv(previous)
                .build();
    }
}
