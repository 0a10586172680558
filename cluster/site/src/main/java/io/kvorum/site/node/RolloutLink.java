package io.kvorum.site.node;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.site.NodeReport;
import io.kvorum.site.Rollout;
import io.kvorum.site.SiteRecord;
import io.kvorum.site.SiteRollouts;
import io.kvorum.site.SiteState;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/** A node's access to the site's rollout. One thread calls it. */
public interface RolloutLink {
    /** Returns the running or the last rollout. If it is not running, it may be outdated unless {@code isCurrent} is set. */
    Optional<Rollout> read(boolean isCurrent) throws IOException;

    void report(Rollout rollout, NodeReport report) throws IOException;

    /** @param confirmed supplies the node's version, which each read reports; empty while the node may roll back */
    static RolloutLink ofServer(SiteRecord record, String node, SettingsChange settings, Supplier<String> confirmed) {
        return new RolloutLink() {
            @Override
            public Optional<Rollout> read(boolean isCurrent) throws IOException {
                settings.follow(record);
                record.release().confirm(node, confirmed.get());
                SiteState seen = record.peek();
                return Optional.ofNullable((isCurrent || seen.active().isPresent() ? record.read() : seen).rollout());
            }

            @Override
            public void report(Rollout rollout, NodeReport report) {
                record.report(rollout.id(), node, report);
            }
        };
    }

    static RolloutLink ofAgent(ServerClient servers, Supplier<String> confirmed) {
        return new RolloutLink() {
            @Override
            public Optional<Rollout> read(boolean isCurrent) throws IOException {
                return post(new SiteRollouts.Posted("", null, confirmed.get()));
            }

            @Override
            public void report(Rollout rollout, NodeReport report) throws IOException {
                var _ = post(new SiteRollouts.Posted(rollout.id(), report, ""));
            }

            private Optional<Rollout> post(SiteRollouts.Posted posted) throws IOException {
                return Optional.ofNullable(servers.send(ServerRequest.post(SiteRollouts.NODE_PATH, posted))
                        .read(SiteRollouts.Progress.class)
                        .rollout());
            }
        };
    }
}
