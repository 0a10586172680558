package io.kvorum.cli.snapshot;

import io.kvorum.cli.options.OutputFormat;
import io.kvorum.snapshots.restore.ResolvedSnapshot;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code etcd-snapshot show}: summarizes a snapshot's contents. */
@Command(
        name = "show",
        mixinStandardHelpOptions = true,
        description = "Show a summary of a snapshot's contents. Works without a running server.")
final class SnapshotShowCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private SnapshotFlags flags;

    @Mixin
    private OutputFlag output;

    @Parameters(paramLabel = "SNAPSHOT", description = "Snapshot file, name, name prefix or date.")
    private String snapshot;

    @Override
    public Integer call() {
        OutputFormat chosen = output.format();
        PrintWriter err = spec.commandLine().getErr();
        PrintWriter out = spec.commandLine().getOut();
        try (ResolvedSnapshot found = flags.find(snapshot, err)) {
            JsonNode seen = flags.inspect(found, err);
            switch (chosen) {
                case TABLE -> table(seen, out);
                case JSON, YAML -> out.println(chosen.text(seen));
            }
        }
        out.flush();
        return 0;
    }

    static void table(JsonNode seen, PrintWriter out) {
        line(out, "file", seen.path("file").asString());
        line(out, "taken", seen.path("taken").asString());
        line(out, "cluster", seen.path("cluster").asString());
        line(out, "hash", seen.path("hash").asString());
        line(out, "revision", seen.path("revision").asString());
        line(out, "compacted up to", seen.path("compacted").asString());
        line(out, "entries", seen.path("entries").asString());
        line(out, "bytes", seen.path("bytes").asString());
        line(out, "leases", seen.path("leases").asString());
        line(out, "nodes", list(seen.path("nodes")));
        line(out, "contains CAs", seen.path("bootstrapData").isEmpty() ? "no" : "yes, encrypted with the token");
        line(out, "token", seen.path("token").asString());
        line(out, "objects", atMost(seen) + seen.path("objectCount").asString());
        seen.path("objects")
                .properties()
                .forEach(each -> line(out, "  " + each.getKey(), each.getValue().asString()));
        line(out, "other keys", atMost(seen) + seen.path("otherKeys").asString());
    }

    /** With very many keys the count is an upper bound, because a key that was written twice may be counted twice. */
    private static String atMost(JsonNode seen) {
        return seen.path("exact").asBoolean() ? "" : "at most ";
    }

    private static String list(JsonNode array) {
        var text = new StringBuilder();
        array.forEach(each -> text.append(text.isEmpty() ? "" : ", ").append(each.asString()));
        return text.isEmpty() ? "none" : text.toString();
    }

    private static void line(PrintWriter out, String name, String value) {
        out.println("%-40s %s".formatted(name, value));
    }
}
