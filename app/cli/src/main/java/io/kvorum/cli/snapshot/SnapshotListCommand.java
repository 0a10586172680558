package io.kvorum.cli.snapshot;

import io.kvorum.cli.options.OutputFormat;
import io.kvorum.snapshots.SnapshotEndpoint;
import io.kvorum.snapshots.SnapshotObjects;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** The command {@code etcd-snapshot list}. */
@Command(
        name = "list",
        aliases = {"ls", "l"},
        mixinStandardHelpOptions = true,
        description = "List snapshots.")
final class SnapshotListCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private SnapshotFlags flags;

    @Mixin
    private OutputFlag output;

    @Override
    public Integer call() {
        OutputFormat chosen = output.format();
        JsonNode list = flags.ask(
                flags.request("list", List.of(), null, null),
                JsonNode.class,
                spec.commandLine().getErr());
        PrintWriter out = spec.commandLine().getOut();
        switch (chosen) {
            case TABLE -> table(list, out);
            case JSON, YAML -> out.println(chosen.text(list));
        }
        out.flush();
        list.path("items")
                .valueStream()
                .flatMap(each -> SnapshotObjects.warning(each).stream())
                .distinct()
                .forEach(spec.commandLine().getErr()::println);
        return SnapshotFlags.bucketOutcome(
                list.path(SnapshotEndpoint.BUCKET_FAILURE).asString(""),
                spec.commandLine().getErr());
    }

    private static void table(JsonNode list, PrintWriter out) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("Name", "Location", "Size", "Created"));
        list.path("items")
                .forEach(each -> rows.add(List.of(
                        each.path("spec").path("snapshotName").asString(""),
                        each.path("spec").path("location").asString(""),
                        each.path("status").path("size").asString(""),
                        each.path("status").path("creationTime").asString(""))));
        int[] widths = new int[4];
        rows.forEach(row -> {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        });
        String line = "%-" + widths[0] + "s %-" + widths[1] + "s %-" + widths[2] + "s %s";
        rows.forEach(row -> out.println(line.formatted(row.toArray())));
    }
}
