package io.kvorum.server.config;

import io.kvorum.site.UpgradeSettings;
import io.kvorum.site.UpgradeWindow;
import io.kvorum.snapshot.s3.ProxyRules;
import java.time.Duration;

/** The upgrade flags of a server. */
final class UpgradeOptions {
    static final OptionGroup GROUP = OptionGroup.ofServer("Upgrades", Option.Scope.SITE);

    private static final Option<String> URL = GROUP.flag("upgrade-url", OptionType.SECRET)
            .computedDefault("the one that the server was installed from")
            .help("URL or path of the release directory for k3s upgrade");
    private static final Option<String> CHANNEL = GROUP.flag("upgrade-channel", OptionType.STRING)
            .help("Upgrade the site automatically to the release in this channel, such as stable");
    private static final Option<UpgradeWindow> WINDOW = GROUP.flag(
                    "upgrade-window",
                    new OptionType<>(
                            "time window",
                            Option.Kind.VALUE,
                            "local times such as 02:00-05:00 or \"Mon-Thu,Sun 23:00-04:00\"",
                            UpgradeWindow::parse))
            .defaultValue("02:00-05:00")
            .help("Local times, optionally after days such as Mon-Thu, at which an automatic upgrade may begin");
    private static final Option<Duration> HEALTH_PERIOD = GROUP.flag("upgrade-health-period", OptionType.INTERVAL)
            .defaultValue("1m")
            .help(
                    "Time for which the site must be healthy after each node's restart, in an upgrade or a change of site settings");

    private UpgradeOptions() {}

    static UpgradeSettings read(Settings settings) {
        String url = settings.find(URL).orElse("");
        if (!url.matches("|(https?://|file://|/)\\S+")) {
            settings.problem("--upgrade-url must be an http:// or https:// URL, or an absolute path");
        }
        String channel = settings.find(CHANNEL).orElse("");
        if (!channel.matches("|[A-Za-z0-9][\\w.+-]{0,99}")) {
            settings.problem(
                    "--upgrade-channel must be the name of a file in the release directory's channels, such as stable");
        }
        return new UpgradeSettings(
                url,
                channel,
                settings.get(WINDOW),
                settings.get(HEALTH_PERIOD),
                new ProxyRules("", settings.environment()));
    }
}
