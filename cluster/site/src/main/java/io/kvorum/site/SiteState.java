package io.kvorum.site;

import io.kvorum.membership.SharedRecord;
import io.kvorum.store.Store;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The site's record in the datastore. A rollout and its result change in one write.
 *
 * @param settings those of {@code k3s site set}, {@linkplain SettingsCipher encrypted}; empty if there are none
 * @param rollout the running or the last one
 * @param rejectedVersions the releases that are not tried again
 * @param channelError the reason why the last scheduled check has failed; empty if it has not
 */
public record SiteState(
        String settings, @Nullable Rollout rollout, List<String> rejectedVersions, String channelError) {
    private static final int MAX_REJECTED = 20;

    static SharedRecord<SiteState> in(Store store) {
        return new SharedRecord<>(store, "/kvorum/site/state", SiteState.class, new SiteState("", null, List.of(), ""));
    }

    public Optional<Rollout> active() {
        return Optional.ofNullable(rollout).filter(found -> found.phase().isActive());
    }

    SiteState withRollout(Rollout next) {
        Change change = next.change();
        boolean isDone = next.phase() == Rollout.Phase.DONE;
        Stream<String> others =
                rejectedVersions.stream().filter(version -> !isDone || !version.equals(change.version()));
        Stream<String> own = next.rejected() && change.release() != null ? Stream.of(change.version()) : Stream.empty();
        return new SiteState(
                isDone && change.release() == null ? change.settings() : settings,
                next,
                Stream.concat(own, others).distinct().limit(MAX_REJECTED).toList(),
                channelError);
    }

    SiteState change(UnaryOperator<Rollout> step) {
        return active().map(step).map(this::withRollout).orElse(this);
    }

    SiteState withChannelError(String error) {
        return new SiteState(settings, rollout, rejectedVersions, error);
    }
}
