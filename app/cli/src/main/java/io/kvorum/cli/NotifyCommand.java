package io.kvorum.cli;

import io.kvorum.cli.options.CommandGroup;
import io.kvorum.cli.site.ServerFlags;
import io.kvorum.model.OperatorError;
import io.kvorum.notifications.NotificationService;
import io.kvorum.notifications.NotificationService.TestReport;
import io.kvorum.notifications.NotificationService.TestResult;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code notify}: tests the receivers of notifications. */
@Command(
        name = "notify",
        mixinStandardHelpOptions = true,
        description = "Test notifications.",
        subcommands = NotifyCommand.SendTest.class)
final class NotifyCommand extends CommandGroup {
    /** The server sends the test, so that it uses the service's flags and proxy variables. */
    @Command(
            name = "test",
            mixinStandardHelpOptions = true,
            description =
                    "Send a test notification to each receiver of a running server. Exits with 1 unless all accept it.")
    static final class SendTest implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Mixin
        private ServerFlags server;

        @Override
        public Integer call() {
            TestReport report = server.client().post(NotificationService.TEST_PATH, TestReport.class);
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
