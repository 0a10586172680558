package io.kvorum.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.lost.SiteIdentity;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.storage.BackupTarget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class TargetResultsTest {
    private static final BackupTarget USB = new BackupTarget("/mnt/usb");
    private static final List<BackupManifest> SAVED = List.of(Samples.backup(1, 0, Samples.frozen("a")));

    private final List<String> progress = new ArrayList<>();
    private final BackupSettings settings = new BackupSettings(
            List.of(USB, BackupTarget.PEERS),
            true,
            "",
            BackupRetention.DEFAULT,
            0,
            Duration.ZERO,
            Path.of("/"),
            false,
            false,
            SiteIdentity.UNNAMED);
    private final TargetResults results = new TargetResults(settings, "", progress::add);

    @Test
    void theDefaultTargetDoesNotChangeASuccess() {
        results.add(USB, new BackupOperations.Outcome(SAVED, List.of()));
        results.add(BackupTarget.PEERS, new BackupOperations.Outcome(SAVED, List.of("no space")));

        JsonNode json = results.toJson();
        assertThat(json.findValuesAsString("target")).containsExactly("/mnt/usb");
        assertThat(json.path("problems")).isEmpty();
        assertThat(progress).contains("warning: peers: no space");
    }

    @Test
    void itsFailureIsOnlyAWarningAlsoIfTheConfiguredTargetHasNothingToPrune() {
        results.add(USB, new BackupOperations.Outcome(List.of(), List.of()));
        results.add(
                BackupTarget.PEERS,
                new BackupOperations.Outcome(List.of(), List.of("unreadable", BackupOperations.NO_BACKUP)));

        assertThat(results.toJson().path("problems")).isEmpty();
        assertThat(progress).containsExactly("warning: peers: unreadable");
    }

    @Test
    void itIsShownIfOnlyItHasTheNamedBackup() {
        var named = new TargetResults(settings, "b1", progress::add);
        named.add(USB, new BackupOperations.Outcome(List.of(), List.of()));
        named.add(BackupTarget.PEERS, new BackupOperations.Outcome(SAVED, List.of()));

        assertThat(named.toJson().findValuesAsString("target")).containsExactly("peers");
    }

    @Test
    void aPreviewOfDeletionsListsItsBackups() {
        results.listingAll().add(USB, new BackupOperations.Outcome(SAVED, List.of()));
        results.add(BackupTarget.PEERS, new BackupOperations.Outcome(SAVED, List.of("unreadable")));

        JsonNode json = results.toJson();
        assertThat(json.findValuesAsString("target")).containsExactly("/mnt/usb", "peers");
        assertThat(json.path("problems")).isEmpty();
    }

    @Test
    void itIsShownIfAConfiguredTargetFails() {
        results.add(USB, new BackupOperations.Outcome(List.of(), List.of("not mounted")));
        results.add(BackupTarget.PEERS, new BackupOperations.Outcome(SAVED, List.of()));

        JsonNode json = results.toJson();
        assertThat(json.findValuesAsString("target")).containsExactly("peers");
        assertThat(json.path("problems")).hasSize(1);
    }
}
