package io.kvorum.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.FileKeySelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.kubelet.desired.SetupFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileVariablesTest {
    private static final Pod POD = new PodBuilder()
            .withNewSpec()
            .addNewVolume()
            .withName("shared")
            .withNewEmptyDir()
            .endEmptyDir()
            .endVolume()
            .addNewVolume()
            .withName("host")
            .withNewHostPath()
            .endHostPath()
            .endVolume()
            .endSpec()
            .build();

    @TempDir
    Path directory;

    private Optional<String> value(String volume, String path, String key, boolean isOptional) {
        PreparedVolume place = new PreparedVolume(directory, false, true);
        return new FileVariables(POD, Map.of("shared", place, "host", place))
                .of(new FileKeySelector(key, isOptional, path, volume));
    }

    private void assertRejected(String volume, String path, String key, String why) {
        assertThatThrownBy(() -> value(volume, path, key, false))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining(why);
    }

    @Test
    void aVariableHasTheValueThatTheFileGivesIt() throws IOException {
        Files.createDirectory(directory.resolve("conf"));
        Files.writeString(directory.resolve("conf/env"), """
                # of the shop
                TILL = '7'

                  GREETING='good
                # morning $NAME'
                TILL='8'""");

        assertThat(value("shared", "conf/env", "TILL", false)).contains("8");
        assertThat(value("shared", "conf/env", "GREETING", false)).contains("good\n# morning $NAME");
        assertThat(value("shared", "conf/env", "OTHER", true)).isEmpty();
        assertThat(value("shared", "missing", "TILL", true)).isEmpty();
        assertRejected("shared", "conf/env", "OTHER", "couldn't find key OTHER");
        assertRejected("shared", "missing", "TILL", "not found");
    }

    @Test
    void malformedLineIsReportedWithoutItsContent() throws IOException {
        for (String line : new String[] {"A=secret", "A=\"secret\"", "A='secret''er'", "A='secret'$B", "A='secret"}) {
            Files.writeString(directory.resolve("env"), "B='1'\n" + line + "\n");

            assertThatThrownBy(() -> value("shared", "env", "B", false))
                    .isInstanceOf(SetupFailed.class)
                    .hasMessageContaining("line 2 is not of the form NAME='value'")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void noHostFileIsRead() throws IOException {
        Files.writeString(directory.resolve("env"), "A='1'\n");
        Files.createSymbolicLink(directory.resolve("link"), directory.resolve("env"));

        assertRejected("host", "env", "A", "emptyDir");
        assertRejected("shared", "link", "A", "link");
        assertRejected("shared", "../" + directory.getFileName() + "/env", "A", "leave the volume");
        assertRejected("shared", ".", "A", "not a regular file");
    }
}
