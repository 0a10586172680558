package io.kvorum.site;

import io.kvorum.snapshot.s3.ProxyRules;
import java.time.Duration;

/**
 * The upgrade flags of a server.
 *
 * @param url the release directory; empty for the one that the server was installed from
 * @param channel empty if upgrades are not scheduled
 */
public record UpgradeSettings(
        String url, String channel, UpgradeWindow window, Duration healthPeriod, ProxyRules proxies) {
    /** Hides the URL, which may have a password. */
    @Override
    public String toString() {
        return "UpgradeSettings[channel=" + channel + "]";
    }
}
