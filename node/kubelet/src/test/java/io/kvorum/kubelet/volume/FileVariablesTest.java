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
    Path folder;

    private Optional<String> value(String volume, String path, String key, boolean isOptional) {
        PreparedVolume place = new PreparedVolume(folder, false);
        return new FileVariables(POD, Map.of("shared", place, "host", place))
                .of(new FileKeySelector(key, isOptional, path, volume));
    }

    private void assertRefused(String volume, String path, String key, String why) {
        assertThatThrownBy(() -> value(volume, path, key, false))
                .isInstanceOf(SetupFailed.class)
                .hasMessageContaining(why);
    }

    @Test
    void aVariableHasTheValueThatTheFileGivesIt() throws IOException {
        Files.createDirectory(folder.resolve("conf"));
        Files.writeString(folder.resolve("conf/env"), """
                # of the shop
                TILL = '7'

                  GREETING='good
                # morning $NAME'
                TILL='8'""");

        assertThat(value("shared", "conf/env", "TILL", false)).contains("8");
        assertThat(value("shared", "conf/env", "GREETING", false)).contains("good\n# morning $NAME");
        assertThat(value("shared", "conf/env", "OTHER", true)).isEmpty();
        assertThat(value("shared", "missing", "TILL", true)).isEmpty();
        assertRefused("shared", "conf/env", "OTHER", "couldn't find key OTHER");
        assertRefused("shared", "missing", "TILL", "not found");
    }

    @Test
    void aLineOfAnotherFormIsNamedWithoutItsText() throws IOException {
        for (String line : new String[] {"A=secret", "A=\"secret\"", "A='secret''er'", "A='secret'$B", "A='secret"}) {
            Files.writeString(folder.resolve("env"), "B='1'\n" + line + "\n");

            assertThatThrownBy(() -> value("shared", "env", "B", false))
                    .isInstanceOf(SetupFailed.class)
                    .hasMessageContaining("line 2 is not of the form NAME='value'")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void noHostFileIsRead() throws IOException {
        Files.writeString(folder.resolve("env"), "A='1'\n");
        Files.createSymbolicLink(folder.resolve("link"), folder.resolve("env"));

        assertRefused("host", "env", "A", "emptyDir");
        assertRefused("shared", "link", "A", "link");
        assertRefused("shared", "../" + folder.getFileName() + "/env", "A", "leave the volume");
        assertRefused("shared", ".", "A", "not a regular file");
    }
}
