package io.kvorum.cli.snapshot;

import io.kvorum.snapshots.SnapshotMessages.Result;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code etcd-snapshot delete}. */
@Command(name = "delete", mixinStandardHelpOptions = true, description = "Delete snapshots by name.")
final class SnapshotDeleteCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private SnapshotFlags flags;

    @Parameters(arity = "1..*", paramLabel = "NAME")
    private List<String> names = new ArrayList<>();

    @Override
    public Integer call() {
        Result result = flags.ask(
                flags.request("delete", names, null, null),
                Result.class,
                spec.commandLine().getErr());
        PrintWriter out = spec.commandLine().getOut();
        List<String> deleted = result.deleted();
        deleted.forEach(each -> out.println("Snapshot " + each + " deleted."));
        out.flush();
        PrintWriter err = spec.commandLine().getErr();
        names.stream()
                .filter(each -> !deleted.contains(each))
                .forEach(each -> err.println("no snapshot is named " + each));
        err.flush();
        int bucket = SnapshotFlags.bucketOutcome(result.bucketFailure(), err);
        return deleted.containsAll(names) ? bucket : 1;
    }
}
