package io.kvorum.cli.site;

import io.kvorum.http.client.ServerRequest;
import io.kvorum.site.Rollout;
import io.kvorum.site.SiteRollouts;
import io.kvorum.site.UpgradePlanner;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code upgrade}: upgrades all nodes of the site. */
@Command(
        name = "upgrade",
        description = "Upgrade all nodes, one at a time, and return them if the site gets worse.",
        footer = {"", "Exits with 1 if the upgrade fails or is cancelled."})
public final class UpgradeCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ServerFlags server;

    @SuppressWarnings("UnusedVariable") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help and exit.")
    private boolean isHelp;

    @Option(
            names = "--version",
            paramLabel = "VERSION",
            defaultValue = "",
            description = "Version to install (default: that of the channel).")
    private String version;

    @Option(
            names = "--channel",
            paramLabel = "NAME",
            defaultValue = "",
            description = "Channel (default: the setting upgrade-channel, or stable).")
    private String channel;

    @Option(
            names = "--dry-run",
            description = "Check that the release exists and the site is healthy, and show the order of the nodes.")
    private boolean isDryRun;

    @Option(names = "--retry", description = "Try a release that has failed on this site.")
    private boolean isRetry;

    @Option(names = "--no-wait", description = "Exit when the upgrade has started.")
    private boolean isDetached;

    @Option(names = "--status", description = "Show the running or the last upgrade or change of settings.")
    private boolean showsStatus;

    @Option(names = "--cancel", description = "End the running upgrade or change of settings, and return the nodes.")
    private boolean cancels;

    @Override
    public Integer call() throws InterruptedException {
        boolean starts = !version.isEmpty() || !channel.isEmpty() || isDryRun || isRetry;
        if (Stream.of(starts, showsStatus, cancels).filter(isSet -> isSet).count() > 1
                || (!version.isEmpty() && !channel.isEmpty())) {
            throw new ParameterException(
                    spec.commandLine(), "use only one of --version, --channel, --status and --cancel");
        }
        var view = new RolloutView(server, spec.commandLine().getOut());
        if (showsStatus) {
            Optional<Rollout> last = view.fetch();
            last.ifPresentOrElse(view::print, () -> view.print("This site has had no upgrade or change of settings."));
            return last.map(RolloutView::exitCode).orElse(0);
        }
        if (cancels) {
            Rollout cancelled = Objects.requireNonNull(
                    server.send(ServerRequest.delete(SiteRollouts.PATH), SiteRollouts.Progress.class)
                            .rollout());
            view.print(cancelled);
            if (!isDetached) {
                var _ = view.follow(cancelled.id());
            }
            return 0;
        }
        var request = new UpgradePlanner.Request(version, channel, isDryRun, isRetry);
        UpgradePlanner.Plan plan =
                server.send(ServerRequest.post(SiteRollouts.PATH, request), UpgradePlanner.Plan.class);
        if (isDryRun && !plan.nodes().isEmpty()) {
            view.print("A dry run does not download the binary. The upgrade verifies it before any node restarts.");
        }
        return view.show(plan, !isDetached);
    }
}
