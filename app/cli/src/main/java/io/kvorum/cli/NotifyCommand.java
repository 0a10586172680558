package io.kvorum.cli;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.model.OperatorError;
import io.kvorum.notifications.NotificationService;
import io.kvorum.notifications.NotificationService.TestReport;
import io.kvorum.notifications.NotificationService.TestResult;
import io.kvorum.status.StatusClient;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code notify}: tests the receivers of notifications. */
@Command(
        name = "notify",
        mixinStandardHelpOptions = true,
        description = "Test notifications.",
        subcommands = NotifyCommand.SendTest.class)
final class NotifyCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    /** The server sends the test, so that it uses the service's flags and proxy variables. */
    @Command(
            name = "test",
            mixinStandardHelpOptions = true,
            description =
                    "Send a test notification to each receiver of a running server. Exits with 1 unless all accept it.")
    static final class SendTest implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Option(
                names = {"--data-dir", "-d"},
                defaultValue = NodeSettings.DATA_DIR,
                description = "Data directory (default ${DEFAULT-VALUE})")
        private Path dataDir;

        @Option(
                names = {"--server", "-s"},
                defaultValue = "https://127.0.0.1:6443",
                description = "URL of the server that sends the test (default ${DEFAULT-VALUE})")
        private URI server;

        @Override
        public Integer call() {
            TestReport report = new StatusClient(dataDir, server).post(NotificationService.TEST_PATH, TestReport.class);
            List<TestResult> receivers = report.receivers();
            if (receivers.isEmpty()) {
                throw new OperatorError(
                        "the server has no receivers; set --notify-url or --heartbeat-url, and restart it");
            }
            PrintWriter out = spec.commandLine().getOut();
            out.println("Site: " + report.site());
            for (TestResult receiver : receivers) {
                out.println(receiver.name() + ": "
                        + (receiver.error().isEmpty() ? "delivered" : "failed: " + receiver.error()));
            }
            out.flush();
            return receivers.stream().allMatch(receiver -> receiver.error().isEmpty()) ? 0 : 1;
        }
    }
}
