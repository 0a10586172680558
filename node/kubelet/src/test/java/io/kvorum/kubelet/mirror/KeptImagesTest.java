package io.kvorum.kubelet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.cri.ImageRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeptImagesTest {
    private static final ImagePlan.Key KEY = new ImagePlan.Key("shop", "CronJob/report", "report");
    private static final ImageVersion VERSION = new ImageVersion("sha256:" + "a".repeat(64), false);

    @TempDir
    Path directory;

    private KeptImages open() {
        return new KeptImages(directory.resolve("plan"));
    }

    @Test
    void thePlanAndTheVersionsOutlastTheProcessButNoSecretDoes() {
        KeptImages before = open();
        var wanted = new ImagePlan.Wanted(KEY, null, List.of("h2"), new ImagePlan.Pull(List.of("password")));
        before.follow(new ImagePlan(false, List.of(wanted), List.of()));
        before.keep(KEY, new ImagePlan.Run(VERSION, "1", true));
        before.keep(KEY, new ImagePlan.Run(VERSION, "2", false));
        before.noteImport(KEY, VERSION, 7);
        before.noteImport(KEY, VERSION, 0);
        before.save();

        assertThat(open().importMillis(KEY, VERSION)).isEqualTo(7);
        assertThat(open().plan()).isEqualTo(new ImagePlan(false, List.of(wanted.with(null)), List.of()));
        assertThat(open().of(KEY)).contains(new ImagePlan.Run(VERSION, "2", true));
        assertThat(directory.resolve("plan")).content().doesNotContain("password");
    }

    @Test
    void aRepairAtAStartDoesNotRenewAnImportButAnAdministratorDoes() {
        var image = new Holding.Content(VERSION, new ImageRecords.Target("", VERSION.digest()), false, true, 1);
        KeptImages before = open();
        before.noteOwnImport(KEY, Optional.of(image));
        before.save();
        KeptImages after = open();

        after.noteOwnImport(KEY, Optional.of(image.importedAt(2)));
        assertThat(after.importMillis(KEY, VERSION)).isEqualTo(1);

        after.noteOwnImport(KEY, Optional.of(image.importedAt(3)));
        assertThat(after.importMillis(KEY, VERSION)).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{\"plan\":", "{}", "null", "{\"plan\":{},\"entries\":[{}]}"})
    void withADamagedFileTheRegistryIsRequired(String text) throws IOException {
        Files.writeString(directory.resolve("plan"), text);

        assertThat(open().plan()).isEqualTo(ImagePlan.UNKNOWN);
    }
}
