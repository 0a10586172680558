package io.kvorum.site.node;

import io.kvorum.model.OperatorError;
import io.kvorum.site.NodeReport;
import io.kvorum.site.NodeReport.State;
import io.kvorum.site.Rollout;
import io.kvorum.site.SettingsCipher;
import io.kvorum.site.SiteRecord;
import io.kvorum.site.SiteSettingsFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Restarts a node with other site settings, and keeps a server's copy of them current. Used by one thread. */
public final class SettingsChange implements NodeChange {
    /** The effect of site settings on one server's configuration. */
    public interface Rules {
        /**
         * Returns true if the server would run differently with these values.
         *
         * @throws OperatorError if it could not start with them
         */
        boolean needsRestart(Map<String, List<String>> values);

        /** Returns true if the server's own configuration sets the option, and so overrides the site's value. */
        boolean isLocal(String key);
    }

    /** The parts that an agent lacks. */
    public record Server(Path directory, SettingsCipher cipher, Rules rules, Consumer<String> restart) {}

    private final SettingsTrial trial;
    private final @Nullable Server server;
    private @Nullable SiteSettingsFile stored;

    /** @param server null on an agent, which only restarts to fetch the cluster's settings */
    public SettingsChange(SettingsTrial trial, @Nullable Server server) {
        this.trial = trial;
        this.server = server;
    }

    /** Stores the settings of a completed rollout. A server that has missed it, for example before a restore, restarts. */
    public void follow(SiteRecord record) throws IOException {
        Server own = Objects.requireNonNull(server);
        if (!stored(own).restored().isEmpty()) {
            record.addSettings(stored(own).restored(), own.cipher());
        } else if (stored(own)
                .checksum()
                .equals(SiteSettingsFile.checksumOf(record.peek().settings()))) {
            return;
        }
        String settings = record.read().settings();
        SiteSettingsFile next = stored(own).with(own.cipher().decrypt(settings), settings);
        boolean needsRestart;
        try {
            needsRestart = own.rules().needsRestart(next.values());
        } catch (OperatorError e) {
            throw new IOException("this server cannot use the site's settings: " + e.getMessage(), e);
        }
        next.write(own.directory());
        stored = next;
        if (needsRestart && trial.values().isEmpty()) {
            own.restart().accept("the site has other settings than this server");
        }
    }

    private SiteSettingsFile stored(Server own) {
        if (stored == null) {
            stored = SiteSettingsFile.read(own.directory());
        }
        return stored;
    }

    private Map<String, List<String>> values(Rollout rollout) throws IOException {
        String settings = rollout.change().settings();
        return server == null
                ? Map.of()
                : stored(server)
                        .with(server.cipher().decrypt(settings), settings)
                        .values();
    }

    @Override
    public NodeReport prepare(Rollout rollout) throws IOException {
        if (server == null) {
            return NodeReport.of(State.PREPARED, "");
        }
        List<String> local =
                rollout.change().keys().stream().filter(server.rules()::isLocal).toList();
        try {
            return NodeReport.of(
                    server.rules().needsRestart(values(rollout)) ? State.PREPARED : State.UNCHANGED,
                    local.isEmpty() ? "" : "its own configuration overrides " + String.join(", ", local));
        } catch (OperatorError e) {
            return NodeReport.of(State.REJECTED, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void apply(Rollout rollout) throws IOException {
        trial.start(rollout.id(), values(rollout));
    }

    /** An agent returns last, when the servers have the previous settings again. */
    @Override
    public boolean isApplied(Rollout rollout) {
        return trial.isOf(rollout.id()) && (server != null || rollout.phase() != Rollout.Phase.RETURNING);
    }

    @Override
    public Optional<String> failure(Rollout rollout) {
        return trial.failure(rollout.id());
    }

    @Override
    public void revert(Rollout rollout) {
        trial.revert("the change has failed");
    }

    @Override
    public void finish(Rollout rollout) throws IOException {
        if (trial.values().isEmpty()
                || (trial.isOf(rollout.id()) && rollout.phase().isActive())) {
            return;
        }
        if (server == null || trial.values().get().equals(stored(server).values())) {
            trial.end();
        } else if (!trial.isOf(rollout.id()) || rollout.phase() != Rollout.Phase.DONE) {
            trial.revert("the change has ended");
        }
    }

    void noteHealthy() {
        trial.noteHealthy();
    }
}
